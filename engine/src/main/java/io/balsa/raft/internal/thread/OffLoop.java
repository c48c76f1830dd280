package io.balsa.raft.internal.thread;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.balsa.raft.shared.ThreadGuard;

/**
 * Runs slow disk work on other threads than the loop: writing, reading and receiving snapshots. The tasks of one
 * {@link Lane} run in sequence, and their results are handed back to the loop.
 */
public final class OffLoop {
    private final Executor executor;
    /** The oldest finished job. The jobs link each other, so that one can finish in a full heap. */
    private volatile Lane.Job<?> finished;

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
        while (finished != null) {
            takeFinished().deliver();
            delivered++;
        }
        return delivered;
    }

    private synchronized Lane.Job<?> takeFinished() {
        final Lane.Job<?> oldest = finished;
        finished = oldest.next;
        return oldest;
    }

    /** The list holds at most one job of each lane. */
    private synchronized void addFinished(Lane.Job<?> job) {
        Lane.Job<?> last = finished;
        if (last == null) {
            finished = job;
            return;
        }
        while (last.next != null) {
            last = last.next;
        }
        last.next = job;
    }

    /** Runs tasks one at a time, in the order of their submission. Only the loop calls it. */
    public final class Lane {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean busy;

        /**
         * Queues {@code task}. The loop later calls {@code done} with its result, or {@code failed} with what it threw.
         */
        public <T> void run(Callable<T> task, Consumer<T> done, Consumer<Throwable> failed) {
            final Job<T> job = new Job<>(task, done, failed);
            waiting.add(ThreadGuard.ending(job::run, job::fail));
            startNextIfIdle();
        }

        private void startNextIfIdle() {
            if (!busy && !waiting.isEmpty()) {
                executor.execute(waiting.remove());
                busy = true; // only now, so that the lane survives an executor that throws
            }
        }

        private final class Job<T> {
            private final Callable<T> task;
            private final Consumer<T> done;
            private final Consumer<Throwable> failed;
            private T result;
            private Throwable failure;
            private Job<?> next;

            Job(Callable<T> task, Consumer<T> done, Consumer<Throwable> failed) {
                this.task = task;
                this.done = done;
                this.failed = failed;
            }

            void run() {
                try {
                    result = task.call();
                    addFinished(this);
                } catch (Exception e) {
                    fail(ThreadGuard.unmask(e));
                }
            }

            void fail(Throwable thrown) {
                failure = thrown;
                addFinished(this);
            }

            void deliver() {
                busy = false;
                if (failure == null) {
                    done.accept(result);
                } else {
                    failed.accept(failure);
                }
                startNextIfIdle();
            }
        }
    }
}
