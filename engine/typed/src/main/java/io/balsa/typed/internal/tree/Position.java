package io.balsa.typed.internal.tree;

/**
 * Names the place of an entry in a {@link PageTree}, or the place where a missing key belongs.
 *
 * @param path the index of the child at each branch above the leaf, with the root's in the lowest bits
 * @param writes the tree's count of writes; the next write makes the position invalid
 * @param isAppend says that this is the end of a queue, whose leaves are filled once and then never grow
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Position(byte[] leaf, int slot, boolean isFound, long path, int writes, boolean isAppend) {
    /** Returns the index at the top branch of {@code path}. */
    static int index(long path) {
        return (int) path & (Branch.MAX_CHILDREN - 1);
    }

    /** Returns {@code path} without its top branch. */
    static long below(long path) {
        return path >>> Branch.INDEX_BITS;
    }
}
