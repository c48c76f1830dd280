package io.balsa.typed.internal.tree;

/** Does what a queue of events needs of a {@link PageTree}, without decoding an entry. */
public final class QueuePages {
    private QueuePages() {
    }

    /** Returns the digest of the last entry's key and value. That entry must exist. */
    public static long lastDigest(PageTree tree) {
        final Position last = tree.at(tree.size() - 1);
        return Leaf.digest(last.leaf(), last.slot());
    }

    /** Removes the first {@code count} entries. */
    public static void removeFirst(PageTree tree, int count) {
        for (int left = count; left > 0; left--) {
            tree.remove(tree.at(0), null);
        }
    }

    /** Counts the entries from the rank {@code from} on that fit into {@code maxBytes}. The first one always counts. */
    public static int countWithin(PageTree tree, int from, int maxBytes) {
        final RangeIterator<Integer> lengths = new RangeIterator<>(tree, from, tree.size(), false,
            (leaf, slot) -> Leaf.end(leaf, slot) - Leaf.start(leaf, slot));
        long bytes = lengths.next();
        int count = 1;
        while (lengths.hasNext()) {
            bytes += lengths.next();
            if (bytes > maxBytes) {
                break;
            }
            count++;
        }
        return count;
    }
}
