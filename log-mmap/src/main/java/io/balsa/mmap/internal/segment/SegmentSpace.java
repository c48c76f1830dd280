package io.balsa.mmap.internal.segment;

import java.util.concurrent.TimeUnit;

import io.balsa.mmap.internal.disk.FileSpace;
import org.agrona.BitUtil;

/**
 * Defines the layout of a segment file. Chronicle Queue, the library, uses both of its ends.
 *
 * <pre>
 *  0          BEGIN                                  softEnd         hardEnd   segmentBytes
 *  +----------+--------------------------------------+---------------+---------+
 *  | library  | records                              | reserve       | library |
 *  +----------+--------------------------------------+---------------+---------+
 * </pre>
 *
 * The reserve takes no-ops and truncations when there is no space for another segment.
 */
public final class SegmentSpace {
    /** At most this much is used by Chronicle Queue's header and index before the first record. */
    public static final int BEGIN = 48 << 10;
    /** How long the writer sleeps between checks for the next segment. */
    public static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The page size for the layout and for zeroing ahead of the writer. The kernel's page may be a multiple of it. */
    public static final int PAGE = FileSpace.PAGE;
    // For the end mark, and for the further index page that a million records would need.
    private static final int LIBRARY_END = 24 << 10;
    private static final int WORD = 4;
    /** The number of different offsets over which {@code firstSoftEnd} spreads the members. */
    private static final int TURNS = 8;
    /** The minimum segment size for which {@link #firstSoftEnd} differs between members. */
    private static final int MIN_STAGGERED_BYTES = 16 << 20;

    private SegmentSpace() {
    }

    /** Returns the bytes that a record takes in a segment, with its length word and alignment. */
    public static int footprint(int recordLength) {
        return BitUtil.align(recordLength, WORD) + WORD;
    }

    /**
     * Rounds {@code position}, the end of a record, up to a multiple of 4, where the next frame begins or the file may
     * end.
     */
    public static int fileEnd(int position) {
        return BitUtil.align(position, WORD);
    }

    /** Returns the most disk space that a file of {@code fileLength} takes: whole pages, and one more for metadata. */
    static int onDisk(int fileLength) {
        return BitUtil.align(fileLength, PAGE) + PAGE;
    }

    /** Returns the offset at which the reserve ends. */
    public static int hardEnd(int segmentBytes) {
        return segmentBytes - LIBRARY_END;
    }

    /** Returns the offset at which the writer moves on to the next segment, if that is ready. */
    public static int softEnd(int segmentBytes) {
        return hardEnd(segmentBytes) - segmentBytes / 16;
    }

    /**
     * Returns the soft end of the first segment after a start, staggered by {@code nodeId}. It lies at {@code softEnd}
     * or less than a quarter of a segment before it. Members write the same records, so they would otherwise all change
     * segments at the same entry, and a commit would have to wait for that.
     */
    public static int firstSoftEnd(int segmentBytes, int nodeId) {
        final int turn = segmentBytes < MIN_STAGGERED_BYTES ? 0 : Math.floorMod(nodeId, TURNS);
        return softEnd(segmentBytes) - turn * (segmentBytes / 4 / TURNS);
    }
}
