package io.balsa.client.internal.caller;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;

/**
 * Passes tasks to a pool, those between {@link #gather} and {@link #release} together. One by one, each reply of a
 * batch would wake a thread of the pool. A task that waits holds back no other while the pool has a thread for it.
 */
final class GatheringExecutor implements Executor {
    private final Executor pool;
    private final List<Runnable> gathered = new ArrayList<>();
    private volatile @Nullable Thread gatherer;

    GatheringExecutor(Executor pool) {
        this.pool = pool;
    }

    /** Holds back the tasks of the calling thread. One thread at a time. */
    void gather() {
        gatherer = Thread.currentThread();
    }

    /** Returns whether the calling thread is between {@link #gather} and {@link #release}. */
    boolean isGathering() {
        return Thread.currentThread() == gatherer;
    }

    /** Takes a task that completes a future, and is safe to run twice. Any thread. */
    @Override
    public void execute(Runnable task) {
        if (Thread.currentThread() == gatherer) {
            try {
                gathered.add(task);
            } catch (OutOfMemoryError e) {
                passAlone(task);
            }
        } else {
            pool.execute(task);
        }
    }

    /** Passes on what the calling thread has gathered. Where the pool has no thread, the caller runs it. */
    void release() {
        gatherer = null;
        if (!gathered.isEmpty()) {
            final Runnable[] tasks;
            final AtomicInteger next;
            try {
                tasks = gathered.toArray(new Runnable[gathered.size()]);
                next = new AtomicInteger();
            } catch (OutOfMemoryError e) {
                for (int place = 0; place < gathered.size(); place++) {
                    passAlone(gathered.get(place));
                }
                return;
            } finally {
                gathered.clear();
            }
            if (!offer(next, tasks)) {
                runRest(next, tasks);
            }
        }
    }

    private void passAlone(Runnable task) {
        try {
            pool.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            run(task);
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (OutOfMemoryError e) {
            // The future is complete, and a stage that its caller has chained found no memory. Other callers go on.
        }
    }

    private void runFrom(AtomicInteger next, Runnable[] tasks) {
        if (next.get() < tasks.length - 1) { // a caller's action may wait for a later future, so another can go on
            offer(next, tasks);
        }
        runRest(next, tasks);
    }

    /** Returns false where the pool cannot start a thread. */
    private boolean offer(AtomicInteger next, Runnable[] tasks) {
        try {
            pool.execute(() -> runFrom(next, tasks));
            return true;
        } catch (RejectedExecutionException | Error noThread) {
            return false;
        }
    }

    private static void runRest(AtomicInteger next, Runnable[] tasks) {
        for (int place = next.getAndIncrement(); place < tasks.length; place = next.getAndIncrement()) {
            run(tasks[place]);
        }
    }
}
