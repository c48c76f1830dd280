package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.file.Path;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.shared.FileFailures;

/**
 * Forces the directories of a log, for all of its threads. After one failure it refuses every later force, and the log
 * fails too. A failed force may have lost any change of that directory since the force before, and the next one would
 * succeed without it: a segment that another thread has just begun could lose its name.
 */
public final class DirectoryForces {
    private final Disk disk;
    private final Progress progress;
    /** Is no constant, which the JVM would allocate at its first use. */
    private final String withoutMemory;
    private volatile Throwable failure;

    public DirectoryForces(Disk disk, Progress progress) {
        this.disk = disk;
        this.progress = progress;
        withoutMemory = "memory ran out while a folder of the log was forced; start this node again with more";
    }

    /**
     * Makes the names in {@code directory} durable.
     *
     * @throws IOException when this force or any earlier one has failed; the log has then failed for good. Also
     *     when no descriptor is free to open the directory; the call may then be repeated
     */
    synchronized void force(Path directory) throws IOException {
        if (failure != null) {
            throw new IOException(directory + ": not forced, since that failed before: " + failure.getMessage(),
                failure);
        }
        try {
            forceOrFail(directory);
        } catch (OutOfMemoryError | IllegalArgumentException e) {
            // Either may stand in for the exception of a failed force; ThreadGuard.unmask explains the second.
            progress.poison(withoutMemory, e);
            failure = e;
            throw e;
        }
    }

    private void forceOrFail(Path directory) throws IOException {
        try {
            disk.forceDirectory(directory);
        } catch (IOException e) {
            if (FileFailures.lacksDescriptors(e)) {
                throw e;
            }
            failure = e;
            progress.poison(directory + ": the names in it could not be made durable: "
                + FileFailures.explain(e, "stop this node and check the disk"), e);
            throw e;
        }
    }

    /** Tells whether a force has failed, so that a retry is pointless. */
    boolean failed() {
        return failure != null;
    }
}
