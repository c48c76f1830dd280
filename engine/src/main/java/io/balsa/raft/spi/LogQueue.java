package io.balsa.raft.spi;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines in order, on a thread of its own: the program's log handlers may block, or call a node. The thread
 * lives while there is something to write. Any thread.
 */
@NullMarked
final class LogQueue {
    /** So many lines wait only behind a handler that blocks. */
    static final int MAX_LINES = 1_000;
    private static final long FLUSH_NS = TimeUnit.SECONDS.toNanos(1);

    private final LongConsumer gaps;
    private final Queue<Runnable> lines = new ArrayDeque<>();
    private long dropped;
    private @Nullable Thread writer;

    /** @param gaps writes how many lines were dropped, and throws nothing */
    LogQueue(LongConsumer gaps) {
        this.gaps = gaps;
    }

    /** Queues a task that writes a line and throws nothing. */
    void add(Runnable line) {
        if (!offer(line)) {
            line.run();
        }
    }

    /** Returns false when there is no memory for the queue or its thread: the line may be the one that says so. */
    private synchronized boolean offer(Runnable line) {
        try {
            if (writer == null) {
                writer = startWriter();
            }
            if (lines.size() < MAX_LINES) {
                queueGap();
                lines.add(line);
            } else {
                dropped++;
            }
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    private void queueGap() {
        final long count = dropped;
        if (count > 0) {
            lines.add(() -> gaps.accept(count));
            dropped = 0;
        }
    }

    /** A hook lets the JVM's exit wait for the last lines. It goes with the thread, so it keeps no class loader. */
    private Thread startWriter() {
        final Thread atExit = thread("balsa-logging-exit", this::flush);
        final Thread started = thread("balsa-logging", () -> write(atExit));
        started.start();
        try {
            Runtime.getRuntime().addShutdownHook(atExit);
        } catch (IllegalStateException | SecurityException e) {
            // the JVM is ending, and a node's close flushes
        }
        return started;
    }

    private static Thread thread(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().inheritInheritableThreadLocals(false).unstarted(task);
    }

    private void write(Thread atExit) {
        for (Runnable line = next(); line != null; line = next()) {
            line.run();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException | SecurityException e) {
            // the hook runs, or was never added
        }
    }

    private synchronized @Nullable Runnable next() {
        try {
            if (lines.isEmpty()) {
                queueGap();
            }
        } catch (OutOfMemoryError e) {
            // the next line brings the count
        }
        if (lines.isEmpty()) {
            writer = null;
        }
        return lines.poll();
    }

    /** Waits until all is written, and a second at most. */
    void flush() {
        final Thread last;
        synchronized (this) {
            last = writer;
        }
        if (last != null && last != Thread.currentThread()) {
            Threads.join(last, FLUSH_NS);
        }
    }
}
