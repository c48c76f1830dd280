package io.balsa.kv.server.access;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;

/** Provides a fair lock for each key. It keeps a key only while a thread uses it. */
final class KeyedLock<K> {
    /** Runs under a lock, and may wait for another lock. */
    interface Work<T> {
        T run() throws TimeoutException;
    }

    private static final class Line {
        final ReentrantLock lock = new ReentrantLock(true);
        int length;
    }

    private final Map<K, Line> lines = new HashMap<>();

    <T> T withLock(K key, long deadlineNs, Work<T> work) throws TimeoutException {
        final Line line = join(key);
        try {
            if (!line.lock.tryLock(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            try {
                return work.run();
            } finally {
                line.lock.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TimeoutException("interrupted");
        } finally {
            leave(key, line);
        }
    }

    private synchronized Line join(K key) {
        final Line line = lines.computeIfAbsent(key, absent -> new Line());
        line.length++;
        return line;
    }

    private synchronized void leave(K key, Line line) {
        if (--line.length == 0) {
            lines.remove(key);
        }
    }
}
