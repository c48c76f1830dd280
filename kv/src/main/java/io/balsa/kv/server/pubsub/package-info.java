/**
 * Delivers published messages. {@code Channels} hands them from the log to the {@code Subscriber} of each connection,
 * and {@code LeaderWatch} adds the events of Sentinel. Internal to the server.
 */
package io.balsa.kv.server.pubsub;
