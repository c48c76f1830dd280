package io.balsa.raft.spi;

import java.util.Arrays;
import java.util.OptionalLong;
import java.util.stream.LongStream;

import org.jspecify.annotations.NullMarked;

/**
 * Holds an immutable histogram of durations. Its buckets end at 1, 2, 3, 5 and 7 of each decade, from 10 us to 70 s.
 */
@NullMarked
public final class Durations {
    private static final long[] BOUNDS_NS = LongStream.iterate(10_000, decade -> 10 * decade).limit(7)
        .flatMap(decade -> LongStream.of(decade, 2 * decade, 3 * decade, 5 * decade, 7 * decade)).toArray();

    /** The number of buckets. The last one has no upper bound. */
    public static final int BUCKETS = BOUNDS_NS.length + 1;
    /** The empty histogram. */
    public static final Durations NONE = new Durations(new long[BUCKETS], new long[BUCKETS]);

    private final long[] counts;
    private final long[] sumsNs;

    /** Takes the count and the sum of each bucket, without copying the arrays. */
    Durations(long[] counts, long[] sumsNs) {
        this.counts = counts;
        this.sumsNs = sumsNs;
    }

    /** Returns the first bucket whose bound is at least {@code durationNs}. */
    static int bucketOf(long durationNs) {
        final int found = Arrays.binarySearch(BOUNDS_NS, durationNs);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns the longest duration that belongs to a bucket. For the last bucket that is {@code Long.MAX_VALUE}. */
    public static long boundNs(int bucket) {
        return bucket < BOUNDS_NS.length ? BOUNDS_NS[bucket] : Long.MAX_VALUE;
    }

    /** Returns the number of all durations. */
    public long count() {
        return Arrays.stream(counts).sum();
    }

    /** Returns the count of one bucket, without those below it. */
    public long count(int bucket) {
        return counts[bucket];
    }

    /** Returns the sum of all durations, in nanoseconds. */
    public long sumNs() {
        return Arrays.stream(sumsNs).sum();
    }

    /** Returns the sum of the durations in one bucket, in nanoseconds. */
    public long sumNs(int bucket) {
        return sumsNs[bucket];
    }

    /**
     * Returns what was recorded after an earlier reading, or everything if the recorder has started anew since. A new
     * start is noticed only if some bucket's count is lower than in {@code earlier}.
     */
    public Durations since(Durations earlier) {
        final Durations added = new Durations(new long[BUCKETS], new long[BUCKETS]);
        for (int i = 0; i < BUCKETS; i++) {
            if (counts[i] < earlier.counts[i]) {
                return this;
            }
            added.counts[i] = counts[i] - earlier.counts[i];
            added.sumsNs[i] = sumsNs[i] - earlier.sumsNs[i];
        }
        return added;
    }

    /**
     * Estimates a quantile (0 to 1) by interpolation within its bucket, as Prometheus does. The result is empty if
     * nothing was recorded. A quantile in the last, unbounded bucket is reported as 70 s.
     */
    public OptionalLong quantileNs(double quantile) {
        double rank = quantile * count();
        for (int i = 0; i < BUCKETS; i++) {
            if (counts[i] > 0 && rank <= counts[i]) {
                final long lowNs = i == 0 ? 0 : boundNs(i - 1);
                final long widthNs = i == BUCKETS - 1 ? 0 : boundNs(i) - lowNs;
                return OptionalLong.of(lowNs + Math.round(widthNs * rank / counts[i]));
            }
            rank -= counts[i];
        }
        return OptionalLong.empty();
    }
}
