package io.balsa.kv.server.net;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs costly computations that any unauthenticated client can ask for, one at a time on a thread of its own. A flood
 * of them then takes one core at most, and neither a socket loop nor a carrier of virtual threads. The thread ends when
 * it is idle.
 */
public final class SlowWork {
    private static final long IDLE_SECONDS = 5;

    private final ThreadPoolExecutor executor;

    public SlowWork(String name) {
        executor = new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name).factory());
        executor.allowCoreThreadTimeOut(true);
    }

    /**
     * Queues {@code work}, waits for it and returns its result. Work that has begun by the deadline is awaited to its
     * end, even beyond the deadline.
     *
     * @param deadlineNs a value of {@link System#nanoTime}
     * @throws TimeoutException if the work has not begun by the deadline, and so is dropped; or after an interrupt,
     *     which also drops work that has yet to begin
     * @throws IllegalStateException if {@code work} throws
     */
    public <T> T run(Supplier<T> work, long deadlineNs) throws TimeoutException {
        final FutureTask<T> task = new FutureTask<>(work::get);
        executor.execute(task);
        try {
            try {
                return task.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (executor.remove(task)) {
                    throw e;
                }
                return task.get();
            }
        } catch (InterruptedException e) {
            executor.remove(task);
            Thread.currentThread().interrupt();
            throw new TimeoutException("interrupted");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
