package io.balsa.client.internal.caller;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.raft.shared.Threads;

/**
 * Runs the turns of an agent on one thread at a time. The thread that finds the agent at rest runs it, which saves a
 * hand-over. That thread has work of its own, so after a few steps it leaves the rest to a relief thread.
 */
final class AgentExecutor {
    /** The tasks and turns after which the relief thread takes over. It also bounds the tasks of one turn. */
    static final int MAX_STEPS = 128;
    /** Callers block while this many tasks are queued. Other tasks are bounded by the requests under way. */
    static final int MAX_QUEUED = 1024;

    private static final long POLL_INTERVAL_NS = 100_000;

    private final Runnable turn;
    private final Executor relief;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    /** The calls of {@link #wake} that are still to be served; the one that raises it from 0 serves them. */
    private final AtomicInteger wakes = new AtomicInteger();
    /** Is made beforehand: after a failed hand-over, no thread would run the agent again. */
    @SuppressWarnings("UnnecessaryLambda")
    private final Runnable serveAll = () -> serve(Long.MAX_VALUE);
    private long steps;

    /** {@code turn} runs the agent once. It must call {@link #runTasks}, and must not throw. */
    AgentExecutor(Runnable turn, Executor relief) {
        this.turn = turn;
        this.relief = relief;
    }

    /** Queues the task, which runs within a turn, after all earlier tasks. */
    void execute(Runnable task) {
        tasks.add(task);
        queued.incrementAndGet();
        wake();
    }

    /** Blocks while the queue is full. A call from within a turn would deadlock. */
    void awaitRoom() {
        while (queued.get() >= MAX_QUEUED) {
            Threads.pause(POLL_INTERVAL_NS);
        }
    }

    /** Causes one more turn. */
    void wake() {
        if (wakes.getAndIncrement() == 0) {
            serve(MAX_STEPS);
        }
    }

    private void serve(long maxSteps) {
        for (steps = 0; steps < maxSteps; steps++) {
            final int seen = wakes.get();
            turn.run();
            if (wakes.addAndGet(tasks.isEmpty() ? -seen : 1 - seen) == 0) {
                return;
            }
        }
        relief.execute(serveAll);
    }

    /** Runs the tasks of one turn. */
    void runTasks() {
        for (int left = MAX_STEPS; left > 0 && !tasks.isEmpty(); left--) {
            steps++;
            queued.decrementAndGet();
            tasks.remove().run();
        }
    }

    boolean isRunning() {
        return wakes.get() != 0;
    }
}
