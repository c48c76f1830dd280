package io.balsa.raft.internal.call;

/**
 * Grows the parallel arrays of a ring buffer whose capacity is a power of two. The old content is repeated across the
 * new array, so each element is found under the new mask. A ring buffer keeps its arrays until it has all the new ones,
 * and so survives a failed allocation.
 */
final class RingBuffers {
    private RingBuffers() {
    }

    /** Returns {@code column} if it has at least {@code capacity} elements, and otherwise a grown copy. */
    static long[] widen(long[] column, int capacity) {
        return column.length >= capacity ? column : repeat(column, column.length, new long[capacity], capacity);
    }

    /** Returns {@code column} if it has at least {@code capacity} elements, and otherwise a grown copy. */
    static int[] widen(int[] column, int capacity) {
        return column.length >= capacity ? column : repeat(column, column.length, new int[capacity], capacity);
    }

    /** {@code A} is an array type, and {@code capacity} must be a multiple of {@code length}. */
    private static <A> A repeat(A column, int length, A wider, int capacity) {
        for (int at = 0; at < capacity; at += length) {
            System.arraycopy(column, 0, wider, at, length);
        }
        return wider;
    }
}
