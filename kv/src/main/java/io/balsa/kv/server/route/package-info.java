/**
 * Brings requests to the node that can answer them. Internal to the server.
 * <pre>
 * Pipeline     submits the Slots of one connection, retries them, and gives the replies in order
 * Router       knows who leads; its Route goes to the node beside it (LocalRoute) or to another (RemoteRoute)
 * Couriers     take the short batches of many connections to the leader together (SharedRoute)
 * SharedReads  asks once whether the replica may be read, for all connections of a socket loop
 * LevelGate    holds back a command until the group has committed its level
 * GrowthGate   refuses writes for which a member lacks the heap
 * Trials       runs scripts at the leader, so that the log gets their effects
 * WriteOrder   offers scripts and plain writes in one order; InFlight predicts the state that they leave
 * </pre>
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A session executes its numbers in order, and a pipeline resends from the first refusal. A window of free numbers
 * would let a retry overtake a later write.
 * <li>The leader refuses growth before the log, by the least limit that the nodes report. Deciding it while applying
 * would let members with different heaps diverge.
 * <li>An entry names a predicted key by its content. The entry that it built on may be lost, repeated or overtaken, and
 * the content covers all these cases without any further replicated state.
 * </ul>
 */
package io.balsa.kv.server.route;
