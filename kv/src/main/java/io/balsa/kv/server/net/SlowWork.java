package io.balsa.kv.server.net;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs costly computations that any stranger can ask for, one at a time on a thread of its own. A flood of them then
 * takes one core at most, and neither a socket loop nor a carrier of virtual threads. The thread ends when it is idle.
 */
public final class SlowWork {
    private static final long IDLE_SECONDS = 5;

    private final ThreadPoolExecutor executor;

    public SlowWork(String name) {
        executor = new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name).factory());
        executor.allowCoreThreadTimeOut(true);
    }

    /** Waits for the result. Work that has not begun by the deadline is dropped. */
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
            Thread.currentThread().interrupt();
            throw new TimeoutException("interrupted");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
