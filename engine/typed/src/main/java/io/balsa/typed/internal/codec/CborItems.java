package io.balsa.typed.internal.codec;

/**
 * Checks that bytes are exactly one complete CBOR item, before Jackson reads them. Jackson's parser ignores some
 * trailing bytes, and its handling of deep nesting and false lengths depends on its release. The check covers heads,
 * lengths and depth, and accepts any items inside a map or string of indefinite length.
 */
public final class CborItems {
    /** The former form may add levels to those of the exact one, for tags and by annotations. */
    private static final int MAX_DEPTH = 2 * Cbor.MAX_DEPTH;
    /** Masks the major type in an item's first byte. */
    private static final int KIND = 0xE0;
    private static final int ARRAY = 0x80;
    private static final int MAP = 0xA0;
    private static final int TAG = 0xC0;
    /** Masks the low five bits of an item's first byte. As their value, it means an indefinite length. */
    private static final int OPEN = 0x1F;

    private final byte[] bytes;
    private int at;
    private int deepest;

    private CborItems(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Returns the depth of the most deeply nested item, where the outermost has depth 0. A tag counts as a level.
     *
     * @throws IllegalArgumentException when the bytes are anything but one item, or nest deeper than {@code MAX_DEPTH}
     */
    public static int depthOf(byte[] bytes) {
        final CborItems items = new CborItems(bytes);
        items.skip(0);
        require(items.at == bytes.length, "bytes follow its end");
        return items.deepest;
    }

    private void skip(int depth) {
        require(depth <= MAX_DEPTH, "its values are nested more than " + MAX_DEPTH + " deep");
        deepest = Math.max(deepest, depth);
        final int head = next();
        final int kind = head & KIND;
        final int small = head & OPEN;
        if (small == OPEN && kind >= Cbor.BYTES && kind <= MAP) {
            while (at == bytes.length || bytes[at] != (byte) Cbor.END) {
                skip(depth + 1);
            }
            at++;
            return;
        }
        final long argument = argument(small);
        switch (kind) {
            case Cbor.BYTES, Cbor.TEXT -> {
                final int length = length(argument);
                at += length;
            }
            case ARRAY, MAP -> {
                for (long left = (kind == MAP ? 2L : 1L) * length(argument); left > 0; left--) {
                    skip(depth + 1);
                }
            }
            case TAG -> skip(depth + 1);
            default -> {
                // the head is the whole item
            }
        }
    }

    /**
     * Returns the number or length in an item's head, and consumes its bytes. {@code small} is the low five bits of the
     * item's first byte; a value above 27 throws.
     */
    private long argument(int small) {
        if (small < Cbor.ONE_BYTE) {
            return small;
        }
        require(small < Cbor.ONE_BYTE + 4, "the bytes are no CBOR");
        long argument = 0;
        for (int left = 1 << (small - Cbor.ONE_BYTE); left > 0; left--) {
            argument = argument << Byte.SIZE | next();
        }
        return argument;
    }

    private int length(long declared) {
        require(declared >= 0 && declared <= bytes.length - at, "the bytes end within a value");
        return (int) declared;
    }

    private int next() {
        require(at < bytes.length, "the bytes end within a value");
        return Byte.toUnsignedInt(bytes[at++]);
    }

    private static void require(boolean holds, String damage) {
        if (!holds) {
            throw new IllegalArgumentException(damage);
        }
    }
}
