package io.balsa.raft.internal.time;

import io.balsa.raft.shared.CountsGaps;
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
     * Advances the date and then the time of {@code machine} by {@code elapsedMs}. The date may go back; the time never
     * does, and leaps ahead only at its start or while no timer is set. The true date lies between {@code earliestMs}
     * and {@code latestMs}, and {@code index} is that of the log's time entry.
     */
    public static void tell(Timed machine, long index, long elapsedMs, long earliestMs, long latestMs) {
        final long dateMs = dateAfter(machine.date(), elapsedMs, earliestMs, latestMs);
        final long countedMs = machine.now() + elapsedMs;
        // Decided here and not by the leader, whose state machine may not have seen the last command's timer yet.
        final boolean mayLeap = machine.now() == 0 || machine.wakeAt() == Timed.NEVER;
        machine.onDate(dateMs);
        if (CountsGaps.is(machine)) {
            ((CountsGaps) machine).onLatestDate(latestMs);
        }
        // The time ignores dateMs: it must be the same whether or not a state machine keeps a date.
        machine.onTime(index, mayLeap ? Math.max(countedMs, earliestMs) : countedMs);
    }

    /**
     * Returns the date after {@code elapsedMs}, within the two bounds. As an exception, a date that is slightly above
     * {@code latestMs} stands still; see {@code MAX_STANDSTILL_MS}.
     */
    public static long dateAfter(long dateMs, long elapsedMs, long earliestMs, long latestMs) {
        final long runMs = Math.min(dateMs + elapsedMs, latestMs);
        return Math.max(earliestMs, runMs < dateMs - MAX_STANDSTILL_MS ? runMs : Math.max(dateMs, runMs));
    }
}
