package io.balsa.harness;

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
}
