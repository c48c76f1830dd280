package io.balsa.raft.internal.thread;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.raft.shared.Threads;

/**
 * Runs one group's tasks on a pool that groups share. The group has one place in the pool's queue at most, so a
 * thousand of its tasks that block delay another group's task no longer than one does. The tasks may run concurrently,
 * on several threads of the pool.
 */
public final class PoolShare implements RunExecutor {
    private static final int TASKS_PER_TURN = 64;
    private static final long POLL_NS = 1_000_000;

    private final Executor pool;
    private final TaskQueue tasks = new TaskQueue();
    private final AtomicBoolean isTurnQueued = new AtomicBoolean();
    private final Queue<Thread> runningThreads = new ConcurrentLinkedQueue<>();
    private final Runnable turn = this::runTurn;

    public PoolShare(Executor pool) {
        this.pool = pool;
    }

    /**
     * Queues the task for the pool. Runs it on the calling thread if no memory is left to queue it, or if {@code pool}
     * itself falls back to that thread.
     */
    @Override
    public void execute(Runnable task) {
        if (tasks.offer(task)) {
            requestTurn();
        } else {
            task.run();
        }
    }

    @Override
    public boolean offerAll(Runnable[] run, int count) {
        final boolean isQueued = tasks.offerAll(run, count);
        requestTurn();
        return isQueued;
    }

    private void requestTurn() {
        if (!isTurnQueued.get() && !tasks.isEmpty() && isTurnQueued.compareAndSet(false, true)) {
            pool.execute(turn);
        }
    }

    private void runTurn() {
        isTurnQueued.set(false);
        try {
            runningThreads.add(Thread.currentThread());
        } catch (OutOfMemoryError e) {
            // The tasks must run all the same. At worst, a close does not wait for the last one.
        }
        try {
            int left = TASKS_PER_TURN;
            for (Runnable task = tasks.poll(); task != null; task = --left > 0 ? tasks.poll() : null) {
                requestTurn(); // this task may block
                task.run();
                Thread.interrupted(); // One task's interrupt flag must not reach the next task.
            }
        } finally {
            runningThreads.remove(Thread.currentThread());
        }
    }

    /**
     * Waits up to {@code timeoutNs} until no task of this group is queued, or running on another thread. An interrupt
     * does not end the wait, and a timeout is not reported.
     */
    public void await(long timeoutNs) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        while ((!tasks.isEmpty() || runningThreads.stream().anyMatch(thread -> thread != Thread.currentThread()))
            && System.nanoTime() - deadlineNs < 0) {
            Threads.pause(POLL_NS);
        }
    }
}
