/**
 * Applies a command exactly once, at whichever member it is submitted (thesis §6.3).
 *
 * <p>{@code Submissions} repeats it over {@code LeaderRoute}, and the leader appends it in {@code ForwardedEntries}.
 * {@code SessionMachine} wraps the program's state machine and keeps the replies in a {@code SessionTable}.
 */
package io.balsa.raft.internal.session;
