package io.balsa.mmap.internal.segment;

import java.util.concurrent.TimeUnit;

import io.balsa.mmap.internal.disk.FileSpace;
import org.agrona.BitUtil;

/**
 * How a segment's bytes are used.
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
    /** How long the writer sleeps between looks for the next segment. */
    public static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The unit of the layout and of zeros ahead. The kernel's page may be a multiple of it. */
    public static final int PAGE = FileSpace.PAGE;
    // For the end mark, and for the further index page that a million records would need.
    private static final int LIBRARY_END = 24 << 10;
    private static final int WORD = 4;
    private static final int TURNS = 8;
    /** Smaller segments are not made for speed. */
    private static final int SMALLEST_STAGGERED = 16 << 20;

    private SegmentSpace() {
    }

    public static int footprint(int recordLength) {
        return BitUtil.align(recordLength, WORD) + WORD;
    }

    /** Where a file may be cut off whose last record ends at {@code position}. */
    public static int fileEnd(int position) {
        return BitUtil.align(position, WORD);
    }

    /** What a file of this length takes at most: whole pages, and one to say where they are. */
    static int onDisk(int fileLength) {
        return BitUtil.align(fileLength, PAGE) + PAGE;
    }

    public static int hardEnd(int segmentBytes) {
        return segmentBytes - LIBRARY_END;
    }

    public static int softEnd(int segmentBytes) {
        return hardEnd(segmentBytes) - segmentBytes / 16;
    }

    /**
     * Returns where a member leaves the first segment of a run, which is earlier the higher its id. Members write the
     * same records, and would otherwise all begin each new segment at the same entry: a commit would wait for that,
     * where it can do without any one member.
     */
    public static int firstSoftEnd(int segmentBytes, int nodeId) {
        final int turn = segmentBytes < SMALLEST_STAGGERED ? 0 : Math.floorMod(nodeId, TURNS);
        return softEnd(segmentBytes) - turn * (segmentBytes / 4 / TURNS);
    }
}
