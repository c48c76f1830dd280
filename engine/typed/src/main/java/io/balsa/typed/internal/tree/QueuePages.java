package io.balsa.typed.internal.tree;

import java.util.Iterator;

import com.fasterxml.jackson.databind.JavaType;
import io.balsa.raft.Events.Cursor;
import io.balsa.typed.internal.codec.Cbor;

/** Does what a queue of events needs of a {@link PageTree}, without decoding an event. */
public final class QueuePages {
    /** Up to here, a savepoint's copies of the entries cost less than the copies of pages that follow a freeze. */
    private static final int MAX_UNDONE_SINGLY = 8;

    private QueuePages() {
    }

    /** Adds an entry whose key is greater than all others, and returns the digest of its key and value. */
    public static long append(PageTree tree, Long key, Object value) {
        tree.put(tree.end(), key, value, null);
        final Position end = tree.end();
        return Leaf.digest(end.leaf(), end.slot() - 1);
    }

    /** Returns the last entry of a queue's running digests. */
    public static Cursor lastCursor(PageTree digests) {
        final Position end = digests.end();
        final int slot = end.slot() - 1;
        return slot < 0 ? Cursor.START
            : new Cursor((Long) digests.codec.key(end.leaf(), slot), (Long) digests.codec.value(end.leaf(), slot));
    }

    /** Removes the first {@code count} entries of a tree without an index. */
    public static void removeFirst(PageTree tree, int count) {
        if (tree.undoSteps() == null) {
            tree.cutFirst(count);
        } else if (count > MAX_UNDONE_SINGLY) {
            tree.replaceBy(tree.freeze()); // the savepoint keeps the present pages
            tree.cutFirst(count);
        } else {
            for (int left = count; left > 0; left--) {
                tree.remove(tree.at(0), null);
            }
        }
    }

    /** Returns the declared type of the values. */
    public static JavaType typeOfValues(PageTree tree) {
        return tree.codec.values().type();
    }

    /** Returns the values from the rank {@code from} on, each in the exact form of a {@code RecordCodec}. */
    public static Iterator<byte[]> exactValues(PageTree tree, int from) {
        return new RangeIterator<>(tree, from, tree.size(), false, (leaf, slot) -> {
            final int start = Leaf.valueStart(leaf, slot);
            final byte[] value = new byte[1 + Leaf.valueEnd(leaf, slot) - start];
            value[0] = (byte) Cbor.MAGIC;
            System.arraycopy(leaf, start, value, 1, value.length - 1);
            return value;
        });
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
