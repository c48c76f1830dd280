package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.mmap.shared.OwnerOnly;

/**
 * Uses the disk of this host, with the calls that its {@link Platform} needs. Native allocation is Linux's
 * {@code fallocate}.
 */
public class RealDisk implements Disk {
    public static final Disk REAL = new RealDisk(Platform.CURRENT);

    private final boolean linux;

    RealDisk(Platform platform) {
        linux = platform == Platform.LINUX;
    }

    @Override
    public void force(FileChannel channel, boolean metaData) throws IOException {
        channel.force(metaData);
    }

    @Override
    public void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
        Disk.super.forcePart(channel, mapped, from, to);
        emptyDriveCache(channel);
    }

    @Override
    public int writeForced(FileChannel channel, ByteBuffer source, long position) throws IOException {
        final int written = Disk.super.writeForced(channel, source, position);
        emptyDriveCache(channel);
        return written;
    }

    /** On systems other than Linux, {@code msync} and {@code DSYNC} may leave data in the drive's cache. */
    private void emptyDriveCache(FileChannel channel) throws IOException {
        if (!linux) {
            force(channel, false);
        }
    }

    /**
     * Replaces {@code file} with a new file of {@code bytes} bytes. On systems other than Linux the file is sparse, and
     * the call throws unless twice as many bytes are free.
     *
     * <p>It is sparse too on a file system that copies on write, where {@link SpareSpace} keeps the room. Btrfs frees
     * an extent only as a whole, so an allocated segment would keep all its space after a start has cut it short.
     */
    @Override
    public void preallocate(Path file, long bytes) throws IOException {
        Files.deleteIfExists(file);
        OwnerOnly.createFile(file);
        if (linux && writesInPlace(file.toAbsolutePath().getParent())) {
            FileSpace.allocate(file, bytes);
        } else {
            FileSpace.makeSparse(file, bytes, linux ? bytes : 2 * bytes);
        }
    }

    @Override
    public boolean mapPages(FileChannel channel, long mapping, int from, int to) throws IOException {
        return linux && ChronicleLibrary.mapPages(mapping, from, to);
    }

    /** Returns true on Linux if a seccomp filter may forbid {@link #isCached} to query the page cache. */
    @Override
    public boolean isCacheHidden() {
        return linux && !CallFilter.IS_ABSENT;
    }

    @Override
    public boolean isCached(MappedByteBuffer mapped, int at) {
        return linux && ChronicleLibrary.isCached(mapped, at);
    }

    @Override
    public void dropPages(Path file, long mapping, int from, int to) {
        ChronicleLibrary.dropPages(file, mapping, from, to);
    }

    /** Does nothing without native calls. */
    @Override
    public void dropCache(FileChannel channel, long from, long to) {
        if (linux && from < to && FileSpace.canAllocate()) { // the kernel takes a length of 0 for the whole rest
            ChronicleLibrary.dropCache(channel, from, to - from);
        }
    }

    @Override
    public void loadPages(long mapping, int from, int to) {
        ChronicleLibrary.loadPages(mapping, from, to);
    }

    /** Returns false without native allocation. */
    @Override
    public boolean isUnshared(Path file) throws IOException {
        return linux && FileSpace.canAllocate() && FileSpace.isUnshared(file);
    }

    /** On XFS it also unshares the blocks that a reflink copy holds. */
    @Override
    public void reallocate(Path file, long bytes) throws IOException {
        FileSpace.reallocate(file, bytes, "xfs".equals(fileSystem(file.getParent())));
    }

    @Override
    public void giveBack(Path file, long from, long to) throws IOException {
        if (linux && FileSpace.canAllocate()) {
            FileSpace.giveBack(file, from, to);
        }
    }
}
