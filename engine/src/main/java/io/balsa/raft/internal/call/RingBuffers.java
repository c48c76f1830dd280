package io.balsa.raft.internal.call;

/**
 * Widens the arrays of a queue whose rows are found by the low bits of a counter. The old content is repeated, so each
 * row is found under the new mask. A queue keeps its arrays until it has all the new ones, and so survives a failure.
 */
final class RingBuffers {
    private RingBuffers() {
    }

    static long[] widen(long[] column, int capacity) {
        return column.length >= capacity ? column : repeat(column, column.length, new long[capacity], capacity);
    }

    static int[] widen(int[] column, int capacity) {
        return column.length >= capacity ? column : repeat(column, column.length, new int[capacity], capacity);
    }

    private static <A> A repeat(A column, int length, A wider, int capacity) {
        for (int at = 0; at < capacity; at += length) {
            System.arraycopy(column, 0, wider, at, length);
        }
        return wider;
    }
}
