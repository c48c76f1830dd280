package io.balsa.raft.shared;

import java.util.function.Consumer;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of a thread, or a task of a pool, and reports whatever it throws, also while the heap is full.
 *
 * <p>Balsa shares its heap with a program that may fill it at any time. A plain handler then fails too, and the thread
 * ends without a trace. The guard allocates nothing, and repeats the report until the heap has room for it. So a report
 * must be safe to repeat from any point, and the guard must be made before the thread needs it.
 */
@NullMarked
public final class ThreadGuard implements Runnable {
    private static final long FIRST_PAUSE_NS = 10_000_000;
    /** Each attempt in a full heap costs the whole process a full collection. */
    private static final long MAX_PAUSE_NS = 500_000_000;
    /** Bounds the walk along a chain of causes, which may be cyclic. */
    private static final int MAX_DEPTH = 16;
    /** How the JVM's messages begin. A literal would be allocated at its first use. */
    private static final String[] FULL_HEAP = {"Java heap space", "GC overhead limit"};
    /** How {@code addSuppressed} refuses its own exception. A literal would be allocated at its first use. */
    private static final String[] SELF_SUPPRESSION = {"Self-suppression not permitted"};

    static {
        // The JVM allocates when it first resolves a class, so the paths of a failure run once beforehand.
        final boolean unused = isFullHeap(unmask(new IllegalArgumentException(new OutOfMemoryError(""))));
        insist(ThreadGuard::pause, 0L);
    }

    private final Runnable work;
    private final Consumer<Throwable> report;
    private final boolean resumes;

    private ThreadGuard(Runnable work, Consumer<Throwable> report, boolean resumes) {
        this.work = work;
        this.report = report;
        this.resumes = resumes;
    }

    /** Guards work that ends at its first failure, since that may leave its state torn. */
    public static Runnable ending(Runnable work, Consumer<Throwable> report) {
        return new ThreadGuard(work, report, false);
    }

    /**
     * Guards work whose state is whole wherever an allocation fails. After a full heap the work begins again, and
     * nothing is reported. Any other failure ends it.
     */
    public static Runnable resuming(Runnable work, Consumer<Throwable> report) {
        return new ThreadGuard(work, report, true);
    }

    @Override
    public void run() {
        for (long pauseNs = FIRST_PAUSE_NS;; pauseNs = pause(pauseNs)) {
            try {
                work.run();
                return;
            } catch (Throwable e) {
                if (!resumes || !isFullHeap(e)) {
                    insist(report, unmask(e));
                    return;
                }
            }
        }
    }

    /**
     * Passes {@code value} to {@code step}, and repeats that for as long as it fails for a full heap. Any other failure
     * is thrown. The caller keeps {@code step} in a field, since a lambda allocates where it is evaluated.
     */
    public static <T extends @Nullable Object> void insist(Consumer<T> step, T value) {
        for (long pauseNs = FIRST_PAUSE_NS;; pauseNs = pause(pauseNs)) {
            try {
                step.accept(value);
                return;
            } catch (Throwable e) {
                if (!isFullHeap(e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Returns whether a full heap has caused {@code thrown}, so that the same step may succeed later. A lack of threads
     * or of direct memory does not count. Nor does a class that failed to load or link, which the JVM never retries.
     */
    public static boolean isFullHeap(Throwable thrown) {
        return fullHeapIn(thrown) != null;
    }

    /** Returns the error for which {@link #isFullHeap} holds, or null. */
    public static @Nullable OutOfMemoryError fullHeapIn(Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; depth < MAX_DEPTH && cause != null && !(cause instanceof LinkageError); depth++) {
            final String message = cause instanceof OutOfMemoryError ? cause.getMessage() : null;
            for (final String beginning : FULL_HEAP) {
                if (message != null && message.startsWith(beginning)) {
                    return (OutOfMemoryError) cause;
                }
            }
            cause = cause.getCause();
        }
        return null;
    }

    /**
     * Returns the {@link OutOfMemoryError} that a {@code try} with resources has hidden, or else {@code thrown}. In a
     * full heap the JVM throws one shared instance. Where both the block and a close throw it, the statement ends with
     * an {@link IllegalArgumentException}, since an exception cannot suppress itself.
     */
    public static Throwable unmask(Throwable thrown) {
        return thrown.getClass() == IllegalArgumentException.class
            && thrown.getCause() instanceof OutOfMemoryError error
            && SELF_SUPPRESSION[0].equals(thrown.getMessage()) ? error : thrown;
    }

    /** Pauses, and returns the length of the next pause. */
    private static long pause(long pauseNs) {
        try {
            Threads.pause(pauseNs);
        } catch (OutOfMemoryError e) {
            // A virtual thread allocates to park. The failed collection has taken the place of the pause.
        }
        return Math.min(2 * pauseNs, MAX_PAUSE_NS);
    }
}
