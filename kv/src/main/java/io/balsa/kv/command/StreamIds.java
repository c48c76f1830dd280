package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;

import io.balsa.kv.data.StreamId;

/** Reads the forms in which commands name the ids of a stream. */
final class StreamIds {
    private static final int MAX_LENGTH = 127;

    private StreamIds() {
    }

    /** Tells whether a word is this one character. */
    static boolean is(byte[] word, char sign) {
        return word.length == 1 && word[0] == sign;
    }

    /** Reads {@code millis-sequence}, or {@code millis} for its first id. */
    static StreamId exact(byte[] word) {
        return read(word, 0);
    }

    /** Tells whether a word is {@code millis-*}, which leaves the sequence to the stream. */
    static boolean isOpen(byte[] word) {
        return word.length > 2 && word[word.length - 2] == '-' && word[word.length - 1] == '*';
    }

    /** Reads the first id of {@code millis-*}. */
    static StreamId firstOfOpen(byte[] word) {
        final byte[] first = word.clone();
        first[first.length - 1] = '0';
        return exact(first);
    }

    /** Returns the lowest id of a range that starts so. */
    static StreamId start(byte[] word) {
        if (!isExclusive(word)) {
            return bound(word, 0);
        }
        final StreamId before = read(Arrays.copyOfRange(word, 1, word.length), 0);
        if (before.equals(StreamId.HIGHEST)) {
            throw new CommandException("invalid start ID for the interval");
        }
        return before.next();
    }

    /** Returns the highest id of a range that ends so. */
    static StreamId end(byte[] word) {
        if (!isExclusive(word)) {
            return bound(word, -1);
        }
        final StreamId behind = read(Arrays.copyOfRange(word, 1, word.length), -1);
        if (behind.equals(StreamId.LOWEST)) {
            throw new CommandException("invalid end ID for the interval");
        }
        return behind.previous();
    }

    private static boolean isExclusive(byte[] word) {
        return word.length > 1 && word[0] == '(';
    }

    private static StreamId bound(byte[] word, long missingSequence) {
        if (is(word, '-')) {
            return StreamId.LOWEST;
        }
        return is(word, '+') ? StreamId.HIGHEST : read(word, missingSequence);
    }

    private static StreamId read(byte[] word, long missingSequence) {
        final String text = word.length > MAX_LENGTH ? "" : new String(word, US_ASCII);
        final int dash = text.indexOf('-');
        return dash < 0 ? new StreamId(number(text), missingSequence)
            : new StreamId(number(text.substring(0, dash)), number(text.substring(dash + 1)));
    }

    /** Redis reads with {@code strtoull}, which takes leading blanks, zeros and a plus sign. */
    private static long number(String text) {
        try {
            return Long.parseUnsignedLong(text.stripLeading());
        } catch (NumberFormatException e) {
            throw new CommandException("Invalid stream ID specified as stream command argument");
        }
    }
}
