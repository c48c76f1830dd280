package io.balsa.raft.shared;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines in order, on a thread of its own, since the program's log handlers may block or call a node. The
 * thread lives while there is something to write. Any thread may call the methods. A <i>line</i> is a task that writes
 * one log message.
 */
@NullMarked
final class LogQueue {
    /** Further lines are dropped while this many wait, which is expected only behind a handler that blocks. */
    static final int MAX_LINES = 1_000;
    private static final long FLUSH_NS = TimeUnit.SECONDS.toNanos(1);

    /** Reports dropped lines. A lambda that is first used in a full heap could fail every later line. */
    private record Gap(LongConsumer report, long count) implements Runnable {
        @Override
        public void run() {
            report.accept(count);
        }
    }

    private final LongConsumer gaps;
    /** Never grows, since a growth that fails loses all lines. The report of a gap takes one more place. */
    private final Queue<Runnable> lines = new ArrayDeque<>(MAX_LINES + 1);
    /** The number of dropped lines for which no report is queued yet. */
    private long dropped;
    private @Nullable Thread writer;

    /**
     * Makes an empty queue, and starts no thread yet.
     *
     * @param gaps logs the number of lines that were dropped; it runs on the writer thread, and must not throw
     */
    LogQueue(LongConsumer gaps) {
        this.gaps = gaps;
    }

    /**
     * Queues {@code line}, which must not throw, or drops and counts it if {@code MAX_LINES} wait. If there is no
     * memory to queue it, the line runs on the calling thread, since it may report that very shortage.
     */
    void add(Runnable line) {
        if (!offer(line)) {
            line.run();
        }
    }

    /** Returns false only if there is no memory for the queue or the thread. A dropped line gives true. */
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
        if (dropped > 0) {
            lines.add(new Gap(gaps, dropped));
            dropped = 0;
        }
    }

    /** The writer removes its shutdown hook when it ends, so that the hook keeps no class loader alive. */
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

    /** After null the calling thread is no longer the writer, and must end. */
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

    /**
     * Waits until the writer thread has written all lines and ended, but at most for a second. Returns at once if there
     * is no writer, or if the writer itself calls.
     */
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
