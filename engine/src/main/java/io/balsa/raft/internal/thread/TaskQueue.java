package io.balsa.raft.internal.thread;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

import org.jspecify.annotations.Nullable;

/** Queues tasks in runs, and hands them out one at a time. Any thread may call it, and it uses no lock. */
final class TaskQueue {
    /** The thread that takes the last task of a run removes that run. Other threads pass over it meanwhile. */
    private final Queue<Run> runs = new ConcurrentLinkedQueue<>();

    static {
        // The first use loads and links code. In a full heap that would lose a task, or break the class for good.
        final TaskQueue first = new TaskQueue();
        first.offer(() -> {});
        first.poll();
    }

    private static final class Run {
        static final AtomicIntegerFieldUpdater<Run> TAKEN = AtomicIntegerFieldUpdater.newUpdater(Run.class, "taken");

        final Runnable[] tasks;
        final int count;
        volatile int taken;

        Run(Runnable[] tasks, int count) {
            this.tasks = tasks;
            this.count = count;
        }

        boolean isSpent() {
            return taken >= count;
        }
    }

    /** Queues one task. Returns false if memory is lacking. */
    boolean offer(Runnable task) {
        try {
            return offerAll(new Runnable[] {task}, 1);
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    /** Acts as {@link RunExecutor#offerAll} describes. */
    boolean offerAll(Runnable[] tasks, int count) {
        assert count > 0 : "only its last task removes a run";
        try {
            return runs.add(new Run(tasks, count));
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    /** Removes the oldest task; null if there is none. */
    @Nullable
    Runnable poll() {
        for (Run run = firstWithTasks(); run != null; run = firstWithTasks()) {
            final int place = Run.TAKEN.getAndIncrement(run);
            if (place == run.count - 1) {
                runs.remove(run);
            }
            if (place < run.count) {
                final Runnable task = run.tasks[place];
                run.tasks[place] = null; // it may hold a large reply
                return task;
            }
        }
        return null;
    }

    boolean isEmpty() {
        return firstWithTasks() == null;
    }

    private @Nullable Run firstWithTasks() {
        Run first = runs.peek();
        while (first != null && first.isSpent()) {
            try {
                return laterWithTasks();
            } catch (OutOfMemoryError noIterator) {
                runs.remove(first);
                first = runs.peek();
            }
        }
        return first;
    }

    private @Nullable Run laterWithTasks() {
        for (final Run later : runs) {
            if (!later.isSpent()) {
                return later;
            }
        }
        return null;
    }
}
