package io.balsa.raft.shared;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Starts a task on a thread of the program's {@code ThreadFactory}, and checks that the thread begins the task. A
 * factory may wrap the task, for example to pin the thread to a CPU, and that wrapper may fail on the new thread.
 * Without the check, the member would then wait for a thread that is gone.
 */
@NullMarked
final class FactoryThread {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final String name;
    private final Runnable task;
    /**
     * Is set by the new thread as it begins the task, or by {@code start} as it gives up. Only one of them succeeds.
     */
    private final AtomicBoolean taken = new AtomicBoolean();
    private volatile @Nullable Thread made;
    private volatile @Nullable Throwable thrown;

    FactoryThread(String name, Runnable task) {
        this.name = name;
        this.task = task;
    }

    /**
     * Starts a thread of {@code factory} under {@code name}, waits until it begins the task, and returns it. An
     * exception that ends the thread during the wait becomes the cause of the refusal.
     *
     * @throws RaftException if {@code make} fails, or the thread ends or {@code timeoutNs} passes before the task
     *     begins; the task then never runs
     */
    Thread start(ThreadFactory factory, long timeoutNs) {
        final Thread thread = make(factory);
        final Thread.UncaughtExceptionHandler programs = thread.getUncaughtExceptionHandler();
        thread.setUncaughtExceptionHandler((ended, e) -> {
            thrown = e;
            if (taken.get()) {
                programs.uncaughtException(ended, e);
            }
        });
        thread.setName(name);
        made = thread;
        thread.start();
        final long startedNs = System.nanoTime();
        boolean interrupted = false;
        while (!taken.get() && thread.isAlive() && System.nanoTime() - startedNs < timeoutNs) {
            interrupted |= Thread.interrupted(); // with the flag set, each park would end at once
            LockSupport.parkNanos(this, POLL_INTERVAL_NS);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!taken.compareAndSet(false, true)) {
            return thread;
        }
        final Throwable cause = thrown;
        throw refusal("made a thread that " + (cause != null ? "threw " + firstLine(cause) + " before its task"
            : thread.isAlive() ? "has not begun its task in " + TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms"
                : "ended without running its task"),
            cause);
    }

    private Thread make(ThreadFactory factory) {
        final Thread thread;
        try {
            thread = factory.newThread(this::run);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Exception | Error e) {
            throw refusal("threw " + firstLine(e), e);
        }
        if (thread == null) {
            throw refusal("returned null", null);
        }
        if (thread.isVirtual()) {
            throw refusal("returned a virtual thread, which would keep a carrier from the callers", null);
        }
        if (thread.getState() != Thread.State.NEW) {
            throw refusal("returned a thread that was started before", null);
        }
        return thread;
    }

    /** Does nothing on another thread than {@code made}, or after {@code start} has given up. */
    private void run() {
        if (Thread.currentThread() == made && taken.compareAndSet(false, true)) {
            Thread.interrupted(); // a flag that the wrapper left set would close the first file that is used
            task.run();
        }
    }

    /** Returns the exception for a thread that cannot start. {@code what} continues the words "its ThreadFactory". */
    private RaftException refusal(String what, @Nullable Throwable cause) {
        final String message = "thread " + name + " cannot start: its ThreadFactory " + what
            + "; let the factory return a new platform thread that runs the task, or leave it out";
        return cause == null ? new RaftException(message) : new RaftException(message, cause);
    }

    static String firstLine(Throwable thrown) {
        return thrown.toString().lines().findFirst().orElse("");
    }
}
