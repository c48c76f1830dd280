package io.balsa.raft.internal.call;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long the monotonic clock may have stood still, as in a suspended computer, by what the wall clock has
 * gained on it. The wall clock is read only on demand, so the result may include earlier gains. The <i>lead</i> is the
 * wall clock minus the monotonic clock.
 */
final class Standstill {
    private static final long ROUNDING_MS = 2;

    private final LongSupplier wallMillis;
    private boolean hasBegun;
    /** The wall clock's lead, sampled before the last {@code thenNs} of {@link #sinceNs}. */
    private long baseLeadMs;
    /** The lead at {@code nextNs}. It becomes {@code baseLeadMs} once {@code thenNs} reaches that time. */
    private long nextLeadMs;
    private long nextNs;

    Standstill(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** Samples the first lead, with which {@code sinceNs} compares. Later calls do nothing. */
    void begin(long nowNs) {
        if (!hasBegun) {
            hasBegun = true;
            baseLeadMs = leadMs(nowNs);
            nextLeadMs = baseLeadMs;
            nextNs = nowNs;
        }
    }

    /**
     * Returns the time that the monotonic clock may have missed since it showed {@code thenNs}. The call also updates
     * the samples.
     */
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
