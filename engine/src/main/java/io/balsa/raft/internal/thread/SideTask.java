package io.balsa.raft.internal.thread;

import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/** Runs a task once on a pooled {@link NodeThread}. An interrupt reaches that task, and never the thread's next one. */
public final class SideTask implements Runnable {
    private final Runnable task;
    /**
     * The thread that is running the task. It is null before and after the run, and if that thread belongs to no node.
     */
    private @Nullable NodeThread runner;
    private boolean hasBegun;
    private boolean hasEnded;

    public SideTask(Runnable task) {
        this.task = task;
    }

    /** Runs the task on the calling thread, or returns at once if another call has begun it. */
    @Override
    public void run() {
        synchronized (this) {
            if (hasBegun) {
                return;
            }
            hasBegun = true;
            runner = NodeThread.current();
        }
        try {
            task.run();
        } finally {
            synchronized (this) {
                runner = null;
                hasEnded = true;
                notifyAll();
            }
        }
    }

    /**
     * Waits up to {@code timeoutNs} for the task, and then interrupts it. Runs it here if it has not begun by then. The
     * interrupt takes effect only in {@linkplain NodeThread user code}, and the task may still be running when this
     * method returns.
     */
    public void finish(long timeoutNs) {
        awaitOrInterrupt(System.nanoTime() + timeoutNs);
        run();
    }

    private synchronized void awaitOrInterrupt(long deadlineNs) {
        boolean wasInterrupted = false;
        while (!hasEnded && System.nanoTime() - deadlineNs < 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (runner != null) {
            runner.interrupt();
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
