package io.balsa.cli;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.shared.SmallFiles;

/**
 * Reads a file of options in picocli's syntax: blanks part words, quotes join them, and {@code #} begins a comment. It
 * refuses text of which that syntax and a shell make different words. No message repeats text, which may be a secret.
 */
final class OptionsFile {
    private static final int MAX_BYTES = 16 << 20;

    private final String file;
    /** Ends with a line break, so every other character has one behind it. */
    private final String text;
    private int position;
    private int line = 1;

    private OptionsFile(String file, String text) {
        this.file = file;
        this.text = text + '\n';
    }

    /** Returns the file's words, or throws {@link IllegalArgumentException} if it or one of them cannot be read. */
    static List<String> read(String file) throws IOException {
        final String text = SmallFiles.read(Path.of(file), "the file of options @" + file, MAX_BYTES);
        new OptionsFile(file, text).check();
        return split(file, text);
    }

    private static List<String> split(String file, String text) throws IOException {
        final StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
        tokens.resetSyntax();
        tokens.whitespaceChars(0, ' ');
        tokens.wordChars('!', 0xFF);
        tokens.commentChar('#');
        tokens.quoteChar('\'');
        tokens.quoteChar('"');
        final List<String> words = new ArrayList<>();
        while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
            SmallFiles.requireDecoded(tokens.sval, file + ":" + tokens.lineno());
            words.add(tokens.sval);
        }
        return words;
    }

    private void check() {
        while (position < text.length()) {
            final boolean isWithinWord = position > 0 && text.charAt(position - 1) > ' ';
            final char next = take();
            if (next == '#') {
                checkComment(isWithinWord);
            } else if (next == '\'' || next == '"') {
                checkQuoted(next, isWithinWord);
            } else if (next == '~' && !isWithinWord && peek() == '/') {
                throw mistake("only a shell expands ~/; write the home folder in full, or ./~/ for a folder called ~");
            }
        }
    }

    private void checkComment(boolean isWithinWord) {
        if (isWithinWord) {
            throw mistake("a # within a word would begin a comment; put the whole word in quotes, or a blank before "
                + "the comment");
        }
        while (!isAtLineEnd()) {
            position++;
        }
    }

    private void checkQuoted(char quote, boolean isWithinWord) {
        while (!isAtLineEnd()) {
            final char next = take();
            if (next == quote) {
                if (isWithinWord || (peek() > ' ' && peek() != '#')) {
                    throw mistake("a quote within a word would cut it in two; put the whole word in quotes");
                }
                return;
            }
            if (next == '\\') {
                if (peek() != '\\' && peek() != quote) {
                    throw mistake("a backslash within quotes would begin an escape; write two to keep one");
                }
                take();
            }
        }
        throw mistake("a quote is not closed on its line; close it, or put the whole word in quotes of the other kind");
    }

    private boolean isAtLineEnd() {
        return position == text.length() || peek() == '\n' || peek() == '\r';
    }

    private char peek() {
        return text.charAt(position);
    }

    private char take() {
        final char next = text.charAt(position++);
        if (next == '\n' || (next == '\r' && peek() != '\n')) {
            line++;
        }
        return next;
    }

    private IllegalArgumentException mistake(String what) {
        return new IllegalArgumentException(file + ":" + line + ": " + what);
    }
}
