package io.balsa.raft.shared.member;

import java.util.concurrent.Executor;

import io.balsa.raft.internal.thread.FutureThreads;
import io.balsa.raft.internal.thread.PoolShare;

/**
 * Completes the futures of a remote client, on the same kind of thread pool that a host uses. The pool grows while
 * tasks block, and idle threads end, except for one. Tasks run after {@link #close} as well.
 */
public final class FuturePool implements Executor {
    /** How long the queue must make no progress, at least, before the pool grows beyond its width. */
    private static final long STALL_NS = 1_000_000;

    private final FutureThreads threads;

    /** Creates a pool that starts up to {@code width} threads on demand, and more while its queue makes no progress. */
    public FuturePool(String threadName, int width) {
        threads = new FutureThreads(Thread.ofPlatform().daemon().name(threadName).factory(), width, STALL_NS);
        threads.keepOneWhile(() -> true);
    }

    /** Runs one group's tasks. However many of them block, they delay other groups no longer than one does. */
    public static final class Share implements Executor {
        private final PoolShare tasks;

        /** Creates a share whose waiting tasks together occupy one slot in the queue of {@code pool}. */
        public Share(FuturePool pool) {
            tasks = new PoolShare(pool);
        }

        /**
         * Queues {@code task} for the pool, as {@code FuturePool.execute} does. Tasks of one share may run
         * concurrently.
         */
        @Override
        public void execute(Runnable task) {
            tasks.execute(task);
        }

        /** Waits up to {@code timeoutNs} until all tasks of this share, except the calling task, have run. */
        public void await(long timeoutNs) {
            tasks.await(timeoutNs);
        }
    }

    /**
     * Queues {@code task} for a pooled thread. It runs on the calling thread only if no memory is left to queue it, or
     * if the pool has no thread and cannot start one.
     */
    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Ends each thread once it is idle, and waits for none. */
    public void close() {
        threads.close(0);
    }
}
