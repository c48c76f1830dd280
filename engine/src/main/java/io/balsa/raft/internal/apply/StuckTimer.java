package io.balsa.raft.internal.apply;

import io.balsa.raft.spi.Timed;

/**
 * Notices a {@link Timed#wakeAt} that stays in the past, for which the leader writes time entries without end. A state
 * machine that fires its timers in portions looks the same for a while, so this only leads to a warning.
 */
final class StuckTimer {
    private static final long LIMIT_MS = 10_000;
    /** A longer step of the time is an outage or a leap of the clocks, in which no timer could fire. */
    private static final long MAX_STEP_MS = 1_000;

    /** How far {@code wakeAt} was behind the time after the last entry, or -1 if it was ahead. */
    private long lagMs = -1;
    private long lastNow;
    private long stuckMs;
    private boolean isReported;

    /**
     * Takes the times after a time entry. Returns true, once at most, when {@code wakeAt} has not gained on the time
     * for {@code LIMIT_MS}.
     */
    boolean onTime(long now, long wakeAt) {
        final long newLagMs = wakeAt > now ? -1 : now - Math.max(wakeAt, 0);
        stuckMs = lagMs < 0 || newLagMs < lagMs ? 0 : stuckMs + Math.min(now - lastNow, MAX_STEP_MS);
        lagMs = newLagMs;
        lastNow = now;
        if (isReported || stuckMs < LIMIT_MS) {
            return false;
        }
        isReported = true;
        return true;
    }

    static String describe(long now, long wakeAt) {
        return "wakeAt has stayed in the past for " + LIMIT_MS / 1_000 + " s (it is " + wakeAt + ", and now is " + now
            + "): the leader writes time entries without a pause, which fill the log; let onTime clear the timers that"
            + " it fires";
    }
}
