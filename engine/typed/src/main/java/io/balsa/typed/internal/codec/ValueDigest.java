package io.balsa.typed.internal.codec;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.UUID;

import io.balsa.raft.spi.StateHash;

/**
 * Holds the rules by which a {@link Shape} digests its values. Members of different releases compare the results, and
 * snapshots store them, so neither a rule nor a constant may ever change.
 *
 * <p>Parts without an order are summed: the elements of a set, the entries of a map and the components of a record.
 * The others are chained.
 */
public final class ValueDigest {
    static final long NULL = StateHash.of(0, 1);
    /** Begins the chain of a list, a deque, an array or an optional. */
    static final long EMPTY_SEQUENCE = StateHash.of(0, 2);

    private static final long NUMBER = 3;
    private static final long TEXT = 4;
    private static final long SUM = 5;
    private static final int CHARS_IN_A_LONG = Long.SIZE / Character.SIZE;

    private ValueDigest() {
    }

    /** Returns the digest of two digests in this order: a chain and its next link, or a name or key and its value. */
    public static long pair(long first, long second) {
        return StateHash.of(first, second);
    }

    /** Returns the digest of a set, a map or a record whose parts' digests add up to {@code sum}. */
    public static long unordered(long sum) {
        return StateHash.of(SUM, sum);
    }

    static long text(String text) {
        long digest = StateHash.of(TEXT, text.length());
        int at = 0;
        for (; at + CHARS_IN_A_LONG <= text.length(); at += CHARS_IN_A_LONG) {
            digest = StateHash.of(digest, (long) text.charAt(at) << 48 | (long) text.charAt(at + 1) << 32
                | (long) text.charAt(at + 2) << 16 | text.charAt(at + 3));
        }
        long rest = 0;
        for (; at < text.length(); at++) {
            rest = rest << Character.SIZE | text.charAt(at);
        }
        return StateHash.of(digest, rest);
    }

    /** Returns the digest of a value without parts. The rarer types are digested by the bytes that they store. */
    static long scalar(Object value, Scalar<?> shape) {
        if (value instanceof String text) {
            return text(text);
        }
        if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return number(((Number) value).longValue());
        }
        if (value instanceof Boolean truth) {
            return number(truth ? 1 : 0);
        }
        if (value instanceof Double real) {
            return real(real);
        }
        if (value instanceof byte[] bytes) {
            return StateHash.of(bytes);
        }
        if (value instanceof UUID id) {
            return pair(number(id.getMostSignificantBits()), number(id.getLeastSignificantBits()));
        }
        if (value instanceof Instant time) {
            return pair(number(time.getEpochSecond()), number(time.getNano()));
        }
        if (value instanceof ZonedDateTime time) { // its stored local time follows the zone rules of each JVM
            return pair(pair(number(time.toEpochSecond()), number(time.getNano())), text(time.getZone().getId()));
        }
        final CborOutput out = new CborOutput();
        shape.writePresent(value, out);
        return StateHash.of(out.toByteArray());
    }

    static long real(double value) {
        return number(Double.doubleToLongBits(value));
    }

    static long number(long value) {
        return StateHash.of(NUMBER, value);
    }
}
