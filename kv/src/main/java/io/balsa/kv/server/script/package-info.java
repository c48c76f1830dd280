/**
 * Runs scripts at the leader, so that the log gets their effects. Internal to the server.
 * <pre>
 * ScriptRoute   the local route; while scripts run, it hands all writes to the ScriptRunner
 * ScriptRunner  runs one script at a time on the speculative state, and proposes its effects
 * WriteOrder    offers scripts and plain writes to the log in one order
 * InFlight      lists the entries that await their commit, and builds the speculative state from them
 * ScriptUses    finds the scripts that a command loads or names, for a member that passes it on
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
 * <p>If that check fails, the leader runs the script again, and holds plain writes back meanwhile. {@code SCRIPT} waits
 * for the writes before it in its pipeline. Commands whose memory depends on the keys, such as {@code COPY}, run like
 * scripts. docs/kv.md says which scripts cost a further commit.
 */
package io.balsa.kv.server.script;
