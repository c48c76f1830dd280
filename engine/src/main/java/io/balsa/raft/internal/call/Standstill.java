package io.balsa.raft.internal.call;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long the monotonic clock may have stood still, as in a suspended machine, by what the wall clock has
 * gained on it. The wall clock is read only when somebody asks, so the answer may include gains from earlier on.
 */
final class Standstill {
    private static final long ROUNDING_MS = 2;

    private final LongSupplier wallMillis;
    private boolean hasBegun;
    /** The wall clock's lead at a time before the one that was last asked about. */
    private long baseLeadMs;
    /** A later lead, which becomes the base once the questions have reached its time. */
    private long nextLeadMs;
    private long nextNs;

    Standstill(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** Takes the first measure; later calls do nothing. */
    void begin(long nowNs) {
        if (!hasBegun) {
            hasBegun = true;
            baseLeadMs = leadMs(nowNs);
            nextLeadMs = baseLeadMs;
            nextNs = nowNs;
        }
    }

    /** Returns the time that the monotonic clock may have missed since it showed {@code thenNs}. */
    long sinceNs(long thenNs, long nowNs) {
        final long leadMs = leadMs(nowNs);
        if (thenNs >= nextNs) {
            baseLeadMs = nextLeadMs;
            nextLeadMs = leadMs;
            nextNs = nowNs;
        }
        // A wall clock that was set back must not hide a later standstill.
        baseLeadMs = Math.min(baseLeadMs, leadMs);
        nextLeadMs = Math.min(nextLeadMs, leadMs);
        return leadMs - baseLeadMs > ROUNDING_MS ? TimeUnit.MILLISECONDS.toNanos(leadMs - baseLeadMs) : 0;
    }

    private long leadMs(long nowNs) {
        return wallMillis.getAsLong() - TimeUnit.NANOSECONDS.toMillis(nowNs);
    }
}
