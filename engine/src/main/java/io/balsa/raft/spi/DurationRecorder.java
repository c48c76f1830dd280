package io.balsa.raft.spi;

import java.util.concurrent.atomic.AtomicLongArray;

import org.jspecify.annotations.NullMarked;

/** Records {@link Durations} without allocation, locks or fences. One thread at a time records; any thread reads. */
@NullMarked
public final class DurationRecorder {
    /** The count and the sum of each bucket, side by side. */
    private final AtomicLongArray cells = new AtomicLongArray(2 * Durations.BUCKETS);

    /** Records a duration; a negative one counts as zero. */
    public void record(long durationNs) {
        final int cell = 2 * Durations.bucketOf(durationNs);
        cells.setOpaque(cell, cells.getPlain(cell) + 1);
        cells.setOpaque(cell + 1, cells.getPlain(cell + 1) + Math.max(0, durationNs));
    }

    /** Returns all durations so far. One that is being recorded may be counted and not yet summed. */
    public Durations read() {
        final long[] counts = new long[Durations.BUCKETS];
        final long[] sumsNs = new long[Durations.BUCKETS];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = cells.getOpaque(2 * i);
            sumsNs[i] = cells.getOpaque(2 * i + 1);
        }
        return new Durations(counts, sumsNs);
    }
}
