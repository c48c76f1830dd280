package io.balsa.kv.resp;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Splits a command that is typed on one line, with the quoting rules of Redis. Double quotes know the escapes of C and
 * {@code \xHH}; single quotes know only the escaped quote. Each character of the line stands for one byte.
 */
final class InlineWords {
    private static final String BLANKS = " \t\r\f\013";
    private static final String ESCAPES = "nrtba";
    private static final String ESCAPED = "\n\r\t\b\007";

    private final String line;
    private final ByteArrayOutputStream word = new ByteArrayOutputStream();
    private int at;

    private InlineWords(String line) {
        this.line = line;
    }

    static List<byte[]> split(String line) throws ProtocolException {
        return new InlineWords(line).words();
    }

    private List<byte[]> words() throws ProtocolException {
        final List<byte[]> words = new ArrayList<>();
        for (; at < line.length(); at++) {
            if (!isAtEndOfWord()) {
                words.add(word());
            }
        }
        return words;
    }

    private byte[] word() throws ProtocolException {
        word.reset();
        while (!isAtEndOfWord()) {
            final char letter = next();
            if (letter == '"' || letter == '\'') {
                quoted(letter);
            } else {
                word.write(letter);
            }
        }
        return word.toByteArray();
    }

    private void quoted(char quote) throws ProtocolException {
        for (char letter = next(); letter != quote; letter = next()) {
            word.write(letter == '\\' && (quote == '"' || line.startsWith("'", at)) ? escaped() : letter);
        }
        if (!isAtEndOfWord()) {
            throw unbalanced();
        }
    }

    private int escaped() throws ProtocolException {
        final char letter = next();
        if (letter == 'x' && at + 1 < line.length() && HexFormat.isHexDigit(line.charAt(at))
            && HexFormat.isHexDigit(line.charAt(at + 1))) {
            at += 2;
            return HexFormat.fromHexDigits(line, at - 2, at);
        }
        final int known = ESCAPES.indexOf(letter);
        return known < 0 ? letter : ESCAPED.charAt(known);
    }

    private boolean isAtEndOfWord() {
        return at == line.length() || BLANKS.indexOf(line.charAt(at)) >= 0;
    }

    private char next() throws ProtocolException {
        if (at == line.length()) {
            throw unbalanced();
        }
        return line.charAt(at++);
    }

    private static ProtocolException unbalanced() {
        return new ProtocolException("Protocol error: unbalanced quotes in request");
    }
}
