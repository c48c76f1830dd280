package io.balsa.kv.resp;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Splits a command that is typed on one line, with the quoting rules of Redis. Double quotes allow the escapes
 * {@code \n}, {@code \r}, {@code \t}, {@code \b}, {@code \a} and {@code \xHH}, and any other character after a
 * backslash stands for itself. Single quotes allow only the escaped quote. Each character of the line stands for one
 * byte.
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

    /** Returns the words of {@code line}. Throws if a quote stays open, or a closing quote does not end its word. */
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

    /** Consumes the word that starts at {@code at}, and returns it with quotes and escapes resolved. */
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

    /**
     * Appends the text after an opening {@code quote} to {@code word}, and consumes the closing quote. Throws unless a
     * blank or the end of the line follows.
     */
    private void quoted(char quote) throws ProtocolException {
        for (char letter = next(); letter != quote; letter = next()) {
            word.write(letter == '\\' && (quote == '"' || line.startsWith("'", at)) ? escaped() : letter);
        }
        if (!isAtEndOfWord()) {
            throw unbalanced();
        }
    }

    /** Consumes the escape after a backslash, and returns the byte that it stands for. */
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

    /** Consumes and returns one character. At the end of the line it throws the error for unbalanced quotes. */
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
