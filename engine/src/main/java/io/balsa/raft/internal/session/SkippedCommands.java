package io.balsa.raft.internal.session;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;

import io.balsa.raft.spi.StateHash;

/**
 * Records which commands of sessions had no effect, as the newest {@value #MAX_RANGES} ranges of indexes. A range lasts
 * from such a command to the next applied one, so the entries of other kinds between them cost nothing. Big endian:
 *
 * <pre>
 *  | knownFrom 8 | count 4 | ranges, oldest first |
 *  range     | first index 8 | index of the next applied command 8, or Long.MAX_VALUE while the range is open |
 * </pre>
 */
final class SkippedCommands {
    /** This bound affects the replicated state: all members must forget a range at the same index. */
    static final int MAX_RANGES = 4096;

    private static final long OPEN = Long.MAX_VALUE;

    /**
     * These two arrays form a ring buffer whose oldest range is at {@link #oldest}. They start small, since each
     * checkpoint copies them.
     */
    private long[] starts = new long[8];
    private long[] ends = new long[8];
    private int oldest;
    private int count;
    private boolean hasOpenRange;
    private long knownFrom;
    /** The sum of the digests of all ranges. */
    private long digestSum;

    SkippedCommands(long knownFrom) {
        this.knownFrom = knownFrom;
    }

    /** Returns the index after which the record is complete. It rises whenever the oldest range is forgotten. */
    long knownFrom() {
        return knownFrom;
    }

    void onSkipped(long index) {
        if (!hasOpenRange) {
            add(index, OPEN);
        }
    }

    void onApplied(long index) {
        if (hasOpenRange) {
            hasOpenRange = false;
            final int newest = slot(count - 1);
            digestSum += StateHash.of(starts[newest], index) - StateHash.of(starts[newest], OPEN);
            ends[newest] = index;
        }
    }

    /** The range excludes {@code end}. */
    private void add(long start, long end) {
        if (count == MAX_RANGES) {
            digestSum -= StateHash.of(starts[oldest], ends[oldest]);
            knownFrom = ends[oldest] - 1;
            oldest = slot(1);
            count--;
        } else if (count == starts.length) { // the rings turn only at their full size
            starts = Arrays.copyOf(starts, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
        }
        starts[slot(count)] = start;
        ends[slot(count++)] = end;
        digestSum += StateHash.of(start, end);
        hasOpenRange = end == OPEN;
    }

    /**
     * Returns whether the command at {@code index} had no effect. The index must exceed {@link #knownFrom}. The result
     * is meaningful only for a session's command: it is true for any other entry within a range, too.
     */
    boolean contains(long index) {
        int low = 0;
        int high = count;
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (ends[slot(middle)] <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < count && starts[slot(low)] <= index;
    }

    /** Returns the array index of range number {@code place}, where 0 is the oldest. */
    private int slot(int place) {
        return (oldest + place) % MAX_RANGES;
    }

    long digest() {
        return StateHash.of(knownFrom, digestSum);
    }

    SkippedCommands copy() {
        final SkippedCommands copy = new SkippedCommands(knownFrom);
        for (int place = 0; place < count; place++) {
            copy.add(starts[slot(place)], ends[slot(place)]);
        }
        return copy;
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(knownFrom);
        out.writeInt(count);
        for (int place = 0; place < count; place++) {
            out.writeLong(starts[slot(place)]);
            out.writeLong(ends[slot(place)]);
        }
    }

    static SkippedCommands read(DataInputStream in) throws IOException {
        final SkippedCommands skipped = new SkippedCommands(in.readLong());
        final int count = in.readInt();
        if (count < 0 || count > MAX_RANGES) {
            throw new IOException("it names " + count + " ranges of skipped commands, and 0 to " + MAX_RANGES
                + " are kept");
        }
        for (int place = 0; place < count; place++) {
            skipped.add(in.readLong(), in.readLong());
        }
        return skipped;
    }
}
