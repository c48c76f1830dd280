package io.balsa.kv.data;

import java.util.List;

/**
 * Holds a string of bytes. The array is shared, and never changed. A long string keeps its digest, so a command that
 * stores it again must pass on this object, and not its bytes.
 */
public sealed class StringValue implements Value {
    /** From this length on, keeping the digest adds less than a hundredth to the memory of a string. */
    public static final int LONG_BYTES = 4 << 10;

    private final byte[] bytes;

    private StringValue(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Wraps {@code bytes}, and hashes them if they are long. */
    public static StringValue of(byte[] bytes) {
        return bytes.length < LONG_BYTES ? new StringValue(bytes) : new Hashed(bytes);
    }

    public byte[] bytes() {
        return bytes;
    }

    public boolean keepsDigest() {
        return this instanceof Hashed;
    }

    @Override
    public ValueType type() {
        return ValueType.STRING;
    }

    @Override
    public long digest() {
        return Digest.of(bytes);
    }

    /** Counts the array alone: the store keeps most strings without this wrapper. */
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

    /** Keeps the digest of a long string. It is a class of its own, since the field would enlarge short strings. */
    private static final class Hashed extends StringValue {
        private final long digest;

        Hashed(byte[] bytes) {
            super(bytes);
            digest = Digest.of(bytes);
        }

        @Override
        public long digest() {
            return digest;
        }
    }
}
