package io.balsa.typed.internal.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Tells whether UTF-8 can hold a text, which it can unless the text has half of a surrogate pair. The JDK copies,
 * searches and compares strings with vector instructions, so checking a copy is many times as fast as a loop over the
 * characters.
 */
public final class Utf8 {
    /** A loop over a shorter text costs less than the copies. */
    private static final int MIN_COPIED_CHARS = 32;
    /** Copies of a longer text could fill the heap while a snapshot is streamed. */
    private static final int MAX_COPIED_CHARS = 256 << 10;

    private Utf8() {
    }

    static boolean isWorthCopying(String text) {
        return text.length() >= MIN_COPIED_CHARS && text.length() <= MAX_COPIED_CHARS;
    }

    public static boolean canHold(String text) {
        return isWorthCopying(text) ? isExact(text, text.getBytes(UTF_8)) : hasOnlyWholePairs(text);
    }

    /** Returns whether {@code encoded}, the JDK's UTF-8 of {@code text}, has lost nothing. */
    static boolean isExact(String text, byte[] encoded) {
        if (isWorthCopying(text)) {
            // Only ASCII equals its own bytes, and the JDK writes a question mark for half of a pair.
            final String bytes = new String(encoded, ISO_8859_1);
            if (bytes.equals(text) || bytes.indexOf('?') < 0) {
                return true;
            }
        }
        return hasOnlyWholePairs(text);
    }

    private static boolean hasOnlyWholePairs(String text) {
        int at = 0;
        while (at < text.length()) {
            final int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return false;
            }
            at += Character.charCount(point);
        }
        return true;
    }
}
