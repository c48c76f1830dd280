package io.balsa.cli;

import java.io.FileReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StreamTokenizer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads a file of options in picocli's syntax: blanks part words, quotes join them, and {@code #} begins a comment. */
final class OptionsFile {
    private OptionsFile() {
    }

    static List<String> read(String file) throws IOException {
        try (Reader text = new FileReader(file, StandardCharsets.UTF_8)) {
            final StreamTokenizer tokens = new StreamTokenizer(text);
            tokens.resetSyntax();
            tokens.whitespaceChars(0, ' ');
            tokens.wordChars('!', 0xFF);
            tokens.commentChar('#');
            tokens.quoteChar('\'');
            tokens.quoteChar('"');
            final List<String> words = new ArrayList<>();
            while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
                words.add(tokens.sval);
            }
            return words;
        }
    }
}
