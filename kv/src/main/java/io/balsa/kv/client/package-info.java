/**
 * Implements {@link io.balsa.kv.KvClient} and {@link io.balsa.kv.Backup}: the search for the leader, retries under one
 * session, and the transfer of snapshots. Internal.
 *
 * <p>A backup asks the leader for a read index, then any node for a snapshot that covers it. It is fetched in order on
 * one connection, which keeps the file open while newer snapshots replace it. The finished file gets its name by a hard
 * link, since a rename could replace another backup.
 */
package io.balsa.kv.client;
