/**
 * Serves RESP clients beside a Raft node. For other packages of this module.
 * <pre>
 * RespServer        accepts connections, and shares them out among a few SocketLoops
 * SocketLoop        serves all its connections on one thread, as long as none has to be waited for
 * ClientConnection  reads the requests of one and writes the replies: every request becomes a Slot of its Pipeline
 * Pipeline          brings requests to the leader, retries them, and gives the replies in order
 * SharedReads       asks once whether the replica may be read, for all connections of a SocketLoop
 * Router            knows who leads; its Route goes to the node beside it (LocalRoute) or to another (RemoteRoute)
 * NodeCommands      answers what libraries and tools ask a node: INFO, CLIENT, SENTINEL, WAIT, SUBSCRIBE
 * Channels          hands published messages to the Subscriber of each connection; LeaderWatch adds those of Sentinel
 * SnapshotDesk      answers what is asked about the snapshots of this node
 * </pre>
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>One thread serves many connections, since a virtual thread for each costs several wake-ups for every command. A
 * connection moves to a virtual thread only while it waits for another node or a slow client.
 * <li>A session executes its numbers in order, and a pipeline resends from the first refusal. A window of free numbers
 * would let a retry overtake a later write.
 * <li>A read that precedes a write in a pipeline goes through the log, which saves a round trip.
 * <li>The leader refuses growth before the log, by the least limit that the nodes report. Deciding it while applying
 * would let members with different heaps diverge.
 * </ul>
 */
package io.balsa.kv.server;
