package io.balsa.typed.internal.tree;

import java.util.Objects;

import io.balsa.typed.internal.codec.CborOutput;
import io.balsa.typed.internal.codec.DigestWalk;
import io.balsa.typed.internal.codec.ValueDigest;
import org.jspecify.annotations.Nullable;

/** Encodes, digests and decodes the entries of a {@link PageTree}. It keeps no buffer, so any thread may use it. */
public record EntryCodec(EntryType keys, EntryType values, KeyOrder order) {
    private static final int MAX_QUOTED_CHARS = 80;
    /** Covers a value that is a little longer than the one it replaces, without growing the buffer. */
    private static final int SPARE_BYTES = 24;

    /**
     * Holds a new entry.
     *
     * @param depth how deep it nests, with the level of its map
     * @param value its value as the map hands it out
     */
    record Encoded(Slice slice, long digest, int depth, Object value) {}

    public EntryCodec(EntryType keys, EntryType values) {
        this(keys, values, KeyOrder.of(keys.raw()));
    }

    /** Returns {@code key}, or throws {@code NullPointerException} or {@code ClassCastException} as a TreeMap does. */
    Object requireKey(@Nullable Object key) {
        return keys.raw().cast(Objects.requireNonNull(key, "a StateMap or FrozenMap has no null key"));
    }

    Object key(byte[] leaf, int slot) {
        return keys.read(leaf, Leaf.start(leaf, slot));
    }

    Object value(byte[] leaf, int slot) {
        return values.read(leaf, Leaf.valueStart(leaf, slot));
    }

    /**
     * Encodes an entry.
     *
     * @param likelyLength sizes the buffer
     * @throws IllegalArgumentException that names the key, if the entry would not come back equal
     */
    Encoded encode(Object key, Object value, int likelyLength) {
        final CborOutput out = new CborOutput(Math.min(likelyLength, Leaf.MAX_SIZE) + SPARE_BYTES, 1);
        try {
            final Object storedKey = keys.write(key, out);
            final int keyLength = out.length();
            final Object stored = values.write(value, out);
            final long digest = ValueDigest.pair(keys.shape().digestPresent(storedKey, DigestWalk.NONE),
                values.shape().digestPresent(stored, DigestWalk.NONE));
            return new Encoded(Leaf.finishEntry(out, keyLength, digest), digest, out.deepest(), stored);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                "the entry of " + quote(key) + " cannot be stored in " + name() + ": " + e.getMessage(), e);
        }
    }

    /** Describes the map for messages, as in "a map of String to Long". */
    public String name() {
        return "a map of " + keys.raw().getSimpleName() + " to " + values.raw().getSimpleName();
    }

    /** Returns a key for messages: in one line, and cut if it is long. */
    static String quote(Object key) {
        final String text = key.toString();
        return (text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text)
            .replaceAll("\\R|\\p{Cntrl}", " ");
    }
}
