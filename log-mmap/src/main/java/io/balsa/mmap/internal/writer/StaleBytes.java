package io.balsa.mmap.internal.writer;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentSpace;
import org.agrona.BitUtil;

/**
 * Writes zeros over what a reused segment holds from its former use, page by page just before records go there. So
 * Chronicle Queue and every reader find a zero word behind the last record, and the kernel never reads an old page only
 * to change a part of it. The records replace the zeros in the page cache, so the disk gets each page once. Belongs to
 * the log thread.
 */
final class StaleBytes implements Closeable {
    /**
     * The bytes at the start of a reused file that are zeroed beforehand, for Chronicle's header and index, and the
     * first record.
     */
    static final int BLANK_HEAD = SegmentSpace.BEGIN + SegmentSpace.PAGE;

    private static final int PAGE = SegmentSpace.PAGE;
    private static final int STEP = 64 << 10;
    /** Shared by all logs, and only read. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(STEP);

    private final Disk disk;
    private final ByteBuffer blank = ZEROS.duplicate();
    /** The current segment's file if it is a reused one, and otherwise null. */
    private FileChannel channel;
    /** The offset at which the stale bytes begin: a page boundary beyond the word that follows the last record. */
    private int staleFrom;

    StaleBytes(Disk disk) {
        this.disk = disk;
    }

    /** Switches to the segment {@code file}, whose first record is already written. */
    void begin(Path file, boolean isReused) throws IOException {
        close();
        if (isReused) {
            channel = disk.open(file, StandardOpenOption.WRITE);
            staleFrom = BLANK_HEAD;
        }
    }

    /** Returns whether the current segment is a reused file, and so may hold stale bytes. */
    boolean arePresent() {
        return channel != null;
    }

    /**
     * Zeroes all stale pages that records up to the offset {@code end} will touch, before a store through the mapping.
     * It includes the pages of the 8 bytes after those records.
     */
    void blankUpTo(int end) throws IOException {
        if (channel != null) {
            zeroPages(channel, staleFrom, end / PAGE * PAGE);
            blankBehind(end);
        }
    }

    /**
     * Zeroes only the stale pages that hold the 8 bytes at the offset {@code end}. The caller must overwrite the
     * earlier stale pages, since no later call zeroes those.
     */
    void blankBehind(int end) throws IOException {
        if (channel != null) {
            // Chronicle clears 8 bytes after a record. Each page gets a call, and so a folio, of its own, since later
            // batches force it again.
            final int to = BitUtil.align(end + Long.BYTES, PAGE);
            for (int page = Math.max(staleFrom, end / PAGE * PAGE); page < to; page += PAGE) {
                zeroPages(channel, page, page + PAGE);
            }
            staleFrom = Math.max(staleFrom, to);
        }
    }

    /**
     * Writes zeros over the whole pages between two offsets of {@code file}, in few calls, whether the file is reused
     * or new. Both offsets must be page boundaries, since it does not round them.
     */
    void zeroPages(FileChannel file, int from, int to) throws IOException {
        for (int at = from; at < to;) {
            final int length = Math.min(STEP - at % STEP, to - at);
            disk.zero(file, blank.clear().limit(length), at);
            at += length;
        }
    }

    /** Forces all data of a reused file, since the zeros after the last record may lie in a page of their own. */
    void forceZeros() throws IOException {
        if (channel != null) {
            disk.force(channel, false);
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }
}
