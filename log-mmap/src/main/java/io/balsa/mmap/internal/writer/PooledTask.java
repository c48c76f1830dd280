package io.balsa.mmap.internal.writer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Does the work of one of a log's threads on a pool. The work runs on one thread at a time, sees all that it did on the
 * thread before, and begins anew after every {@link #wake}. Any thread.
 */
public final class PooledTask {
    private static final int IDLE = 0;
    private static final int WOKEN = 1;
    private static final int RUNNING = 2;

    private final Executor pool;
    private final BooleanSupplier work;
    private final Runnable task = this::run;
    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private volatile Thread runner;

    /**
     * Creates an idle task.
     *
     * @param work does all that is due, and returns false when it has ended for good
     */
    public PooledTask(Executor pool, BooleanSupplier work) {
        this.pool = pool;
        this.work = work;
    }

    /** Has the work look at what the caller has published in volatile fields. */
    public void wake() {
        if (state.get() != WOKEN && state.getAndSet(WOKEN) == IDLE) {
            pool.execute(task);
        }
    }

    /** Ends a park within the work, if that is running. */
    public void unpark() {
        LockSupport.unpark(runner);
    }

    /** Wakes the work, which has been told to end, and waits until it has. An interrupt stays set. */
    public void awaitEnd() {
        wake();
        unpark();
        end.join();
    }

    private void run() {
        do {
            state.set(RUNNING);
        } while (workOnce() && !state.compareAndSet(RUNNING, IDLE));
    }

    private boolean workOnce() {
        boolean goesOn = false;
        try {
            runner = Thread.currentThread();
            goesOn = work.getAsBoolean();
            return goesOn;
        } finally {
            runner = null;
            if (!goesOn) {
                end.complete(null);
            }
        }
    }
}
