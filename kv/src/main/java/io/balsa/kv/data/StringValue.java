package io.balsa.kv.data;

import java.util.List;

/** Holds a string of bytes. The array is shared, and never changed. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StringValue(byte[] bytes) implements Value {
    @Override
    public ValueType type() {
        return ValueType.STRING;
    }

    @Override
    public long digest() {
        return Digest.of(bytes);
    }

    /** Counts the array alone: the store keeps a string without this wrapper. */
    @Override
    public long heapBytes() {
        return HeapCost.HERE.array(bytes.length);
    }

    @Override
    public int partCount() {
        return 1;
    }

    /** Returns the whole string as the only part, even if it is empty. */
    @Override
    public Iterable<byte[]> parts() {
        return List.of(bytes);
    }
}
