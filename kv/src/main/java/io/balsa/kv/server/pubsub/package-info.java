/**
 * Delivers published messages. {@code Channels} hands them from the log to the {@code Subscriber} of each connection,
 * and {@code LeaderWatch} adds the events of Sentinel. {@code Census} answers PUBSUB for all nodes. Internal to the
 * server.
 */
package io.balsa.kv.server.pubsub;
