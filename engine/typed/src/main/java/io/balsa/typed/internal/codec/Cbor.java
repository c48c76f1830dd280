package io.balsa.typed.internal.codec;

import io.balsa.typed.RecordCodec;

/** Names the first bytes of CBOR's items (RFC 8949, section 3). */
public final class Cbor {
    /**
     * The simple value 4, which stands before a value in the {@linkplain RecordCodec exact form}. The former form never
     * begins with it.
     */
    public static final int MAGIC = 0xE4;
    /**
     * The maximum nesting depth, which bounds a reader's stack and stops the writing of a list that contains itself.
     * Optionals and scalars do not count, as in the former form.
     */
    public static final int MAX_DEPTH = 1_000;
    /** Bounds the depth of a new command, so that a state can hold its parts within further records and maps. */
    public static final int MAX_COMMAND_DEPTH = 900;

    /** This and the next three are major types, shifted into the top three bits of an item's first byte. */
    static final int UNSIGNED = 0x00;
    public static final int NEGATIVE = 0x20;
    public static final int BYTES = 0x40;
    static final int TEXT = 0x60;
    /** Begins an array of indefinite length, which {@code END} closes. */
    static final int OPEN_ARRAY = 0x9F;
    /** Begins a map of indefinite length, which {@code END} closes. */
    public static final int OPEN_MAP = 0xBF;
    static final int FALSE = 0xF4;
    public static final int TRUE = 0xF5;
    static final int NULL = 0xF6;
    static final int FLOAT = 0xFA;
    static final int DOUBLE = 0xFB;
    static final int END = 0xFF;

    /** An argument below this lies in the first byte; this one and the next three announce 1, 2, 4 and 8 bytes. */
    public static final int ONE_BYTE = 24;

    private Cbor() {
    }

    static IllegalArgumentException tooDeep() {
        return tooDeep(MAX_DEPTH);
    }

    static IllegalArgumentException tooDeep(int maxDepth) {
        return new IllegalArgumentException("its values are nested more than " + maxDepth + " deep");
    }
}
