/**
 * Calls the state machine: committed commands, the group's time, functions of the state, freezes and restores.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A command is copied first and its call ends the cycle, so the second thread can take the loop at any time.
 * <li>Up to 256 entries are copied and applied as a run, which shares its fences and wake-ups; {@code Stopwatch} shares
 * the readings of the clock. Each call keeps one compare-and-set in {@code LoopOwner}, so its caller is answered before
 * the next command changes the state, and only by the owner of the loop.
 * <li>{@code look} runs on the loop. A lock would cost every command, and a descheduled reader would block them.
 * <li>{@code LookScheduler} goes by time: by number, one slow look would cost each short command its whole length.
 * <li>Each restore compares the state hash, which exposes an incomplete {@code freeze} or {@code restore} at its first
 * use.
 * <li>{@code FirstState} is measured before the first membership, so that founders which differ have stored nothing,
 * and written after it, so that a release without version 0 can restore it.
 * </ul>
 *
 * <h2>The feed</h2>
 * The feed reads the log up to the applied index, 64 KiB a cycle for all consumers together, and more after a slow
 * call. The log also holds commands of sessions that had no effect, so the sessions record the newest 4,096 ranges of
 * those. That record begins at one index on all members, and belongs to the state hash and to snapshots. While a call
 * is away the feed reads a copy of it, so a consumer can ask many times during one slow call.
 */
package io.balsa.raft.internal.apply;
