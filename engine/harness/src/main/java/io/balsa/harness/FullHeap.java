package io.balsa.harness;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/**
 * Fills the heap of a test's child JVM to its last bytes, as a bad request of a service does. Between {@link #fill} and
 * {@link #free}, the test may run only code that it has run before, since the JVM allocates to link a call.
 */
public final class FullHeap {
    private static final int LARGEST_PIECE = 1 << 16;

    private static Object[] held;

    private FullHeap() {
    }

    /** Returns once the smallest allocation has failed. A further call takes what has become free since. */
    public static synchronized void fill() {
        int length = LARGEST_PIECE;
        while (length > 0) {
            try {
                final Object[] piece = new Object[length];
                piece[0] = held;
                held = piece;
            } catch (OutOfMemoryError e) {
                length /= 16;
            }
        }
    }

    public static synchronized void free() {
        held = null;
    }

    /** Returns what a {@code try} with resources throws when its block and its close both find the heap full. */
    @SuppressWarnings("try") // the resource is only to be closed
    public static IllegalArgumentException hiddenByClose() {
        final OutOfMemoryError shared = new OutOfMemoryError("Java heap space");
        try (Closeable resource = () -> {
            throw shared;
        }) {
            throw shared;
        } catch (IllegalArgumentException e) {
            return e;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Makes one thread run out of heap at a chosen place, so that the allocations of its handlers fail too. */
    public static final class Trap {
        private static final long POLL_NS = 1_000_000;

        private final OutOfMemoryError error = new OutOfMemoryError("Java heap space");
        private volatile boolean isAwaited;
        private volatile Thread victim;

        /** Waits until the test is in {@link #awaitHandling}, fills the heap, and throws. */
        public void spring() {
            while (!isAwaited) {
                LockSupport.parkNanos(POLL_NS);
            }
            fill();
            victim = Thread.currentThread();
            throw error;
        }

        /** Waits until the thread that has sprung the trap waits or has ended. The heap stays full. */
        public void awaitHandling() {
            Thread watched = Thread.currentThread(); // the first round links the calls
            while (watched.getState() == Thread.State.RUNNABLE) {
                LockSupport.parkNanos(POLL_NS);
                isAwaited = true;
                watched = victim == null ? watched : victim;
            }
        }
    }
}
