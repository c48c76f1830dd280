package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;

/**
 * Lets a running log wait while the process has no free file descriptor, and warns once for all of the log's threads.
 * An open that fails has changed nothing, so it may be repeated, unlike a write or a force.
 */
public final class DescriptorShortage {
    private static final System.Logger LOGGER = GuardedLogger.of(DescriptorShortage.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Failures less than this apart belong to one shortage, since a process at its limit has some opens succeed. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Opens files, and can begin again after any of its opens has failed. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    private final Path runDirectory;
    private final Progress progress;
    private final LongSupplier clock;
    private volatile boolean isRunning;
    private volatile boolean holdsWriter;
    // The monitor guards these two.
    private boolean hasFailed;
    private long failedNanos;

    public DescriptorShortage(Path runDirectory, Progress progress, LongSupplier clock) {
        this.runDirectory = runDirectory;
        this.progress = progress;
        this.clock = clock;
    }

    /** Makes later steps wait. Until then they fail, since nothing could end the wait of a log that is being opened. */
    void onRunning() {
        isRunning = true;
    }

    /** Returns whether the writer waits in {@link #outlast}. */
    public boolean holdsWriter() {
        return holdsWriter;
    }

    /** Repeats the writer's {@code step} until it gets its descriptors, or the log closes or fails. */
    void outlast(Step step) throws IOException {
        try {
            while (!attempt(step)) {
                holdsWriter = true;
                LockSupport.parkNanos(this, RETRY_NANOS);
                Thread.interrupted(); // The flag would end every later park at once, and close the segment.
            }
        } finally {
            holdsWriter = false;
        }
    }

    private boolean attempt(Step step) throws IOException {
        // A close gets one more attempt, since the member has just closed its sockets.
        final boolean isLast = !isRunning || progress.closing() || progress.poisoned();
        try {
            step.run();
            return true;
        } catch (IOException e) {
            if (isLast || !FileFailures.lacksDescriptors(e)) {
                throw e;
            }
            report();
            return false;
        }
    }

    /** Notes an open that has found no descriptor, and warns if it begins a shortage. */
    public synchronized void report() {
        final long nowNanos = clock.getAsLong();
        if (!hasFailed || nowNanos - failedNanos >= QUIET_NANOS) {
            LOGGER.log(System.Logger.Level.WARNING, "the process is out of file descriptors: until some are free, the "
                + "log in " + runDirectory + " reads no old entries, and counts as a full disk once it needs a new "
                + "segment; raise the limit of open files (ulimit -n)");
        }
        hasFailed = true;
        failedNanos = nowNanos;
    }
}
