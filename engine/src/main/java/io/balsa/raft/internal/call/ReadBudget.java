package io.balsa.raft.internal.call;

import java.util.function.LongSupplier;

/**
 * Limits the time that one cycle spends in the completions of reads, so that the loop keeps sending heartbeats. It
 * times them in laps, since a reading of the clock costs more than a short completion. The first lap of a step is
 * untimed, so a cycle with few reads never reads the clock, and every cycle makes progress.
 */
public final class ReadBudget {
    private static final int READS_PER_LAP = 8;

    private final LongSupplier clock;
    private final LongSupplier limitNs;
    private int readsInStep;
    private long lapStartNs;
    private long spentNs;
    private boolean isSpent;

    /** Creates a budget of {@code limitNs} for each cycle, on the member's monotonic {@code clock}. */
    public ReadBudget(LongSupplier clock, LongSupplier limitNs) {
        this.clock = clock;
        this.limitNs = limitNs;
    }

    /** Renews the budget, and begins the cycle's first step. */
    void beginCycle() {
        spentNs = 0;
        isSpent = false;
        beginStep();
    }

    /** Drops the open lap, which would charge the reads for other work, such as an apply. */
    void beginStep() {
        readsInStep = 0;
    }

    /** Counts a completion that has returned. */
    void onRead() {
        if (++readsInStep % READS_PER_LAP == 0) {
            final long nowNs = clock.getAsLong();
            if (readsInStep > READS_PER_LAP) {
                spentNs += nowNs - lapStartNs;
                isSpent = spentNs >= limitNs.getAsLong();
            }
            lapStartNs = nowNs;
        }
    }

    boolean isSpent() {
        return isSpent;
    }
}
