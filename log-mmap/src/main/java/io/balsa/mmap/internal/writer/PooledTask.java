package io.balsa.mmap.internal.writer;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.balsa.raft.shared.ThreadGuard;

/**
 * Runs the work of one of a log's threads on a pool. A <i>pooled</i> log has such tasks in place of threads. Runs never
 * overlap, each sees the effects of the one before, and a run begins after every {@link #wake} until the work has
 * ended. Any thread may call the methods.
 */
public final class PooledTask {
    private static final int IDLE = 0;
    private static final int WOKEN = 1;
    private static final int RUNNING = 2;

    private final Executor pool;
    private final BooleanSupplier work;
    private final Runnable task;
    private final AtomicInteger state = new AtomicInteger(IDLE);
    private boolean hasEnded;
    private volatile Thread runner;

    /**
     * Creates an idle task.
     *
     * @param work does all that is due, and returns false when it has ended for good
     * @param report takes what the work throws, which ends it too
     */
    public PooledTask(Executor pool, BooleanSupplier work, Consumer<Throwable> report) {
        task = ThreadGuard.ending(this::run, report);
        this.pool = pool;
        this.work = work;
    }

    /** Schedules a run of the work, or another run if one is under way. Wake-ups before a run are merged. */
    public void wake() {
        if (state.get() != WOKEN && state.getAndSet(WOKEN) == IDLE) {
            pool.execute(task);
        }
    }

    /** Unparks the thread that is running the work, if any. It does not schedule a run. */
    public void unpark() {
        LockSupport.unpark(runner);
    }

    /** Wakes the work, which must have been told to end, and waits until it has. The interrupt flag is preserved. */
    public void awaitEnd() {
        wake();
        unpark();
        boolean wasInterrupted = false;
        synchronized (this) { // a monitor needs no heap
            while (!hasEnded) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void end() {
        hasEnded = true;
        notifyAll();
    }

    /** Work that has ended never becomes idle, so it is never scheduled again. */
    private void run() {
        do {
            state.set(RUNNING);
        } while (workOnce() && !state.compareAndSet(RUNNING, IDLE));
    }

    /** Returns false if the work has ended for good. An exception ends it too. */
    private boolean workOnce() {
        boolean goesOn = false;
        try {
            runner = Thread.currentThread();
            goesOn = work.getAsBoolean();
            return goesOn;
        } finally {
            runner = null;
            if (!goesOn) {
                end();
            }
        }
    }
}
