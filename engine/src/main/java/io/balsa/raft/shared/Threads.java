package io.balsa.raft.shared;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.balsa.raft.spi.RaftException;

/** Starts and awaits the threads that the engine and its adapters own. */
public final class Threads {
    private static final long START_TIMEOUT_NS = Duration.ofSeconds(10).toNanos();

    private Threads() {
    }

    /**
     * Starts a task on a thread of the program's factory, and returns the thread once it runs the task. The thread gets
     * {@code name}, and has ten seconds to reach the task.
     *
     * @throws RaftException when the factory or its thread fails; the task then never runs
     */
    public static Thread start(ThreadFactory factory, String name, Runnable task) {
        return uninterrupted(() -> new FactoryThread(name, task).start(factory, START_TIMEOUT_NS));
    }

    /**
     * Waits uninterruptibly for {@code thread} to end, and then restores the interrupt flag: half-closed files are
     * worse than a late interrupt. Returns at once for a thread that was never started.
     */
    public static void join(Thread thread) {
        join(thread, Long.MAX_VALUE);
    }

    /**
     * Waits as {@link #join(Thread)} does, for at most {@code timeoutNs}.
     *
     * @return whether the thread has ended, or was never started
     */
    public static boolean join(Thread thread, long timeoutNs) {
        final long startedNs = System.nanoTime();
        boolean interrupted = false;
        boolean ended = !thread.isAlive();
        long leftNs = timeoutNs;
        while (!ended && leftNs > 0) {
            try {
                thread.join(leftNs / 1_000_000, (int) (leftNs % 1_000_000)); // a Duration would need heap
                ended = !thread.isAlive();
            } catch (InterruptedException e) {
                interrupted = true;
            }
            leftNs = timeoutNs - (System.nanoTime() - startedNs);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return ended;
    }

    /**
     * Sleeps between two polls of a wait that an interrupt does not end, and keeps the interrupt flag. A plain park
     * returns at once while that flag is set, so the wait would spin.
     */
    public static void pause(long nanos) {
        final boolean interrupted = Thread.interrupted();
        if (interrupted) {
            LockSupport.parkNanos(1); // takes the permit that came with the interrupt
        }
        LockSupport.parkNanos(nanos);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Runs {@code task} with the calling thread's interrupt flag cleared, and restores the flag afterwards. With the
     * flag set, the task's first use of a file channel would close that channel. An interrupt that arrives while the
     * task runs still reaches it.
     */
    public static <T> T uninterrupted(Supplier<T> task) {
        final boolean interrupted = Thread.interrupted();
        try {
            return task.get();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Runs a task without a result, as {@link #uninterrupted(Supplier)} does. */
    public static void uninterrupted(Runnable task) {
        // A lambda that is first used in a full heap can fail for good, and this runs after a failed force.
        uninterrupted(new Supplier<Runnable>() {
            @Override
            public Runnable get() {
                task.run();
                return task;
            }
        });
    }
}
