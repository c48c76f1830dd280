/**
 * Applies a command exactly once, at whichever member it is submitted (thesis §6.3).
 *
 * <p>{@code Submissions} repeats it over {@code LeaderRoute}, and the leader appends it in {@code ForwardedEntries}.
 * {@code SessionMachine} wraps the program's state machine and keeps the replies in a {@code SessionTable}.
 * {@code Streams} runs the member's ordered streams over the same way, and {@code SkippedCommands} tells the feed which
 * entries had no effect.
 *
 * <p>An applied entry answers every submission with its session and sequence, at each member. So the leader drops a
 * copy while {@code UnappliedCommands} has its original, unless the copy's member is too old for that. A member that
 * had applied the original before its copy came sends the copy again, as after a loss.
 *
 * <p>A follower sends the entries of a cycle in one frame, an {@code EntryRun}, where its leader knows level 6. Nothing
 * of that frame is stored, so the group's level may be lower. {@code SessionEntry} has the stored headers.
 *
 * <p>The leader tells a follower whose callers wait of the commit at once, with its next entries or in an empty
 * AppendEntries behind them.
 *
 * <h2>Streams</h2>
 * An ordered command is applied only if it is its session's first unanswered one, or the reply before it is stored.
 * Otherwise it has no effect, and the stream goes back to its first unanswered command: alone and after a pause, with
 * one more under way for each answer. Only proof that a command was applied moves the stream on, and it never changes
 * its session. {@code StreamAgent} holds these rules without a thread, for members and clients alike.
 */
package io.balsa.raft.internal.session;
