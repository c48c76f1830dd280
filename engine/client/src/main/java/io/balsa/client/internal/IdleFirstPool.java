package io.balsa.client.internal;

import java.time.Duration;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.shared.PoolGuard;

/**
 * Gives a task to an idle thread, else to a new one, and queues it only if all threads are busy. The JDK's fixed pool
 * starts a thread for each task until it is full. With rare tasks it never fills, since its idle threads end.
 */
public final class IdleFirstPool extends ThreadPoolExecutor {
    private final Tasks tasks;

    /** Bounds a transfer queue. The pool adds only by {@code offer}. */
    @SuppressWarnings("serial") // never serialised
    private static final class Tasks extends LinkedTransferQueue<Runnable> {
        private final int maxWaiting;

        Tasks(int maxWaiting) {
            this.maxWaiting = maxWaiting;
        }

        @Override
        public synchronized boolean offer(Runnable task) {
            return (maxWaiting == Integer.MAX_VALUE || size() < maxWaiting) && super.offer(task);
        }
    }

    /** Makes a pool whose threads end after {@code idle}. It rejects a task while {@code maxWaiting} are queued. */
    public IdleFirstPool(int maxThreads, int maxWaiting, Duration idle, ThreadFactory factory) {
        super(maxThreads, maxThreads, idle.toNanos(), TimeUnit.NANOSECONDS, new Tasks(maxWaiting), factory);
        tasks = (Tasks) getQueue();
        PoolGuard.protect(this);
    }

    @Override
    public void execute(Runnable task) {
        if (isShutdown() || !tasks.tryTransfer(task)) {
            super.execute(task);
        }
    }
}
