package io.balsa.raft.internal.compare;

import java.util.function.LongSupplier;

/**
 * Spaces the rounds of all groups that a host leads, as {@link RoundPace} does those of one. A group reserves the next
 * free time, so groups take turns without a queue, and one that hangs or ends holds up no other. Any thread.
 *
 * <p>Rounds of other hosts' leaders are not charged, since those could then starve this host's groups.
 */
public final class RoundBudget {
    /** Covers the messages and wake-ups of a round over a small state. */
    private static final long MIN_COST_NS = 200_000_000;
    /** Allows a host a hundred small writes in a second. */
    private static final long RECORD_COST_NS = 10_000_000;
    /** A reservation lapses this long after its time, or groups that lead again would all begin at once. */
    private static final long LAPSE_NS = 5_000_000_000L;

    private final LongSupplier clock;
    private final long minCostNs;
    /** By how much rounds have exceeded their reservations. The budget's time lags by it, which moves the others. */
    private long excessNs;
    private long freeNs;

    /** Creates a budget on a monotonic clock in nanoseconds, which is never negative. */
    public RoundBudget(LongSupplier clock) {
        this(clock, MIN_COST_NS);
    }

    private RoundBudget(LongSupplier clock, long minCostNs) {
        this.clock = clock;
        this.minCostNs = minCostNs;
    }

    /** Creates the budget in which all members of a host record their {@link Past}. */
    public static RoundBudget ofRecords(LongSupplier clock) {
        return new RoundBudget(clock, RECORD_COST_NS);
    }

    private long nowNs() {
        return clock.getAsLong() - excessNs;
    }

    private long costNs(long values) {
        return Math.max(minCostNs, RoundPace.costNs(values));
    }

    /** Holds one member's reservation, which outlasts its term. */
    final class Share {
        private boolean isReserved;
        private long startNs;
        private long reservedNs;

        /** Reserves a time for a round over about this many values, once, and returns whether it has come. */
        boolean tryBegin(long values) {
            synchronized (RoundBudget.this) {
                if (!isReserved || nowNs() - startNs > LAPSE_NS) {
                    reservedNs = costNs(values);
                    startNs = Math.max(freeNs, nowNs());
                    freeNs = startNs + reservedNs;
                }
                isReserved = nowNs() < startNs;
                return !isReserved;
            }
        }

        /** Charges what the state has cost beyond the reservation. */
        void onEnded(long values) {
            synchronized (RoundBudget.this) {
                freeNs = Math.max(freeNs, nowNs());
                excessNs += Math.max(0, costNs(values) - reservedNs);
            }
        }
    }
}
