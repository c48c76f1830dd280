package io.balsa.raft.internal.thread;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Lets one thread of a pool run a burst of tasks alone, while tasks are quick. A run is what a thread takes until the
 * queue is empty. Waking a second thread in case a task blocks costs more than most runs do. So after a series of quick
 * runs, a spare thread stands guard on a timer instead.
 *
 * <p>A slow run ends the series. The guard leaves after a tick in which no quick run of several tasks has ended, so the
 * first task that blocks delays the others by two ticks at most. It is thread-safe.
 */
final class QuickRuns {
    /** So many quick runs in a row allow a guard. */
    static final int SERIES = 16;

    /** A quick task takes about as long as waking a thread for it, or less. */
    private static final long QUICK_TASK_NS = 25_000;

    private final long tickNs;
    private final LongSupplier clock;
    /** Counts the quick runs of several tasks since the last {@code endSeries}. */
    private final AtomicLong series = new AtomicLong();
    private final AtomicReference<@Nullable Thread> guard = new AtomicReference<>();

    /**
     * Makes a tracker whose guard wakes every {@code tickNs}; with 0 there is never a guard. {@code clock} gives
     * nanoseconds.
     */
    QuickRuns(long tickNs, LongSupplier clock) {
        this.tickNs = tickNs;
        this.clock = clock;
    }

    /** Returns the start time of a run, for {@link #end}. */
    long begin() {
        return clock.getAsLong();
    }

    /**
     * Records a run: a slow one resets the series, and a quick one of several tasks extends it. A single task wakes no
     * second thread, so it is no reason for a guard.
     */
    void end(long beganNs, long tasks) {
        if (tasks > 0 && clock.getAsLong() - beganNs > (tasks + 1) * QUICK_TASK_NS) {
            endSeries();
        } else if (tasks > 1) {
            series.incrementAndGet();
        }
    }

    /** Returns whether a guard will check the queue, so that the caller need not wake a thread for further tasks. */
    boolean isGuarded() {
        return guard.get() != null && series.get() >= SERIES;
    }

    /**
     * Parks the caller as the guard while the series grows in every tick, and returns true; it must then check the
     * queue. Returns false at once if no guard is due, or another thread is the guard.
     */
    boolean standGuard() {
        if (tickNs == 0 || series.get() < SERIES || !guard.compareAndSet(null, Thread.currentThread())) {
            return false;
        }
        long before = SERIES - 1;
        for (long now = series.get(); now > before; now = series.get()) {
            before = now;
            LockSupport.parkNanos(this, tickNs);
        }
        guard.set(null);
        return true;
    }

    /** Resets the count of quick runs, and wakes the guard so that it returns to its pool. */
    void endSeries() {
        series.set(0);
        LockSupport.unpark(guard.get());
    }
}
