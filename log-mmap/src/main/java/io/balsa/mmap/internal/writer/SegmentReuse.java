package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.FileSpace;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;

/**
 * Decides which freed segment files are reused as later segments, and prepares them. Their blocks have been written
 * before, so a force there changes no metadata and needs no {@link ZeroedAhead zeros ahead}.
 *
 * <p>The log keeps such files only within its budget, which is the size that its settings allow between two
 * compactions, and only while the disk's free space is at least that budget. Only the {@link SegmentPreparer} uses this
 * class, unless a method says otherwise.
 */
public final class SegmentReuse {
    private final Path runDirectory;
    private final int firstSegment;
    private final long segmentBytes;
    /** Whether the file system overwrites in place, and is known to reserve the space of an allocated file. */
    private final boolean isSafeHere;
    private final Disk disk;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(SegmentSpace.PAGE);
    private final Set<Integer> ready = ConcurrentHashMap.newKeySet();
    private volatile long budget;

    /**
     * Creates the policy for one {@linkplain SegmentFiles run}. Nothing is reused until {@code expectBytes} sets a
     * budget.
     *
     * @param firstSegment the first segment of this run; the files of former runs may have other sizes, or holes
     */
    public SegmentReuse(Path runDirectory, int firstSegment, int segmentBytes, Disk disk) throws IOException {
        this.runDirectory = runDirectory;
        this.firstSegment = firstSegment;
        this.segmentBytes = segmentBytes;
        this.isSafeHere = disk.writesInPlace(runDirectory) && FileSpace.isReservedOn(disk.fileSystem(runDirectory));
        this.disk = disk;
    }

    /**
     * Sets the budget to {@code bytes} of entries plus two segments, for the rest of the segment in use and the next
     * one. Any thread may call this.
     */
    void expectBytes(long bytes) {
        budget = bytes + Math.min(2 * segmentBytes, Long.MAX_VALUE - bytes);
    }

    /** Returns whether {@code segment} is eligible for reuse, regardless of space. */
    boolean appliesTo(int segment) {
        return isSafeHere && budget > 0 && segment >= firstSegment;
    }

    /** Returns whether {@code segment} should be kept for reuse while the log's files take {@code logBytes} in all. */
    boolean keeps(int segment, long logBytes) throws IOException {
        return appliesTo(segment) && logBytes <= budget && !isSpaceShort();
    }

    /**
     * Returns whether the disk's free space is below the budget, so that snapshots or other files may need the space
     * that is kept for reuse.
     */
    boolean isSpaceShort() throws IOException {
        return disk.usableBytes(SegmentFiles.segmentFile(runDirectory, firstSegment)) < budget;
    }

    /**
     * Prepares the freed {@code file} as {@code segment}, durably. The caller must have renamed the file durably,
     * because the zeros destroy its header.
     *
     * @return false, without a change, if the file has another hard link or this process maps it
     */
    boolean prepare(Path file, int segment) throws IOException {
        if (!disk.isUnshared(file)) {
            return false;
        }
        disk.reallocate(file, segmentBytes);
        try (FileChannel channel = disk.open(file, StandardOpenOption.WRITE)) {
            for (int at = 0; at < StaleBytes.BLANK_HEAD; at += SegmentSpace.PAGE) {
                disk.zero(channel, zeros.clear(), at);
            }
            disk.force(channel, true);
        }
        ready.add(segment);
        return true;
    }

    /**
     * Returns whether {@code segment} is marked as reused, and so holds stale bytes, and clears that mark. It is called
     * when the segment is begun or deleted. Any thread may call this.
     */
    boolean take(int segment) {
        return ready.remove(segment);
    }
}
