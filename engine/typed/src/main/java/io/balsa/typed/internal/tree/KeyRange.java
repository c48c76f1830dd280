package io.balsa.typed.internal.tree;

import org.jspecify.annotations.Nullable;

/** Bounds the keys of a {@link RangeMap}, in their natural order. A null bound leaves that side open. */
record KeyRange(@Nullable Object low, boolean isLowInclusive, @Nullable Object high, boolean isHighInclusive) {
    static final KeyRange ALL = new KeyRange(null, false, null, false);

    boolean isAll() {
        return low == null && high == null;
    }

    boolean contains(Object key) {
        return (low == null || isAbove(KeyOrder.compare(key, low), isLowInclusive))
            && (high == null || isAbove(KeyOrder.compare(high, key), isHighInclusive));
    }

    /** Returns the rank of the first entry within the range. */
    int from(PageTree tree) {
        return low == null ? 0 : tree.countBefore(low, !isLowInclusive);
    }

    /** Returns the rank behind the last entry within the range. It can lie before {@link #from} if there is none. */
    int to(PageTree tree) {
        return high == null ? tree.size() : tree.countBefore(high, isHighInclusive);
    }

    /** Returns this range with a new lower bound, or throws {@code IllegalArgumentException} if that widens it. */
    KeyRange above(Object key, boolean isInclusive) {
        requireBound(key, isInclusive);
        return new KeyRange(key, isInclusive, high, isHighInclusive);
    }

    /** Returns this range with a new upper bound, or throws {@code IllegalArgumentException} if that widens it. */
    KeyRange below(Object key, boolean isInclusive) {
        requireBound(key, isInclusive);
        return new KeyRange(low, isLowInclusive, key, isInclusive);
    }

    /** Returns the range between two new bounds, or throws {@code IllegalArgumentException} if it is wider. */
    KeyRange between(Object first, boolean isFirstInclusive, Object last, boolean isLastInclusive) {
        requireBound(first, isFirstInclusive);
        requireBound(last, isLastInclusive);
        if (KeyOrder.compare(first, last) > 0) {
            throw new IllegalArgumentException("the bounds of a view are given in the wrong order; swap them");
        }
        return new KeyRange(first, isFirstInclusive, last, isLastInclusive);
    }

    /** Throws {@code IllegalArgumentException} unless the range contains {@code key}. */
    void require(Object key) {
        if (!contains(key)) {
            throw new IllegalArgumentException("the key is out of the range of this view; use the whole map");
        }
    }

    /** A bound that excludes its key may equal one that this range excludes. */
    private void requireBound(Object key, boolean isInclusive) {
        (isInclusive ? this : new KeyRange(low, true, high, true)).require(key);
    }

    private static boolean isAbove(int sign, boolean admitsEqual) {
        return sign > 0 || (sign == 0 && admitsEqual);
    }
}
