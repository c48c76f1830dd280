package io.balsa.raft.internal.thread;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Runs one listener's deliveries after each signal, one at a time: on a thread of its own, or on one that it borrows
 * from a pool for as long as signals come. It is thread-safe.
 */
public final class ListenerThread {
    private final String name;
    private final Optional<Executor> pool;
    private final Runnable deliver;
    private final Runnable run = this::run;
    private volatile @Nullable Thread thread;
    private boolean isSignalled;
    private boolean isRunning;
    private boolean isEnding;

    /**
     * Starts no thread yet. Each run of {@code deliver} must deliver all pending events, and then return. It may throw
     * only after it has consumed an event.
     */
    public ListenerThread(String name, Optional<Executor> pool, Runnable deliver) {
        this.name = name;
        this.pool = pool;
        this.deliver = ThreadGuard.ending(deliver, thrown -> signal());
    }

    /**
     * Schedules a run of {@code deliver}. Without a pool, the first call starts the thread. Signals that come before a
     * run begins share that run. A signal after {@code end} still causes a run.
     */
    public synchronized void signal() {
        isSignalled = true;
        if (isRunning) {
            notifyAll();
        } else if (pool.isPresent()) {
            isRunning = true;
            pool.get().execute(run);
        } else {
            thread = Thread.ofPlatform().name(name).daemon().start(run);
            isRunning = true;
        }
    }

    /**
     * Runs {@code deliver} after each signal. If it runs out of memory, as it may while it logs a listener's failure,
     * it runs again for the remaining events.
     */
    private void run() {
        thread = Thread.currentThread();
        while (awaitSignal()) {
            deliver.run();
        }
    }

    /** Consumes a signal, or returns false if the thread is to leave {@link #run}. A pooled thread never waits here. */
    private synchronized boolean awaitSignal() {
        while (!isSignalled && !isEnding && pool.isEmpty()) {
            try {
                wait();
            } catch (InterruptedException e) {
                // the listener's own interrupt, which must not end its subscription
            }
        }
        isRunning = isSignalled;
        isSignalled = false;
        if (!isRunning && pool.isPresent()) {
            thread = null; // it goes on to other tasks
        }
        notifyAll();
        return isRunning;
    }

    /**
     * Lets the dedicated thread end once no signal is pending, and does not wait for that. With a pool it has no
     * effect.
     */
    public synchronized void end() {
        isEnding = true;
        notifyAll();
    }

    /**
     * Waits for the deliveries to end, until {@code deadlineNs} of {@link System#nanoTime}. Returns at once if the
     * listener itself calls. Without a pool, call {@code end} first, since this waits for the thread itself.
     */
    public void awaitEnd(long deadlineNs) {
        final Thread last = thread;
        if (last == Thread.currentThread()) {
            return;
        }
        if (pool.isPresent()) {
            awaitReturn(deadlineNs);
        } else if (last != null) {
            Threads.join(last, deadlineNs - System.nanoTime());
        }
    }

    private synchronized void awaitReturn(long deadlineNs) {
        try {
            while (isRunning && deadlineNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
