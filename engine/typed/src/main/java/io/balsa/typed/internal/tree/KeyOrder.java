package io.balsa.typed.internal.tree;

import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CborInput;
import io.balsa.typed.internal.codec.Shape;
import org.jspecify.annotations.Nullable;

/** Compares the encoded keys of a {@link Leaf} in their natural order. */
enum KeyOrder {
    /** Compares as {@link String#compareTo} does, by UTF-16 units, whose order differs from that of UTF-8. */
    TEXT,
    WHOLE_NUMBER,
    /** Decodes each key that it meets, and calls {@code compareTo}. Keys that compare as equal may then differ. */
    DECODED;

    private static final int MAJOR_TYPE_MASK = 0xE0;
    private static final int MAX_HEAD_CHAR = 0xFF;

    static KeyOrder of(Class<?> type) {
        if (type == Long.class || type == Integer.class || type == Short.class || type == Byte.class) {
            return WHOLE_NUMBER;
        }
        return type == String.class ? TEXT : DECODED;
    }

    /** Compares two decoded keys. The commonest types have their own calls, which the JIT can inline in any program. */
    @SuppressWarnings("unchecked") // EntryCodec admits only comparable keys of one type
    static int compare(Object key, Object other) {
        if (key instanceof String text) {
            return text.compareTo((String) other);
        }
        return key instanceof Long number ? number.compareTo((Long) other)
            : ((Comparable<Object>) key).compareTo(other);
    }

    /**
     * Abbreviates a key to a number, so that a greater head means a greater key. Equal heads say nothing. A text gives
     * a byte for each of the eight characters behind its first {@code skipped}, and a key that is decoded gives 0.
     */
    static long head(@Nullable Object key, int skipped) {
        if (key instanceof String text) {
            long head = 0;
            int unit = 0;
            for (int at = skipped; at < skipped + Long.BYTES; at++) {
                if (unit < MAX_HEAD_CHAR) { // behind a character that was cut, the rest must not decide
                    unit = at < text.length() ? Math.min(text.charAt(at), MAX_HEAD_CHAR) : 0;
                }
                head = head << Byte.SIZE | unit;
            }
            return head + Long.MIN_VALUE;
        }
        if (key instanceof IndexKey place) {
            return head(place.indexKey(), 0);
        }
        return key instanceof Long number ? number : key instanceof Integer number ? number : 0;
    }

    /** Compares {@code key} with the one that is encoded at {@code at}. */
    int compareAt(Object key, byte[] leaf, int at, Shape keys) {
        return switch (this) {
            case TEXT -> compareText((String) key, leaf, at);
            case WHOLE_NUMBER -> Long.compare(((Number) key).longValue(), number(leaf, at));
            case DECODED -> compare(key, keys.readPresent(new CborInput().wrap(leaf, at, leaf.length - at)));
        };
    }

    private static long number(byte[] leaf, int at) {
        return (leaf[at] & MAJOR_TYPE_MASK) == Cbor.NEGATIVE ? ~argument(leaf, at) : argument(leaf, at);
    }

    private static int compareText(String key, byte[] leaf, int at) {
        final int from = at + 1 + argumentBytes(leaf[at]);
        final int length = (int) argument(leaf, at);
        if ((leaf[at] & MAJOR_TYPE_MASK) == Cbor.BYTES) {
            return compareUtf16(key, leaf, from, length / Character.BYTES);
        }
        // Bytes outside ASCII are negative, so they equal no character.
        final int shared = Math.min(key.length(), length);
        int same = 0;
        while (same < shared && key.charAt(same) == leaf[from + same]) {
            same++;
        }
        if (same == shared) {
            return key.length() - length;
        }
        return leaf[from + same] >= 0 ? key.charAt(same) - leaf[from + same]
            : compareUtf8(key, same, leaf, from + same, from + length);
    }

    /** Compares {@code key} from its index {@code start} on with the bytes from {@code from} to {@code to}. */
    private static int compareUtf8(String key, int start, byte[] leaf, int from, int to) {
        int index = start;
        int at = from;
        while (at < to) {
            int point = leaf[at++];
            if (point < 0) {
                final int following = point < (byte) 0xE0 ? 1 : point < (byte) 0xF0 ? 2 : 3;
                point &= 0x3F >> following;
                for (int left = following; left > 0; left--) {
                    point = point << 6 | (leaf[at++] & 0x3F);
                }
            }
            if (Character.isSupplementaryCodePoint(point)) {
                final int sign = unitOf(key, index++) - Character.highSurrogate(point);
                if (sign != 0) {
                    return sign;
                }
                point = Character.lowSurrogate(point);
            }
            final int sign = unitOf(key, index++) - point;
            if (sign != 0) {
                return sign;
            }
        }
        return key.length() - index;
    }

    /** Compares {@code key} with a text that has half of a surrogate pair, and is therefore stored as UTF-16. */
    private static int compareUtf16(String key, byte[] leaf, int from, int units) {
        for (int index = 0; index < units; index++) {
            final int at = from + Character.BYTES * index;
            final int sign = unitOf(key, index)
                - (Byte.toUnsignedInt(leaf[at]) << Byte.SIZE | Byte.toUnsignedInt(leaf[at + 1]));
            if (sign != 0) {
                return sign;
            }
        }
        return key.length() - units;
    }

    /** Returns -1 behind the end, so that a text precedes those that it begins. */
    private static int unitOf(String text, int index) {
        return index < text.length() ? text.charAt(index) : -1;
    }

    /** Returns the number or the length in the head of the item at {@code at}. */
    private static long argument(byte[] leaf, int at) {
        final int count = argumentBytes(leaf[at]);
        long argument = count == 0 ? leaf[at] & 0x1F : 0;
        for (int index = 1; index <= count; index++) {
            argument = argument << Byte.SIZE | Byte.toUnsignedInt(leaf[at + index]);
        }
        return argument;
    }

    private static int argumentBytes(byte first) {
        final int small = first & 0x1F;
        return small < Cbor.ONE_BYTE ? 0 : 1 << (small - Cbor.ONE_BYTE);
    }
}
