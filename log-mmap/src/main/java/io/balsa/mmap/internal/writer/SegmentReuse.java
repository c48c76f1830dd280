package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.mmap.internal.directory.LogLevel;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.FileSpace;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;

/**
 * Decides which freed segments become segments to come, and makes them ready. Their blocks have been written before, so
 * a force there changes no metadata and needs no {@link ZeroedAhead zeros ahead}.
 *
 * <p>The log keeps such files only within its budget, which is the size that its settings allow between two
 * compactions, and only while the disk has as much free again. Belongs to the preparer, unless a method says
 * otherwise.
 */
public final class SegmentReuse {
    private final Path runDirectory;
    private final int firstSegment;
    private final long segmentBytes;
    private final boolean isSafeHere;
    private final LogLevel level;
    private final Disk disk;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(SegmentSpace.PAGE);
    private final Set<Integer> ready = ConcurrentHashMap.newKeySet();
    private volatile long budget;

    /** @param firstSegment of this run; the files of former runs may have other sizes, or holes */
    public SegmentReuse(Path runDirectory, int firstSegment, int segmentBytes, LogLevel level, Disk disk)
        throws IOException {
        this.runDirectory = runDirectory;
        this.firstSegment = firstSegment;
        this.segmentBytes = segmentBytes;
        this.isSafeHere = disk.writesInPlace(runDirectory) && FileSpace.isReservedOn(disk.fileSystem(runDirectory));
        this.level = level;
        this.disk = disk;
    }

    /** Sets the budget: so many bytes of entries, the rest of the segment in use, and the next one. Any thread. */
    void expectBytes(long bytes) {
        budget = bytes + Math.min(2 * segmentBytes, Long.MAX_VALUE - bytes);
    }

    /** Returns whether a segment of this number could be reused at all. */
    boolean appliesTo(int segment) {
        return isSafeHere && budget > 0 && segment >= firstSegment && level.isReached();
    }

    /** Returns whether a segment is worth keeping whole while all of the log's files take so many bytes. */
    boolean keeps(int segment, long logBytes) throws IOException {
        return appliesTo(segment) && logBytes <= budget && !isSpaceShort();
    }

    /** Returns whether snapshots and others may need the space of the files that are kept. */
    boolean isSpaceShort() throws IOException {
        return disk.usableBytes(SegmentFiles.segmentFile(runDirectory, firstSegment)) < budget;
    }

    /**
     * Makes a freed file ready to be a segment. It has its new name durably, since its header goes.
     *
     * @return false if it was given another link meanwhile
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

    /** Returns whether a segment that is begun or deleted holds stale bytes. Called once for each. Any thread. */
    boolean take(int segment) {
        return ready.remove(segment);
    }
}
