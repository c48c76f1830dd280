package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.ForwardingDisk;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.HeapReserve;
import io.balsa.raft.shared.Threads;

/**
 * Sets a flag in the node's directory as soon as the force of any file fails, and rethrows the error. The next start
 * then knows that the disk may also have lost writes which it had reported as durable.
 */
public final class WatchedDisk extends ForwardingDisk {
    /** Is made ahead, since a lambda that is first used in a full heap can fail until the JVM restarts. */
    private final Runnable distrust;
    // Setting the flag needs heap. A lack of it must neither lose the flag nor replace the disk's error.
    @SuppressWarnings("UnnecessaryLambda")
    private final Consumer<Throwable> flag = failure -> flagFailedForce();
    @SuppressWarnings("UnnecessaryLambda")
    private final Consumer<Throwable> flagIfBegun = failure -> {
        if (!FileFailures.lacksDescriptors(failure)) { // else the force has not begun
            flagFailedForce();
        }
    };

    public WatchedDisk(Path dir, Disk disk) {
        super(disk);
        this.distrust = () -> LogLength.distrust(dir, disk);
        HeapReserve.renew();
    }

    @Override
    public void force(FileChannel channel, boolean metaData) throws IOException {
        try {
            super.force(channel, metaData);
        } catch (IOException | RuntimeException | Error e) {
            HeapReserve.insist(flag, e);
            throw e;
        }
    }

    @Override
    public void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
        try {
            super.forcePart(channel, mapped, from, to);
        } catch (IOException | RuntimeException | Error e) {
            HeapReserve.insist(flag, e);
            throw e;
        }
    }

    /** Any failure sets the flag, since the write and its force cannot be told apart. */
    @Override
    public int writeForced(FileChannel channel, ByteBuffer source, long position) throws IOException {
        try {
            return super.writeForced(channel, source, position);
        } catch (IOException | RuntimeException | Error e) {
            HeapReserve.insist(flag, e);
            throw e;
        }
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        try {
            super.forceDirectory(directory);
        } catch (IOException | RuntimeException | Error e) {
            HeapReserve.insist(flagIfBegun, e);
            throw e;
        }
    }

    private void flagFailedForce() {
        Threads.uninterrupted(distrust);
    }
}
