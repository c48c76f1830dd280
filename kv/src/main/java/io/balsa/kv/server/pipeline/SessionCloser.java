package io.balsa.kv.server.pipeline;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Closes the abandoned sessions of clients that have left, one at a time and in turns. Its virtual thread runs only
 * while sessions wait. A session that it gives up stays open in the store until it expires. For any thread.
 */
public final class SessionCloser implements AutoCloseable {
    /** The limit on waiting sessions. The oldest gives way, since its commands are the least likely to arrive. */
    static final int MAX_WAITING = 4_096;
    /** Linux retransmits a request for about this long. */
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(15);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Makes one try to close a session. */
    @FunctionalInterface
    interface Try {
        /** Blocks for a limited time or until an interrupt, and tells whether the session is closed. */
        boolean succeeds();
    }

    private record Waiting(Try closing, long untilNs) {
    }

    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
    private Thread worker;
    private boolean closed;

    /** Has {@code closing} repeated until it succeeds, for up to {@code PATIENCE_NS}. Does not block. */
    synchronized void add(Try closing) {
        if (closed) {
            return;
        }
        if (queue.size() >= MAX_WAITING) {
            queue.removeFirst();
        }
        queue.addLast(new Waiting(closing, System.nanoTime() + PATIENCE_NS));
        if (worker == null || !worker.isAlive()) {
            worker = Thread.ofVirtual().name("resp-sessions").start(this::work);
        }
    }

    private void work() {
        for (Waiting first = takeOrEnd(); first != null; first = takeOrEnd()) {
            if (System.nanoTime() - first.untilNs < 0 && !first.closing.succeeds()) {
                putBack(first);
                LockSupport.parkNanos(PAUSE_NS); // a full disk refuses at once
            }
        }
    }

    private synchronized Waiting takeOrEnd() {
        if (queue.isEmpty()) {
            worker = null;
        }
        return queue.pollFirst();
    }

    private synchronized void putBack(Waiting failed) {
        if (!closed && queue.size() < MAX_WAITING) {
            queue.addLast(failed);
        }
    }

    /** Gives up all sessions, and interrupts the try that is under way. Does not wait. */
    @Override
    public synchronized void close() {
        closed = true;
        queue.clear();
        if (worker != null) {
            worker.interrupt();
        }
    }
}
