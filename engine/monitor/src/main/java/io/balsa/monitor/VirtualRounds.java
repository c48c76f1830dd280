package io.balsa.monitor;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.balsa.raft.shared.PoolGuard;
import io.balsa.raft.shared.ThreadGuard;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a task, one round at a time, each on a new virtual thread. A shared platform thread keeps the time, since
 * JDK 25 can lose a virtual thread for good whose sleep begins or ends in a full heap.
 */
@NullMarked
final class VirtualRounds {
    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1,
        Thread.ofPlatform().daemon().inheritInheritableThreadLocals(false).name("balsa-monitor-timer").factory());

    static {
        TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
        TIMER.setRemoveOnCancelPolicy(true);
        PoolGuard.protect(TIMER);
    }

    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final String name;
    private final Runnable task;
    private final LongSupplier pauseMs;
    private final BooleanSupplier isLast;
    private final Runnable tick;
    private @Nullable Thread latest;
    private @Nullable Future<?> next;
    private boolean isStopped;

    VirtualRounds(String name, Runnable task, LongSupplier pauseMs, BooleanSupplier isLast,
                  Consumer<Throwable> report) {
        this.name = name;
        this.task = ThreadGuard.ending(task, thrown -> {
            if (!ThreadGuard.isFullHeap(thrown)) { // The next round makes up for this one.
                report.accept(thrown);
            }
        });
        this.pauseMs = pauseMs;
        this.isLast = isLast;
        tick = ThreadGuard.resuming(this::run, report);
    }

    /** Begins a round unless one is under way, and plans the next. */
    synchronized void run() {
        if (!isStopped && (latest == null || !latest.isAlive())) {
            final boolean last = isLast.getAsBoolean();
            final Thread thread = Thread.ofVirtual().name(name).unstarted(task);
            thread.setContextClassLoader(loader);
            thread.start();
            latest = thread;
            isStopped = last;
        }
        if (!isStopped) {
            next = TIMER.schedule(tick, pauseMs.getAsLong(), TimeUnit.MILLISECONDS);
        }
    }

    synchronized void stop() {
        isStopped = true;
        if (next != null) {
            next.cancel(false);
        }
    }
}
