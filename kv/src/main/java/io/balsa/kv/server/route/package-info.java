/**
 * Defines the route of a call, and has the route to the replica in this process. Internal to the server.
 * <pre>
 * Route            takes calls to one member; LocalRoute takes them to this one
 * Slot             one request on its way to its reply
 * ConnectionReads  how one connection reads: at the leader, or at this member
 * SharedReads      asks once whether the replica may be read, for all connections of a socket loop
 * LevelGate        holds back a command until the group has committed its level
 * GrowthGate       refuses writes for which a member lacks the heap
 * Fullness         decides when the store counts as full, for the status, the page and the log
 * ReplyRoom        keeps a connection's replies within the budget; ExpectedReplies estimates them
 * </pre>
 *
 * <p>A <i>batch</i> is the requests of one connection that are answered together. A <i>round</i> submits those that
 * lack an answer to one route; a retry is another round.
 *
 * <p>The leader refuses growth before the log, by the least limit that the members report. Deciding it while applying
 * would let members with different heaps diverge.
 */
package io.balsa.kv.server.route;
