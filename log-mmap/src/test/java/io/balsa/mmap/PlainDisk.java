package io.balsa.mmap;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;

/** The real disk, for a test to change one thing about. */
public class PlainDisk implements Disk {
    @Override
    public void force(FileChannel channel, boolean metaData) throws IOException {
        RealDisk.REAL.force(channel, metaData);
    }

    /** So that the writer that a test asks for is taken, wherever its directory lies. */
    @Override
    public String fileSystem(Path directory) {
        return "ext4";
    }

    /** In two steps, as the kernel does it, so that a test can look and fail in between. */
    @Override
    public int writeForced(FileChannel channel, ByteBuffer source, long position) throws IOException {
        final int written = write(channel, source, position);
        forceWritten(channel, (int) position, (int) position + written);
        return written;
    }

    /** The second step of a forced write: before it returns, what was written is in the page cache at most. */
    public void forceWritten(FileChannel channel, int from, int to) throws IOException {
        RealDisk.REAL.force(channel, false);
    }

    /** A force of a file that this disk lies under has failed: of these bytes nothing may have been written. */
    void forceFailed(FileChannel channel, int from, int to) throws IOException {
        // the real disk knows nothing of it
    }

    @Override
    public void preallocate(Path file, long bytes) throws IOException {
        RealDisk.REAL.preallocate(file, bytes);
    }

    @Override
    public boolean mapPages(FileChannel channel, long mapping, int from, int to) throws IOException {
        return RealDisk.REAL.mapPages(channel, mapping, from, to);
    }

    @Override
    public boolean isCached(MappedByteBuffer mapped, int at) {
        return RealDisk.REAL.isCached(mapped, at);
    }

    @Override
    public void dropPages(Path file, long mapping, int from, int to) {
        RealDisk.REAL.dropPages(file, mapping, from, to);
    }

    @Override
    public void loadPages(long mapping, int from, int to) {
        RealDisk.REAL.loadPages(mapping, from, to);
    }

    @Override
    public boolean isUnshared(Path file) throws IOException {
        return RealDisk.REAL.isUnshared(file);
    }

    @Override
    public void reallocate(Path file, long bytes) throws IOException {
        RealDisk.REAL.reallocate(file, bytes);
    }

    @Override
    public void giveBack(Path file, long from, long to) throws IOException {
        RealDisk.REAL.giveBack(file, from, to);
    }
}
