package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.raft.spi.RaftException;

/** Holds a node's directory for one {@code MmapStorage} among all processes. The operating system lets go of it. */
public final class DirectoryLock implements AutoCloseable {
    // POSIX drops a process's lock when ANY descriptor of the file is closed. A second open in this JVM must therefore
    // be refused before it touches the lock file, or it would take the first one's lock away.
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;
    private final FileLock lock;

    private DirectoryLock(Path directory, FileChannel channel, FileLock lock) {
        this.lock = lock;
        this.directory = directory;
        this.channel = channel;
    }

    static Path path(Path dir) {
        return dir.resolve("lock");
    }

    /** Returns whether this process holds the lock of {@code dir}, and leaves the lock file unopened. */
    public static boolean isHeldByThisProcess(Path dir) throws IOException {
        return HELD.contains(dir.toRealPath());
    }

    public static DirectoryLock acquire(Path dir, Disk disk) throws IOException {
        final Path directory = dir.toRealPath();
        if (!HELD.add(directory)) {
            throw new RaftException("directory " + dir + " is already open in this process; close it first");
        }
        FileChannel channel = null;
        try {
            channel = disk.open(path(dir), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            final FileLock lock = channel.tryLock();
            if (lock == null) {
                throw new RaftException("directory " + dir + " is in use by another process; "
                    + "stop that node or choose another directory");
            }
            return new DirectoryLock(directory, channel, lock);
        } catch (IOException | RuntimeException | Error e) {
            try {
                if (channel != null) {
                    channel.close();
                }
            } finally {
                HELD.remove(directory);
            }
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            if (lock.isValid()) {
                lock.release(); // the channel's close needs heap for that, and cannot be repeated
            }
        } finally {
            HELD.remove(directory);
        }
    }
}
