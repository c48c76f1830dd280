package io.balsa.typed.internal.tree;

/**
 * Names a place in the order of an index: an entry, or the gap before or behind all entries of one index key.
 *
 * @param key the map's key; a gap ignores it
 * @param side 0 for an entry, -1 for the gap before, and 1 for the gap behind
 */
record IndexKey(Object indexKey, Object key, int side) implements Comparable<IndexKey> {
    static IndexKey of(Object indexKey, Object key) {
        return new IndexKey(indexKey, key, 0);
    }

    static IndexKey gap(Object indexKey, boolean isBehind) {
        return new IndexKey(indexKey, indexKey, isBehind ? 1 : -1);
    }

    @Override
    public int compareTo(IndexKey other) {
        final int sign = KeyOrder.compare(indexKey, other.indexKey);
        if (sign != 0) {
            return sign;
        }
        return side == 0 && other.side == 0 ? KeyOrder.compare(key, other.key) : side - other.side;
    }
}
