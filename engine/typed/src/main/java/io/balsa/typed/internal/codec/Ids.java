package io.balsa.typed.internal.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.UUID;

/**
 * Reads and compares a {@link UUID} in its stored bytes, without making a string. Those are a CBOR text of what
 * {@link UUID#toString} gives. Eight hexadecimal digits are handled at once, as the bytes of a long.
 */
public final class Ids {
    private static final int CHARS = 36;
    private static final int HEAD_BYTES = 2;
    /** The length of a stored id. */
    static final int BYTES = HEAD_BYTES + CHARS;

    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private Ids() {
    }

    /** Compares as {@link UUID#compareTo} does, by two signed numbers. The id at {@code at} must be canonical. */
    public static int compare(UUID id, byte[] bytes, int at) {
        final int sign = Long.compare(id.getMostSignificantBits(), high(bytes, at));
        return sign != 0 ? sign : Long.compare(id.getLeastSignificantBits(), low(bytes, at));
    }

    /** Returns whether the {@link #BYTES} bytes at {@code at} are an id as it is written. */
    static boolean isCanonical(byte[] bytes, int at) {
        final int from = at + HEAD_BYTES;
        return bytes[at] == (Cbor.TEXT | Cbor.ONE_BYTE) && bytes[at + 1] == CHARS
            && bytes[from + 8] == '-' && bytes[from + 13] == '-' && bytes[from + 18] == '-' && bytes[from + 23] == '-'
            && areDigits((long) LONGS.get(bytes, from)) && areDigits(twoGroups(bytes, from + 9))
            && areDigits(twoGroups(bytes, from + 19)) && areDigits((long) LONGS.get(bytes, from + 28));
    }

    /** Returns the id at {@code at}, which must be canonical. */
    static UUID read(byte[] bytes, int at) {
        return new UUID(high(bytes, at), low(bytes, at));
    }

    private static long high(byte[] bytes, int at) {
        final int from = at + HEAD_BYTES;
        return valueOf((long) LONGS.get(bytes, from)) << Integer.SIZE | valueOf(twoGroups(bytes, from + 9));
    }

    private static long low(byte[] bytes, int at) {
        final int from = at + HEAD_BYTES;
        return valueOf(twoGroups(bytes, from + 19)) << Integer.SIZE | valueOf((long) LONGS.get(bytes, from + 28));
    }

    /** Returns four digits, and the four behind the dash that follows them. */
    private static long twoGroups(byte[] bytes, int from) {
        return (long) (int) INTS.get(bytes, from) << Integer.SIZE
            | Integer.toUnsignedLong((int) INTS.get(bytes, from + 5));
    }

    /** Returns the 32 bits that eight digits stand for. */
    private static long valueOf(long digits) {
        final long nibbles = nibblesOf(digits);
        final long pairs = (nibbles | nibbles >>> 4) & 0x00FF_00FF_00FF_00FFL;
        final long fours = (pairs | pairs >>> 8) & 0x0000_FFFF_0000_FFFFL;
        return (fours | fours >>> 16) & 0xFFFF_FFFFL;
    }

    /** Turns each digit into its value. Only a letter has bit 6, and its low bits count from 1. */
    private static long nibblesOf(long digits) {
        return ((digits & 0xF * EACH_BYTE) + 9 * (digits >>> 6 & EACH_BYTE)) & 0xF * EACH_BYTE;
    }

    /** Returns whether all bytes are lower-case digits, which holds if their values give the same bytes again. */
    private static boolean areDigits(long digits) {
        final long nibbles = nibblesOf(digits);
        final long letters = (nibbles + 6 * EACH_BYTE) >>> 4 & EACH_BYTE;
        return digits == nibbles + '0' * EACH_BYTE + ('a' - '0' - 10) * letters;
    }
}
