package io.balsa.raft.internal.host;

import java.util.function.LongSupplier;

/**
 * Limits the no-ops that a host's leaders append to check members that have started. When another host returns, all its
 * groups ask at once. Any thread may call it.
 */
public final class NoOpBudget {
    private static final long PERIOD_NS = 250_000_000;
    private static final int NO_OPS_PER_PERIOD = 32_768;

    private final LongSupplier clock;
    private long period;
    private long taken;

    /** @param clock the host's monotonic clock, in nanoseconds */
    public NoOpBudget(LongSupplier clock) {
        this.clock = clock;
    }

    /** Takes {@code noOps} from the budget, or returns false if they have to wait for a later period. */
    public synchronized boolean take(long noOps) {
        final long current = clock.getAsLong() / PERIOD_NS;
        if (current != period) {
            period = current;
            taken = 0;
        }
        if (taken + noOps > NO_OPS_PER_PERIOD) {
            return false;
        }
        taken += noOps;
        return true;
    }
}
