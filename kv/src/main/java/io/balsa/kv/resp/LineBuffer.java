package io.balsa.kv.resp;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Keeps the line that is being read, and reads lengths from it without making a text of it. */
final class LineBuffer {
    /** The limit on a line, which only an inline command comes near. */
    static final int MAX_BYTES = 64 << 10;
    private static final int INITIAL_BYTES = 64;
    /** The most digits that a length may have, so that it cannot overflow a {@code long}. */
    private static final int MAX_DIGITS = 18;

    private byte[] bytes = new byte[INITIAL_BYTES];
    private int length;

    /** Appends bytes to the line, or throws if it would exceed {@code MAX_BYTES}. */
    void add(byte[] data, int from, int count) throws ProtocolException {
        if (length + count > MAX_BYTES) {
            throw new ProtocolException("Protocol error: a line longer than " + MAX_BYTES + " bytes");
        }
        if (length + count > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(length + count, 2 * bytes.length));
        }
        System.arraycopy(data, from, bytes, length, count);
        length += count;
    }

    /** Ends the line: drops the carriage return at its end, and tells whether there was one. */
    boolean end() {
        final boolean hasReturn = length > 0 && bytes[length - 1] == '\r';
        length -= hasReturn ? 1 : 0;
        return hasReturn;
    }

    /** Returns the first character, which is RESP's type marker, or a space if the line is empty. */
    char type() {
        return length == 0 ? ' ' : (char) bytes[0];
    }

    /**
     * Returns the number behind the first character. It may be negative. Anything but 1 to {@code MAX_DIGITS} digits
     * behind the optional minus throws, and so does a leading zero before further digits.
     *
     * @param what the kind of length, "bulk" or "multibulk", for the error message
     */
    long number(String what) throws ProtocolException {
        final boolean negative = length > 1 && bytes[1] == '-';
        final int first = negative ? 2 : 1;
        long number = 0;
        boolean sound = first < length && length - first <= MAX_DIGITS && (bytes[first] != '0' || length - first == 1);
        for (int i = first; i < length && sound; i++) {
            sound = bytes[i] >= '0' && bytes[i] <= '9';
            number = number * 10 + bytes[i] - '0';
        }
        if (!sound) {
            throw new ProtocolException("Protocol error: invalid " + what + " length");
        }
        return negative ? -number : number;
    }

    /** Returns a copy of the bytes after the first character. The line must have at least that character. */
    byte[] rest() {
        return Arrays.copyOfRange(bytes, 1, length);
    }

    int length() {
        return length;
    }

    /** Returns the line with one character for each byte. */
    String text() {
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }

    /** Empties the buffer, and shrinks it to {@code INITIAL_BYTES} so that one long line does not pin memory. */
    void clear() {
        length = 0;
        if (bytes.length > INITIAL_BYTES) {
            bytes = new byte[INITIAL_BYTES];
        }
    }
}
