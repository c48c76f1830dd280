package io.balsa.raft.internal.thread;

import java.util.ArrayDeque;
import java.util.Queue;

import io.balsa.raft.spi.Threads;

/**
 * Logs for one node, on a thread of its own: the program's log handlers may block, or call the node. The thread lives
 * while there is something to log.
 */
public final class NodeLog {
    /** So many lines wait only behind a handler that blocks. */
    private static final int MOST = 1_000;

    private final System.Logger logger;
    private final String nodeName;
    private final Queue<Line> lines = new ArrayDeque<>();
    private Thread writer = new Thread();
    private boolean writing;

    private record Line(System.Logger.Level level, String message, Throwable trace) {
    }

    /** @param logger lets nothing out that a log handler throws */
    public NodeLog(System.Logger logger, String nodeName) {
        this.logger = logger;
        this.nodeName = nodeName;
    }

    /** Logs that a trouble is over. Any thread. */
    public void info(String message) {
        log(new Line(System.Logger.Level.INFO, nodeName + ": " + message, null));
    }

    /** As below, without a trace. */
    public void warn(String message) {
        warn(message, null);
    }

    /** Logs what an operator should know while the node goes on. Any thread. */
    public void warn(String message, Throwable trace) {
        log(new Line(System.Logger.Level.WARNING, nodeName + ": " + message, trace));
    }

    /**
     * Logs what ends the node. Any thread.
     *
     * @param trace null where the message says all
     */
    public void error(String message, Throwable trace) {
        log(new Line(System.Logger.Level.ERROR, message, trace));
    }

    private void log(Line line) {
        final Thread starting;
        synchronized (this) {
            if (lines.size() < MOST) {
                lines.add(line);
            }
            if (writing) {
                return;
            }
            writer = Thread.ofPlatform().name(nodeName + "-log").daemon().unstarted(this::write);
            writing = true; // last: without memory for it the next line starts one
            starting = writer;
        }
        try {
            starting.start();
        } catch (Error e) { // no memory for a thread
            write();
        }
    }

    private void write() {
        for (Line line = next(); line != null; line = next()) {
            logger.log(line.level, line.message, line.trace);
        }
    }

    private synchronized Line next() {
        final Line line = lines.poll();
        writing = line != null;
        return line;
    }

    /** Waits until all is logged, and no longer than this. */
    public void flush(long timeoutNs) {
        final Thread last;
        synchronized (this) {
            last = writer;
        }
        if (last != Thread.currentThread()) {
            Threads.join(last, timeoutNs);
        }
    }
}
