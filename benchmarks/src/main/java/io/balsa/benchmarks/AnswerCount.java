package io.balsa.benchmarks;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Counts answers from any thread, and lets the benchmark's thread sleep until the count reaches a number. */
final class AnswerCount {
    private final AtomicLong count = new AtomicLong();
    private volatile Thread waiting;
    private volatile long wakeAt;
    private volatile RuntimeException failure;

    long get() {
        return count.get();
    }

    void add() {
        if (count.incrementAndGet() == wakeAt) {
            LockSupport.unpark(waiting);
        }
    }

    /** Makes {@link #await} throw. */
    void fail(RuntimeException cause) {
        failure = cause;
        LockSupport.unpark(waiting);
    }

    /** Returns when the count is at least {@code least}. */
    void await(long least) {
        waiting = Thread.currentThread();
        wakeAt = least;
        while (failure == null && count.get() < least) {
            if (Thread.currentThread().isInterrupted()) { // by JMH, when an iteration times out
                throw new IllegalStateException("interrupted with " + count.get() + " of " + least + " answers");
            }
            LockSupport.park(this);
        }
        if (failure != null) {
            throw new IllegalStateException("an operation failed: " + failure.getMessage(), failure);
        }
    }
}
