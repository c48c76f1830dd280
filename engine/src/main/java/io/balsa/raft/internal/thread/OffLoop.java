package io.balsa.raft.internal.thread;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs slow disk work on other threads than the loop: writing, reading and receiving snapshots. The tasks of one
 * {@link Lane} run in sequence, and their results are handed back to the loop.
 */
public final class OffLoop {
    private final Executor executor;
    private final Queue<Runnable> finished = new ConcurrentLinkedQueue<>();

    /** Uses {@code executor}, which must be able to run one task of each lane at the same time. */
    public OffLoop(Executor executor) {
        this.executor = executor;
    }

    /**
     * Runs the callbacks of the tasks that have finished, and returns their number. Only the loop calls it. A lane's
     * next task starts only once the result of its previous one is delivered here.
     */
    public int deliver() {
        int delivered = 0;
        for (Runnable next = finished.poll(); next != null; next = finished.poll()) {
            next.run();
            delivered++;
        }
        return delivered;
    }

    /** Runs tasks one at a time, in the order of their submission. Only the loop calls it. */
    public final class Lane {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean busy;

        /**
         * Queues {@code task}. The loop later calls {@code done} with its result, or {@code failed} with what it threw.
         */
        public <T> void run(Callable<T> task, Consumer<T> done, Consumer<Throwable> failed) {
            waiting.add(() -> executor.execute(() -> {
                Runnable outcome;
                try {
                    final T result = task.call();
                    outcome = () -> done.accept(result);
                } catch (Throwable e) {
                    outcome = () -> failed.accept(e);
                }
                final Runnable handed = outcome;
                finished.add(() -> {
                    busy = false;
                    handed.run();
                    startNextIfIdle();
                });
            }));
            startNextIfIdle();
        }

        private void startNextIfIdle() {
            if (!busy && !waiting.isEmpty()) {
                busy = true;
                waiting.remove().run();
            }
        }
    }
}
