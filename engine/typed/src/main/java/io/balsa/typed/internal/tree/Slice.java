package io.balsa.typed.internal.tree;

/** Names the bytes of one entry of a {@link Leaf}, or of its key, from {@code from} to just before {@code to}. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Slice(byte[] bytes, int from, int to) {
    static Slice of(byte[] entry) {
        return new Slice(entry, 0, entry.length);
    }

    int length() {
        return to - from;
    }
}
