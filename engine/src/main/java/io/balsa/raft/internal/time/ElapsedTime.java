package io.balsa.raft.internal.time;

import io.balsa.raft.spi.Timed;

/** Computes a state machine's monotonic time and its date, from an elapsed span and two bounds on the true date. */
public final class ElapsedTime {
    /**
     * A date that is ahead of the clocks by at most this much stands still instead of going back. The value affects the
     * replicated state.
     */
    private static final long MAX_STANDSTILL_MS = 1_000;

    private ElapsedTime() {
    }

    /**
     * Calls {@code machine.onDate} with the result of {@code dateAfter}, which may be an earlier date, and then
     * {@code machine.onTime} with the time advanced by {@code elapsedMs}. If the time is still 0 or no timer is set,
     * the time also jumps forward to at least {@code earliestMs}. The true date lies between {@code earliestMs} and
     * {@code latestMs}, and {@code index} is that of the log's time entry.
     */
    public static void tell(Timed machine, long index, long elapsedMs, long earliestMs, long latestMs) {
        final long dateMs = dateAfter(machine.date(), elapsedMs, earliestMs, latestMs);
        final long countedMs = machine.now() + elapsedMs;
        // Decided here and not by the leader, whose state machine may not have seen the last command's timer yet.
        final boolean mayLeap = machine.now() == 0 || machine.wakeAt() == Timed.NEVER;
        machine.onDate(dateMs);
        // The time ignores dateMs: it must be the same whether or not a state machine keeps a date.
        machine.onTime(index, mayLeap ? Math.max(countedMs, earliestMs) : countedMs);
    }

    /**
     * Returns {@code dateMs + elapsedMs}, clamped between {@code earliestMs} and {@code latestMs}. If that would move
     * the date back by at most {@code MAX_STANDSTILL_MS}, it returns {@code dateMs} instead, even though that exceeds
     * {@code latestMs}. The result is never below {@code earliestMs}.
     */
    public static long dateAfter(long dateMs, long elapsedMs, long earliestMs, long latestMs) {
        final long runMs = Math.min(dateMs + elapsedMs, latestMs);
        return Math.max(earliestMs, runMs < dateMs - MAX_STANDSTILL_MS ? runMs : Math.max(dateMs, runMs));
    }
}
