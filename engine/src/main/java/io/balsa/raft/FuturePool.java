package io.balsa.raft;

import java.util.concurrent.Executor;

import io.balsa.raft.internal.thread.FutureThreads;
import io.balsa.raft.internal.thread.PoolShare;

/**
 * Gives a remote client the threads with which a host completes futures. The pool grows while tasks block, and idle
 * threads end. Tasks run after {@link #close} as well.
 *
 * @hidden
 */
public final class FuturePool implements Executor {
    private static final long STALL_NS = 1_000_000;

    private final FutureThreads threads;

    /** Starts up to {@code width} threads as tasks come, and more while its queue stands still. */
    public FuturePool(String threadName, int width) {
        threads = new FutureThreads(Thread.ofPlatform().daemon().name(threadName).factory(), width, STALL_NS);
    }

    /** Runs one group's tasks. However many of them block, they delay other groups no longer than one does. */
    public static final class Share implements Executor {
        private final PoolShare tasks;

        /** Takes one place in the queue of this pool. */
        public Share(FuturePool pool) {
            tasks = new PoolShare(pool);
        }

        @Override
        public void execute(Runnable task) {
            tasks.execute(task);
        }

        /** Waits at most so long until all tasks but the calling one have run. */
        public void await(long timeoutNs) {
            tasks.await(timeoutNs);
        }
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Ends each thread once it is idle, and waits for none. */
    public void close() {
        threads.close(0);
    }
}
