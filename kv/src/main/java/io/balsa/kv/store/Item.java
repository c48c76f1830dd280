package io.balsa.kv.store;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.Digest;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.Value;

/** Holds what the store keeps for one key: its value, its revision and its expiry. */
public sealed interface Item {
    /** The revision of all that was written before the store knew the time, which begins with level 2. */
    long FIRST_REVISION = 1;

    Value value();

    /**
     * Returns the index of the log entry that changed the key last, or {@code FIRST_REVISION} if the store had no time
     * then.
     */
    long revision();

    /** Returns the expiry as {@code Moment} encodes it, which may be negative, or {@code Keyspace.NEVER}. */
    long expiresAt();

    /** Creates a {@code Plain} item for a short string that never expires, and otherwise a {@code Full} one. */
    static Item of(Value value, long revision, long expiresAt) {
        return value instanceof StringValue string && expiresAt == Keyspace.NEVER && !string.keepsDigest()
            ? new Plain(string.bytes(), revision) : new Full(value, revision, expiresAt);
    }

    /** Returns the digest of this item under {@code key}. For a string of level 1 it equals that of older programs. */
    default long digest(byte[] key) {
        final long pair = Digest.of(Digest.of(key), value().digest());
        return isLastingString() && revision() == FIRST_REVISION ? pair
            : Digest.of(Digest.of(pair, value().type().id()), Digest.of(revision(), expiresAt()));
    }

    /**
     * Estimates the heap bytes of this item with its value, of {@code key}, and of their node in the map. If the item
     * expires, the node, the key and {@code Plain.BYTES} count a second time, for its entry in the set of expiries. A
     * long string counts like a short one, without the few bytes that keep its digest.
     */
    default long heapBytes(byte[] key) {
        final long place = HeapCost.HERE.nodeBytes() + HeapCost.HERE.array(key.length) + Plain.BYTES;
        return value().heapBytes() + (isLastingString() ? 0 : Full.moreBytes(value()))
            + (expiresAt() == Keyspace.NEVER ? place : 2 * place);
    }

    /** Tells whether this is a string that never expires. Its class must affect neither digest nor counted memory. */
    private boolean isLastingString() {
        return this instanceof Plain || (expiresAt() == Keyspace.NEVER && value() instanceof StringValue);
    }

    /** Holds a short string that never expires in the least memory, since most keys are such. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Plain(byte[] bytes, long revision) implements Item {
        static final long BYTES = HeapCost.HERE.object(1, Long.BYTES);

        @Override
        public Value value() {
            return StringValue.of(bytes);
        }

        @Override
        public long expiresAt() {
            return Keyspace.NEVER;
        }
    }

    /** Holds a string that expires or is long, or a value of any other type. */
    record Full(Value value, long revision, long expiresAt) implements Item {
        /** Returns the heap bytes beyond a plain item's, including the wrapper that a string does not count itself. */
        private static long moreBytes(Value value) {
            return HeapCost.HERE.object(1, 2 * Long.BYTES) - Plain.BYTES
                + (value instanceof StringValue ? HeapCost.HERE.object(1, 0) : 0);
        }
    }
}
