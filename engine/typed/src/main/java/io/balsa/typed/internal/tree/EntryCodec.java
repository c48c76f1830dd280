package io.balsa.typed.internal.tree;

import java.util.Objects;

import io.balsa.typed.internal.codec.CborOutput;
import io.balsa.typed.internal.codec.DigestWalk;
import io.balsa.typed.internal.codec.ValueDigest;
import org.jspecify.annotations.Nullable;

/**
 * Encodes, digests and decodes the entries of a {@link PageTree}. It keeps no buffer, so any thread may use it.
 *
 * @param valueOrder is null unless the tree is that of an {@link Index}, whose values order the entries of one key
 */
public record EntryCodec(EntryType keys, EntryType values, KeyOrder order, @Nullable KeyOrder valueOrder) {
    /** Covers a value that is a little longer than the one it replaces, without growing the buffer. */
    private static final int SPARE_BYTES = 24;
    /** Bounds the first buffer of an entry, which is wasted if the entry is small. */
    private static final int MAX_LIKELY_LENGTH = 16 * Leaf.MAX_SIZE;

    /**
     * Holds a new entry.
     *
     * @param depth how deep it nests, with the level of its map
     * @param value its value as the map hands it out
     */
    record Encoded(Slice slice, long digest, int depth, Object value) {}

    public EntryCodec(EntryType keys, EntryType values) {
        this(keys, values, KeyOrder.of(keys.raw()), null);
    }

    static EntryCodec ofIndex(EntryType indexKeys, EntryType keys) {
        return new EntryCodec(indexKeys, keys, KeyOrder.of(indexKeys.raw()), KeyOrder.of(keys.raw()));
    }

    boolean isOfIndex() {
        return valueOrder != null;
    }

    /**
     * Returns the slot of {@code key}. If it is missing, returns the bitwise complement of the slot it would get.
     *
     * @param guess the slot to try first; any number is safe
     */
    int search(byte[] leaf, Object key, int guess) {
        int low = 0;
        int high = Leaf.count(leaf) - 1;
        int middle = guess >= 0 && guess <= high ? guess : high >>> 1;
        for (; low <= high; middle = (low + high) >>> 1) {
            final int sign = valueOrder == null ? order.compareAt(key, leaf, Leaf.start(leaf, middle), keys.shape())
                : compare((IndexKey) key, leaf, middle, valueOrder);
            if (sign == 0) {
                return middle;
            }
            if (sign > 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    private int compare(IndexKey place, byte[] leaf, int slot, KeyOrder ofValues) {
        final int sign = order.compareAt(place.indexKey(), leaf, Leaf.start(leaf, slot), keys.shape());
        if (sign != 0) {
            return sign;
        }
        return place.side() != 0 ? place.side()
            : ofValues.compareAt(place.key(), leaf, Leaf.valueStart(leaf, slot), values.shape());
    }

    /** Returns {@code key}, or throws {@code NullPointerException} or {@code ClassCastException} as a TreeMap does. */
    Object requireKey(@Nullable Object key) {
        return keys.raw().cast(Objects.requireNonNull(key, "a StateMap or FrozenMap has no null key"));
    }

    /** Returns what the tree sorts an entry by: its key, or in an index its {@link IndexKey}. */
    Object key(byte[] leaf, int slot) {
        final Object key = keys.read(leaf, Leaf.start(leaf, slot));
        return valueOrder == null ? key : IndexKey.of(key, value(leaf, slot));
    }

    Object value(byte[] leaf, int slot) {
        return values.read(leaf, Leaf.valueStart(leaf, slot));
    }

    /**
     * Encodes an entry.
     *
     * @param keyBytes is null unless the map holds {@code key}, which then needs neither encoding nor checking again
     * @param likelyLength sizes the buffer
     * @throws IllegalArgumentException if the entry would not come back equal
     */
    Encoded encode(Object key, @Nullable Slice keyBytes, Object value, int likelyLength) {
        final CborOutput out = newOutput(likelyLength);
        try {
            Object storedKey = key;
            if (keyBytes == null) {
                storedKey = keys.write(key, out);
            } else {
                out.putAll(keyBytes.bytes(), keyBytes.from(), keyBytes.to());
            }
            final int keyLength = out.length();
            final Object stored = values.write(value, out);
            final long digest = ValueDigest.pair(keys.shape().digestPresent(storedKey, DigestWalk.NONE),
                values.shape().digestPresent(stored, DigestWalk.NONE));
            return new Encoded(Leaf.finishEntry(out, keyLength, digest), digest, out.deepest(), stored);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("an entry cannot be stored in " + name() + ": " + e.getMessage(), e);
        }
    }

    /** Encodes an entry of an index, or throws {@code IllegalArgumentException} if it would not come back equal. */
    Slice encodeWithoutDigest(Object key, Object value, int likelyLength) {
        final CborOutput out = newOutput(likelyLength);
        keys.shape().writePresent(key, out);
        final int keyLength = out.length();
        values.shape().writePresent(value, out);
        return Leaf.finishEntry(out, keyLength, 0);
    }

    private static CborOutput newOutput(int likelyLength) {
        return new CborOutput(Math.min(likelyLength, MAX_LIKELY_LENGTH) + SPARE_BYTES, 1);
    }

    /**
     * Describes the map for messages, as in "a map of String to Long". No message quotes a key: it may be secret, and
     * a member that stops logs the message and serves it as its status.
     */
    public String name() {
        return "a map of " + keys.raw().getSimpleName() + " to " + values.raw().getSimpleName();
    }
}
