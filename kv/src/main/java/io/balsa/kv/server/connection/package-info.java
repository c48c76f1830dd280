/**
 * Serves one client, from its bytes to its replies. Internal to the server.
 * <pre>
 * ClientConnection  drives a batch on the socket loop, or on a virtual thread where it has to wait
 * RequestBatch      parses and admits requests; each becomes a Slot of the connection's Pipeline
 * BatchWork         bounds the work that one batch puts into the log
 * BlockingRequests  answers the request that ends a batch and may wait: logins, members, snapshots
 * NodeCommands      answers what libraries and tools ask a node: INFO, CLIENT, SENTINEL, WAIT, SUBSCRIBE
 * OpenConnections   keeps all connections of the node, and bounds their number
 * </pre>
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A read that precedes a write in a pipeline goes through the log, which saves a round trip.
 * </ul>
 */
package io.balsa.kv.server.connection;
