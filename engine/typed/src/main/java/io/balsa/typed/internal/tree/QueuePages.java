package io.balsa.typed.internal.tree;

import java.util.Iterator;

import com.fasterxml.jackson.databind.JavaType;
import io.balsa.typed.internal.codec.Cbor;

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
