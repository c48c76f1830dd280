package io.balsa.mmap;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.ForwardingDisk;
import io.balsa.mmap.internal.disk.SpareSpace;

/** A disk that copies on write, so that every write takes space, until others have filled it. */
public final class CopyingDisk extends ForwardingDisk {
    private static final long ROOMY = 1L << 30;

    private final AtomicLong free = new AtomicLong(ROOMY);

    public CopyingDisk(Disk disk) {
        super(disk);
    }

    /** Others take all there is. */
    public void fill() {
        free.set(0);
    }

    /** They have gone. */
    public void empty() {
        free.set(ROOMY);
    }

    @Override
    public String fileSystem(Path directory) {
        return "btrfs";
    }

    @Override
    public boolean writesInPlace(Path directory) {
        return false;
    }

    @Override
    public long usableBytes(Path file) {
        return free.get();
    }

    @Override
    public int write(FileChannel channel, ByteBuffer source, long position) throws IOException {
        if (source.remaining() > free.get()) {
            throw new IOException("planted: no space left on device");
        }
        return super.write(channel, source, position);
    }

    @Override
    public boolean delete(Path file) throws IOException {
        if (file.endsWith(SpareSpace.NAME)) {
            free.addAndGet(8 << 20);
        }
        return super.delete(file);
    }
}
