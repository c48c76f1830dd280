/**
 * Applies a command exactly once, at whichever member it is submitted (thesis §6.3).
 *
 * <p>{@code Submissions} books it, under its caller's id or in the member's {@code OwnSession}.
 * {@code RunSender} repeats it over {@code LeaderRoute}, and the leader appends it in {@code ForwardedEntries}.
 * {@code SessionMachine} wraps the program's state machine and keeps the replies in a {@code SessionTable}.
 * {@code Streams} runs the member's ordered streams over the same way, and {@code SkippedCommands} tells the feed which
 * entries had no effect.
 *
 * <p>An applied entry answers every submission with its session and sequence, at each member. So the leader drops a
 * copy while {@code UnappliedCommands} has its original, unless the copy's member has
 * reported that it applied the original. A member whose report came too late sends the copy again, as after a loss.
 * {@code ReusedIds} withholds the reply from a submission whose bytes are not those of the applied command.
 *
 * <p>A follower sends the entries of a cycle in one frame, an {@code EntryRun}. {@code SessionEntry} has the stored
 * headers. The leader's {@code SessionAppender} writes one header for a run of commands; {@code LastHeader} has the
 * invariant.
 *
 * <p>The leader tells a follower whose callers wait of the commit at once, with its next entries or in an empty
 * AppendEntries behind them.
 *
 * <h2>The end of a session</h2>
 * A session's id follows from the index of the entry that opened it, so a closed or expired session stays so. A late
 * copy of its opening makes an empty session under another id, which no caller learns: it takes no command, and expires
 * as that of a caller who has timed out does. A member that stops in order asks once to close its own session while it
 * follows, and waits for no answer. A leader's entry would delay its hand-over.
 *
 * <h2>The bytes of replies</h2>
 * Which commands were applied is replicated; the bytes of their replies are each member's own matter.
 * {@code ReplyBudget} bounds them at every level, also in a replay and while a snapshot or a checkpoint is read. A view
 * shares its replies with the table, and writes a dropped one as lost. So members that have dropped replies may write
 * different snapshots of one state, with the same state hash; a transfer then starts anew under a new leader.
 *
 * <h2>Streams</h2>
 * An ordered command is applied only if it is its session's first unanswered one, or the reply before it is stored.
 * Otherwise it has no effect, and the stream goes back to its first unanswered command: alone and after a pause, with
 * one more under way for each answer. Only proof that a command was applied moves the stream on, and it changes its
 * session only while all that it has sent is known to be applied. {@code OrderedStream} holds these rules without a
 * thread, for members and clients alike.
 *
 * <h2>From the caller and back</h2>
 * A {@code Submission} is a command, its future and its link in {@code Arrivals}. Its way to the leader is booked in a
 * {@code SubmissionRun}, together with its neighbours; so streams share the backlog and the repetitions of all other
 * commands. {@code Completions} gathers the answered ones until the applier flushes its wake-ups. The loop itself
 * gives each blocked caller its outcome, even where it leaves the wake-up to another caller.
 */
package io.balsa.raft.internal.session;
