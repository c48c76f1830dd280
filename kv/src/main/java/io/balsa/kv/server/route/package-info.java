/**
 * Brings requests to the node that can answer them. Internal to the server.
 * <pre>
 * Pipeline     submits the Slots of one connection, retries them, and gives the replies in order
 * Router       knows who leads; its Route goes to the node beside it (LocalRoute) or to another (RemoteRoute)
 * ForwardBatcher     take the short batches of many connections to the leader together (SharedRoute)
 * SharedReads  asks once whether the replica may be read, for all connections of a socket loop
 * LevelGate    holds back a command until the group has committed its level
 * GrowthGate   refuses writes for which a member lacks the heap
 * Fullness     decides when the store counts as full, for the status, the page and the log
 * ScriptRunner       runs scripts at the leader, so that the log gets their effects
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
 * <h2>ForwardBatcher</h2>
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
 * entry, also that of a script that only reads.
 *
 * <h2>What a script costs</h2>
 * A script takes effect only if all that it has read still holds at its place in the log. Otherwise the leader runs it
 * again, and holds plain writes back meanwhile. Scripts share a commit, within a pipeline too, except:
 * <table class="striped">
 * <tr><th>a script that <th>costs
 * <tr><td>lists or counts keys, or reads a revision or a lifetime that a write under way sets <td>a wait for that
 * commit, which holds back other writes
 * <tr><td>reads over 1 MiB of strings that writes under way set, or follows writes that replace more than one request
 * may take <td>the same
 * <tr><td>reads a key that a write under way sets, below level 4 <td>the same, so scripts on one key run one per commit
 * <tr><td>reads the time after 10 ms without a write <td>a second commit
 * <tr><td>reads a key that expires before the script's entry <td>a second commit; {@code -UNAVAILABLE} after six in a
 * row
 * </table>
 *
 * <p>A script sees the time of the last commit. That time lies within the script's request, or is at most 100 ms older
 * than its entry; where commits are slow, at most three commits older, up to 1 s. {@code SCRIPT} waits for the writes
 * before it in its pipeline. {@code COPY}, {@code RESTORE}, {@code SETRANGE} and the {@code *STORE} commands run like
 * scripts, since the memory they need depends on the keys.
 *
 * <h2>A forgotten connection</h2>
 * When a firewall forgets a follower's TCP connection to the leader, the follower notices within about three seconds
 * and repeats its requests on a new one. A request ends as {@code -UNKNOWN} if it was cut off in the middle of its
 * upload, or if its pipeline's replies exceed the 1 MiB that a session keeps. An overloaded leader that is silent for a
 * second looks like such a firewall. The follower then connects once more, and waits on that connection while the other
 * node leads, for up to the request's 5 s.
 */
package io.balsa.kv.server.route;
