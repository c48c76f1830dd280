/**
 * Lets a process use a Raft group without being a member of it. Each member opens a
 * {@link io.balsa.client.ClientPort}, and a {@link io.balsa.client.BalsaClient} submits commands in order, asks
 * {@linkplain io.balsa.client.Query queries} and reads the feed at whichever member answers.
 *
 * <p>docs/remote.md has an example, the rules of failover, the keys and the limits.
 */
package io.balsa.client;
