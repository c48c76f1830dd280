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
 *
 * <h2>Couriers</h2>
 * A follower has two couriers for each user's writes and two for its reads, and up to eight where the leader is slow to
 * answer. A courier sends all batches that wait over one connection. Each write keeps its client's session and number,
 * so a client whose trip fails repeats the write alone, and exactly once.
 * <ul>
 * <li>A batch takes a connection of its own if it holds a script, a blocking or searching command, over 64 requests, or
 * over 16 KiB, counting the replies that the follower's state predicts.
 * <li>Where the replies turn out longer, the courier drops those of reads, and the client's own connection repeats the
 * reads. Replies of writes count among the forwarded replies until they are written; without room there, the session is
 * asked for them again.
 * <li>Below level 4 every batch takes its own connection, since an older leader would commit the sessions of one
 * connection one after the other.
 * </ul>
 *
 * <h2>Scripts</h2>
 * A script's entry names a key by its revision, or by a digest of its content if an entry under way has set it. The
 * forecast may be wrong through a lost or repeated entry, an expiry or a new leader. Every reply comes from an applied
 * entry, also that of a script that only reads. The digests have 64 bits and are not cryptographic: a client that may
 * write a key can build two values that pass for each other.
 */
package io.balsa.kv.server.route;
