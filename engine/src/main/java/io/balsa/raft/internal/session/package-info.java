/**
 * Applies a command exactly once, at whichever member it is submitted (thesis §6.3).
 *
 * <p>{@code Submissions} repeats it over {@code LeaderRoute}, and the leader appends it in {@code ForwardedEntries}.
 * {@code SessionMachine} wraps the program's state machine and keeps the replies in a {@code SessionTable}.
 * {@code Streams} runs the member's ordered streams over the same way, and {@code SkippedCommands} tells the feed which
 * entries had no effect.
 */
package io.balsa.raft.internal.session;
