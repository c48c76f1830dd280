package io.balsa.typed.internal.tree;

/** Names the bytes of one entry in the layout of a {@link Leaf}, from {@code from} to just before {@code to}. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Slice(byte[] bytes, int from, int to) {
    int length() {
        return to - from;
    }
}
