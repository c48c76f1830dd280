package io.balsa.raft.shared;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

import org.jspecify.annotations.NullMarked;

/**
 * Puts a {@link ThreadGuard} at the top of a pool's threads. In a full heap the JDK's pool can lose an idle thread and
 * fail to replace it, which strands the queued tasks.
 */
@NullMarked
public final class PoolGuard {
    private PoolGuard() {
    }

    /** Makes the core threads of a new pool end when idle, and replaces each that fails. Returns the pool. */
    public static ThreadPoolExecutor protect(ThreadPoolExecutor pool) {
        final ThreadFactory plain = pool.getThreadFactory();
        pool.allowCoreThreadTimeOut(true);
        pool.setThreadFactory(worker -> plain.newThread(ThreadGuard.ending(worker, thrown -> {
            pool.prestartCoreThread();
            warn(thrown);
        })));
        return pool;
    }

    /** Logs that the calling thread of a pool has failed. */
    public static void warn(Throwable thrown) {
        GuardedLogger.of(PoolGuard.class).log(System.Logger.Level.WARNING,
            "thread " + Thread.currentThread().getName() + " failed, and its pool goes on", thrown);
    }
}
