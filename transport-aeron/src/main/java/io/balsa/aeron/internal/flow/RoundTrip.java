package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

/**
 * Estimates the round trip of one path, and how much of it is spent in queues.
 *
 * <p>The base is the round trip without a queue of this sender's making. Any sample may lower it. It rises only after a
 * quiet period, in which the sender had next to nothing in flight: then the route has changed, or others fill the
 * queue.
 */
public final class RoundTrip {
    /** The queueing delay that bulk data may cause, and so add to a heartbeat. */
    static final long QUEUE_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long QUIET_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Threads at both ends are late by this much without any queue. */
    private static final long JITTER_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long FIRST_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private long latestNs;
    private long smoothedNs;
    private long deviationNs;
    private long baseNs;
    private long quietSinceNs;
    /** The minimum sample of the datagrams sent since {@code quietSinceNs}, or {@code Long.MAX_VALUE} if none. */
    private long quietMinNs = Long.MAX_VALUE;
    private long delayedSinceNs;
    private boolean hasQueue;
    private long overLimitSinceNs;
    private boolean staysOverLimit;

    RoundTrip(long nowNs) {
        quietSinceNs = nowNs;
    }

    /**
     * Updates all estimates with a round-trip sample, which excludes the time that the receiver held its report (its
     * acknowledgement). A sample counts as at least 1 ns. Once the quiet period has lasted {@code QUIET_PERIOD_NS} and
     * has two samples or more, their minimum becomes {@code baseNs}, and a new period begins.
     */
    void onSample(long sampleNs, long nowNs) {
        if (!isOverLimit()) {
            overLimitSinceNs = nowNs;
        }
        if (!isDelayed()) {
            delayedSinceNs = nowNs;
        }
        latestNs = Math.max(1, sampleNs);
        if (smoothedNs == 0) {
            smoothedNs = latestNs;
            deviationNs = latestNs / 2;
            baseNs = latestNs;
        }
        deviationNs += (Math.abs(latestNs - smoothedNs) - deviationNs) / 4; // the gains of RFC 6298
        smoothedNs += (latestNs - smoothedNs) / 8;
        baseNs = Math.min(baseNs, latestNs);
        if (nowNs - latestNs - quietSinceNs >= 0) {
            final boolean hasTwoSamples = quietMinNs != Long.MAX_VALUE;
            quietMinNs = Math.min(quietMinNs, latestNs);
            if (hasTwoSamples && nowNs - quietSinceNs >= QUIET_PERIOD_NS) {
                baseNs = quietMinNs;
                restartQuietPeriod(nowNs);
            }
        }
        // A thread that pauses delays one clump of samples. A queue delays all of them.
        hasQueue = isDelayed() && nowNs - delayedSinceNs >= baseNs / 4;
        staysOverLimit = isOverLimit() && nowNs - overLimitSinceNs >= Math.max(QUEUE_LIMIT_NS, baseNs);
    }

    /** Discards the samples of the quiet period; called whenever the sender has enough in flight to build a queue. */
    void restartQuietPeriod(long nowNs) {
        quietSinceNs = nowNs;
        quietMinNs = Long.MAX_VALUE;
    }

    /** Returns the smoothed round-trip time, or 0 before the first sample. */
    public long smoothedNs() {
        return smoothedNs;
    }

    /** Returns the round-trip time without this sender's queueing delay, or 0 before the first sample. */
    public long baseNs() {
        return baseNs;
    }

    /**
     * Returns whether the last samples waited in a queue, so that the path is full. The samples must have been delayed
     * without a break for a quarter of {@code baseNs}.
     */
    boolean hasQueue() {
        return hasQueue;
    }

    /**
     * Returns whether the latest sample exceeds {@code baseNs} by more than both {@code JITTER_NS} and an eighth of
     * {@code baseNs}.
     */
    private boolean isDelayed() {
        return latestNs - baseNs > Math.max(JITTER_NS, baseNs / 8);
    }

    /** Returns whether the latest sample's queueing delay exceeds {@link #QUEUE_LIMIT_NS}. */
    boolean isOverLimit() {
        return latestNs - baseNs > QUEUE_LIMIT_NS;
    }

    /**
     * Returns whether, at the latest sample, the queue had been over its limit for {@code QUEUE_LIMIT_NS} or
     * {@code baseNs}, whichever is longer.
     */
    boolean staysOverLimit() {
        return staysOverLimit;
    }

    /** Returns the estimated fraction, 0 to 1, of the bytes in flight that are not waiting in a queue. */
    double travellingShare() {
        return Math.min(1, (double) (baseNs + JITTER_NS) / latestNs);
    }

    /**
     * Returns the age at which a datagram is lost if a later one has arrived (RFC 8985). It is the latest sample plus
     * an eighth of {@code baseNs}.
     */
    long lossAgeNs() {
        return latestNs + baseNs / 8;
    }

    /**
     * Returns the retransmission timeout: how long the sender waits for a report before it probes. Before the first
     * sample it is {@code FIRST_TIMEOUT_NS}.
     */
    long timeoutNs() {
        return smoothedNs == 0 ? FIRST_TIMEOUT_NS : smoothedNs + 4 * deviationNs + Report.INTERVAL_NS;
    }
}
