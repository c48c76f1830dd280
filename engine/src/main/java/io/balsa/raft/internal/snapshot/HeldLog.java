package io.balsa.raft.internal.snapshot;

import io.balsa.raft.core.Rows;

/**
 * Keeps the log for followers that are sent a snapshot, until they have caught up with the entries behind it.
 *
 * <p>Each has an allowance of bytes by which it may fall further behind. Applied entries use it up, and entries that
 * the follower acknowledges refill it. So a follower that gains on the log keeps its hold however long that takes, and
 * the disk does not fill up for one that is dead or too slow.
 */
final class HeldLog {
    /** Headers are at most one in so many bytes of a full frame, and refill nothing. */
    private static final int HEADER_SHARE = 32;

    private final long[] fromIndex = new long[Rows.MAX];
    private final long[] matchIndex = new long[Rows.MAX];
    private final long[] allowance = new long[Rows.MAX];
    private final long[] untilBytes = new long[Rows.MAX];
    /** The {@linkplain Rows mask} of the followers that have a hold. */
    private long holding;
    /** The mask of the followers in {@code holding} that still need the snapshot itself. */
    private long receiving;
    private long appliedBytes;

    void onApplied(int bytes) {
        appliedBytes += bytes;
    }

    /** Begins the hold of a follower that is sent the snapshot which ends at {@code index}. */
    void hold(int row, long index, long allowedBytes) {
        holding |= 1L << row;
        receiving |= 1L << row;
        fromIndex[row] = index;
        matchIndex[row] = index;
        allowance[row] = allowedBytes;
        untilBytes[row] = appliedBytes + allowedBytes;
    }

    boolean holds(int row) {
        return (holding >>> row & 1) != 0;
    }

    /** Records that the follower takes entries again, and has acknowledged {@code bytes} more of them. */
    void onProgress(int row, long itsMatchIndex, long bytes) {
        receiving &= ~(1L << row);
        matchIndex[row] = itsMatchIndex;
        untilBytes[row] = Math.min(untilBytes[row] + bytes - bytes / HEADER_SHARE, appliedBytes + allowance[row]);
    }

    void release(int row) {
        holding &= ~(1L << row);
        receiving &= ~(1L << row);
        fromIndex[row] = 0;
        matchIndex[row] = 0;
        allowance[row] = 0;
        untilBytes[row] = 0;
    }

    /**
     * Releases the entries that the followers have by now. It is called only once for each snapshot or mark, since a
     * compaction costs a force.
     */
    void moveUp() {
        System.arraycopy(matchIndex, 0, fromIndex, 0, Rows.MAX);
    }

    /** Returns whether the next snapshot should wait: it could displace one that is being sent. */
    boolean delaysSnapshot() {
        return lowestOf(receiving) != Long.MAX_VALUE;
    }

    /** Returns the index after which entries are needed, or {@link Long#MAX_VALUE} if none are. */
    long lowestIndex() {
        return lowestOf(holding);
    }

    private long lowestOf(long rows) {
        long lowest = Long.MAX_VALUE;
        for (long rest = rows; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            if (untilBytes[row] > appliedBytes) {
                lowest = Math.min(lowest, fromIndex[row]);
            }
        }
        return lowest;
    }
}
