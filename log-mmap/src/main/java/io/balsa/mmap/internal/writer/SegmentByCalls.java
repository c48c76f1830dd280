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

    @Override
    public void begin(Path file, int payload, int end) throws IOException {
        close();
        channel = disk.open(file, StandardOpenOption.WRITE);
        if (disk.writesInPlace(file.getParent())) {
            forced = disk.open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
        }
        disk.force(channel, true);
    }

    @Override
    public void write(ByteBuffer bytes, int position) throws IOException {
        reach(position + bytes.remaining());
        int at = position;
        while (bytes.hasRemaining()) {
            at += disk.write(channel, bytes, at);
            written = true;
        }
    }

    /** A write through {@code forced} needs no separate force, but covers no earlier write through {@code channel}. */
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
     * Must precede a write that ends at the offset {@code end}, so that no record is zeroed, and readers find a zero
     * word behind the last one. It may wait for the {@linkplain SegmentPreparer preparer}.
     */
    private void reach(int end) throws IOException {
        zeros.reach(end);
        stale.blankBehind(end);
    }

    /** Forces nothing. A later {@code begin} may open another segment. */
    @Override
    @SuppressWarnings("try") // The statement only closes the channels: both, even if one of them fails.
    public void close() throws IOException {
        try (FileChannel second = forced; FileChannel first = channel) {
            channel = null;
            forced = null;
        }
    }
}
