package io.balsa.raft.internal.thread;

/**
 * Suspends {@linkplain Relay relays} while they are often late. A program whose callers keep pinning all carriers would
 * otherwise wait for the {@link RelayGuard} in most runs. The first suspension is short, since a busy machine makes
 * callers late too. Only the guard's thread uses this class, and its periods are those of the {@link Alarm}.
 */
final class RelayBackoff {
    /** So many stalls waste a fifth of a period. */
    static final int MAX_STALLS = 5;
    private static final int MAX_PERIODS = 32;

    private int stalls;
    private long stallEndNs;
    private int periodsLeft;
    private int nextPeriods = 1;

    /** Notes a late relay. Those that have waited together, as in a pause of the JVM, count as one stall. */
    void onLate(long beganNs, long nowNs) {
        if (stalls == 0 || beganNs - stallEndNs >= 0) {
            stallEndNs = nowNs;
            if (++stalls == MAX_STALLS) {
                periodsLeft = nextPeriods;
                nextPeriods = Math.min(2 * nextPeriods, MAX_PERIODS);
            }
        }
    }

    boolean isSuspended() {
        return periodsLeft > 0;
    }

    void endPeriod() {
        stalls = 0;
        if (isSuspended()) {
            periodsLeft--;
        } else {
            nextPeriods = 1;
        }
    }
}
