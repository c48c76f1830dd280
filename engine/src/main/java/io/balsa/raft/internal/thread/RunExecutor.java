package io.balsa.raft.internal.thread;

import java.util.concurrent.Executor;

/** Takes a run of tasks in one step. Each is still a task of its own, so one that blocks holds up no other. */
public interface RunExecutor extends Executor {
    /**
     * Queues the first {@code count} tasks, at least one, and takes over the array. Returns false, and queues none, if
     * memory is lacking.
     */
    boolean offerAll(Runnable[] run, int count);
}
