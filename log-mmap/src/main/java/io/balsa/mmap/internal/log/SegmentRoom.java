package io.balsa.mmap.internal.log;

import io.balsa.mmap.internal.tail.Progress;
import io.balsa.mmap.internal.writer.SegmentPreparer;
import io.balsa.raft.spi.RaftLog.Room;

/** Decides whether the segment files have room for more records. Only the loop thread uses it. */
final class SegmentRoom {
    private final Progress progress;
    private final SegmentPreparer preparer;
    /** Whether the answer was {@code DISK_FULL}, and allocating the next segment still fails. */
    private boolean hasRefused;

    SegmentRoom(Progress progress, SegmentPreparer preparer) {
        this.progress = progress;
        this.preparer = preparer;
    }

    /**
     * Returns whether {@code needed} bytes fit after the tail position {@code appended}. {@code DISK_FULL} comes only
     * once all items are durable, or the writer waits for a descriptor. After it even shorter commands are refused,
     * until the {@linkplain SegmentPreparer preparer} gets space.
     */
    Room roomFor(long needed, long appended, long durable) {
        if (preparer.shortage().holdsWriter()) {
            return Room.DISK_FULL;
        }
        if (preparer.isSpareSpent()) {
            return durable == appended ? Room.DISK_FULL : Room.BUSY;
        }
        // Once a command was refused, the segment's remaining space stays unused. Otherwise a remainder too short for
        // any command would hide the full disk from the node, which would go on leading.
        hasRefused &= preparer.isRefused();
        if (!hasRefused && appended + needed <= progress.limitAlone()) {
            return Room.YES;
        }
        // The limit is read before isNextReady, because the writer takes the prepared segment before it publishes
        // limits that count on the one after it.
        final long limitWithNext = progress.limitWithNext();
        if (preparer.isNextReady()) {
            return appended + needed <= limitWithNext ? Room.YES : Room.BUSY;
        }
        // The size of unwritten records is overestimated, so the disk counts as full only once all are durable.
        final boolean isFull = preparer.isRefused() && durable == appended;
        hasRefused |= isFull;
        return isFull ? Room.DISK_FULL : Room.BUSY;
    }
}
