package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.balsa.mmap.internal.disk.Disk;

/**
 * Writes and forces a batch with one system call where it can, bypassing Chronicle Queue's appender. Chronicle's
 * mappings of the file show the bytes at once.
 *
 * <p>A page that is written through a mapping costs a fault when it is written to again after a force, and each force
 * of it an interrupt of all processors that run this process, while a page written by a call costs neither.
 */
final class SegmentByCalls implements ActiveSegment {
    private final Disk disk;
    private final ZeroedAhead zeros;
    private final StaleBytes stale;
    private FileChannel channel;
    /**
     * The file opened with {@code DSYNC}. It is null on a copy-on-write file system, where a write may have to be
     * repeated.
     */
    private FileChannel forced;
    /** Whether {@code channel} has writes that are not forced yet. */
    private boolean written;

    SegmentByCalls(Disk disk, ZeroedAhead zeros, StaleBytes stale) {
        this.disk = disk;
        this.zeros = zeros;
        this.stale = stale;
    }

    @Override
    public int stepBytes() {
        return STEP_BYTES;
    }

    /**
     * Closes the previous segment, opens {@code file}, and forces it with its metadata. It ignores {@code payload} and
     * {@code end}.
     */
    @Override
    public void begin(Path file, int payload, int end) throws IOException {
        close();
        channel = disk.open(file, StandardOpenOption.WRITE);
        if (disk.writesInPlace(file.getParent())) {
            forced = disk.open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
        }
        disk.force(channel, true);
    }

    /**
     * Writes all of {@code bytes} at the file offset {@code position}, without forcing them. It calls {@code reach}
     * first.
     */
    @Override
    public void write(ByteBuffer bytes, int position) throws IOException {
        reach(position + bytes.remaining());
        int at = position;
        while (bytes.hasRemaining()) {
            at += disk.write(channel, bytes, at);
            written = true;
        }
    }

    /**
     * Writes through {@code forced}, which needs no separate force. If that is null, or earlier writes are unforced, it
     * writes through {@code channel} and forces the file. With nothing to make durable, it forces nothing. Either way
     * it calls {@code reach} first.
     */
    @Override
    public void writeAndForce(ByteBuffer bytes, int position) throws IOException {
        if (written || forced == null) {
            write(bytes, position);
            if (written) {
                disk.force(channel, false);
                written = false;
            }
            return;
        }
        reach(position + bytes.remaining());
        int at = position;
        while (bytes.hasRemaining()) {
            at += disk.writeForced(forced, bytes, at);
        }
    }

    /**
     * Prepares a write that ends at the offset {@code end}. It announces the write to {@code zeros}, which may wait for
     * the thread that zeroes the file ahead of the records. In a reused file it also zeroes the stale pages that hold
     * the 8 bytes at {@code end}, so that readers find a zero word behind the last record.
     */
    private void reach(int end) throws IOException {
        zeros.reach(end);
        stale.blankBehind(end);
    }

    /** Closes both channels without forcing them. A later {@code begin} may open another segment. */
    @Override
    @SuppressWarnings("try") // The statement only closes the channels: both, even if one of them fails.
    public void close() throws IOException {
        try (FileChannel second = forced; FileChannel first = channel) {
            channel = null;
            forced = null;
        }
    }
}
