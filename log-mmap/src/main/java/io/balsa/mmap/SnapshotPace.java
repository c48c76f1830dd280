package io.balsa.mmap;

import io.balsa.mmap.snapshot.Pace;
import org.jspecify.annotations.NullMarked;

/**
 * Throttles the writing of snapshots, so that they delay the log's forces little. A snapshot is written in steps, each
 * forced and followed by a pause. A snapshot received from a leader takes steps of four times the bytes, and pauses
 * a quarter as long for each byte.
 *
 * @param stepBytes the bytes forced at once, 4 KiB to 64 MiB; an entry's force may have to wait for one step
 * @param restFactor the minimum pause after a step, as a multiple of the step's duration
 * @param bytesPerSecond the maximum rate of writing
 */
@NullMarked
public record SnapshotPace(int stepBytes, double restFactor, long bytesPerSecond) implements Pace {
    private static final int SMALLEST = 4 << 10;
    private static final int LARGEST = 64 << 20;
    private static final double NANOS = 1e9;

    public SnapshotPace {
        if (stepBytes < SMALLEST || stepBytes > LARGEST) {
            throw new IllegalArgumentException(
                "stepBytes: from " + SMALLEST + " to " + LARGEST + ", not " + stepBytes);
        }
        if (!(restFactor >= 0)) {
            throw new IllegalArgumentException("restFactor: 0 or more, not " + restFactor);
        }
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException("bytesPerSecond: 1 or more, not " + bytesPerSecond);
        }
    }

    /** Returns steps of 256 KiB at up to 64 MiB a second, which were measured to barely slow the log's forces. */
    public static SnapshotPace defaults() {
        return new SnapshotPace(256 << 10, 1, 64 << 20);
    }

    /** Returns a pace without pauses, for a node that has nothing else to do. */
    public static SnapshotPace unpaced() {
        return new SnapshotPace(4 << 20, 0, Long.MAX_VALUE);
    }

    /**
     * Returns the pause after a step of {@code bytes} that took {@code tookNanos}: {@code restFactor} times that
     * duration, or longer if {@code bytesPerSecond} requires it.
     */
    @Override
    public long restNanos(long bytes, long tookNanos) {
        return (long) Math.max(tookNanos * restFactor, bytes * NANOS / bytesPerSecond - tookNanos);
    }
}
