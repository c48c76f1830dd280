package io.balsa.kv.command;

import io.balsa.kv.data.Sequence;

/** Names the positions from one up to another, which is left out. */
record Span(int from, int to) {
    static final Span EMPTY = new Span(0, 0);

    static Span between(long from, long to) {
        return from < to ? new Span((int) from, (int) to) : EMPTY;
    }

    /** Reads the indexes of Redis: both are included, and negative ones count from the end. */
    static Span ofIndexes(long start, long stop, int size) {
        return between(start < 0 ? Math.max(start + size, 0) : start,
            Math.min(stop < 0 ? stop + size : stop, size - 1L) + 1);
    }

    /** Returns up to so many positions at one end of a sequence. */
    static Span atEnd(boolean last, long count, int size) {
        return new Span(0, size).limited(0, count, last);
    }

    int length() {
        return to - from;
    }

    /** Applies a LIMIT from one end. A negative count takes all, and a negative offset nothing. */
    Span limited(long offset, long count, boolean backwards) {
        if (offset < 0 || offset >= length()) {
            return EMPTY;
        }
        final long taken = count < 0 ? length() - offset : Math.min(count, length() - offset);
        final long first = backwards ? to - offset - taken : from + offset;
        return between(first, first + taken);
    }

    <E> Sequence<E> cut(Sequence<E> sequence) {
        return sequence.slice(from, to);
    }
}
