/**
 * Runs scripts at the leader, so that the log gets their effects. Internal to the server.
 * <pre>
 * ScriptRoute   the local route; while scripts run, it hands all writes to the ScriptRunner
 * ScriptRunner  runs one script at a time on the speculative state, and proposes its effects
 * WriteOrder    offers scripts and plain writes to the log in one order
 * InFlight      lists the entries that await their commit, and builds the speculative state from them
 * </pre>
 *
 * <h2>The speculative state</h2>
 * A script runs on the state that the uncommitted entries will produce. That state may be wrong through a lost or
 * repeated entry, an expiry or a new leader. So the script's entry lists the keys that it has read, and every member
 * checks them when it applies the entry. Every reply comes from an applied entry, also that of a script that only
 * reads.
 *
 * <p>The entry names a key by its revision, or by a digest of its content if an uncommitted entry has set it. That
 * earlier entry may be lost, repeated or overtaken, and the content covers all these cases without any further
 * replicated state.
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
 */
package io.balsa.kv.server.script;
