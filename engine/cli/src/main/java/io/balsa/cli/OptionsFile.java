package io.balsa.cli;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.balsa.raft.shared.SmallFiles;

/**
 * Reads a file of options in picocli's syntax: blanks part words, quotes join them, and {@code #} begins a comment. It
 * warns where that syntax gives other words than a shell does. Warnings never repeat the text, which may be a secret.
 */
final class OptionsFile {
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_WARNINGS = 20;

    private final String file;
    /** Ends with a line break, so every other character has one behind it. */
    private final String text;
    private final Set<String> warnings = new LinkedHashSet<>();
    private int position;
    private int line = 1;

    private OptionsFile(String file, String text) {
        this.file = file;
        this.text = text + '\n';
    }

    /** Returns the file's words, or throws {@link IllegalArgumentException} if it or one of them cannot be read. */
    static List<String> read(String file, Consumer<String> onWarning) throws IOException {
        final String text = SmallFiles.read(Path.of(file), "the file of options @" + file, MAX_BYTES);
        final List<String> words = split(file, text);
        new OptionsFile(file, text).check().forEach(onWarning);
        return words;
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

    private Set<String> check() {
        while (position < text.length()) {
            final boolean isWithinWord = position > 0 && text.charAt(position - 1) > ' ';
            final char next = take();
            if (next == '#') {
                checkComment(isWithinWord);
            } else if (next == '\'' || next == '"') {
                checkQuoted(next, isWithinWord);
            } else if (next == '~' && !isWithinWord && peek() == '/') {
                warn("~/ names a folder called ~ here; write the home folder in full, or ./~/ to keep this place");
            }
        }
        return warnings;
    }

    private void checkComment(boolean isWithinWord) {
        if (isWithinWord) {
            warn("a # within a word begins a comment, so the rest of the line is dropped; put the whole word in "
                + "quotes, or a blank before the comment");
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
                    warn("a quote within a word cuts it in two; put the whole word in quotes");
                }
                return;
            }
            if (next == '\\') {
                if (peek() != '\\' && peek() != quote) {
                    warn("a backslash within quotes begins an escape and is dropped; write two to keep one");
                }
                take();
            }
        }
        warn("a quote is not closed, so the rest of the line is one word; close it, or put the whole word in quotes "
            + "of the other kind");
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

    private void warn(String what) {
        warnings.add(warnings.size() < MAX_WARNINGS ? file + ":" + line + ": " + what
            : file + ": further warnings are left out");
    }
}
