package io.balsa.mapreduce.cli;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the names and messages of jobs from steering a terminal or forging a line. */
final class Printable {
    /** Control characters but the tab, line separators, and the marks that reorder text. */
    private static final Pattern CONTROL =
        Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202A-\\u202E\\u2066-\\u2069&&[^\\t]]");

    private Printable() {
    }

    /** Returns the line with such characters escaped as in JSON, so a line of JSON keeps its meaning. */
    static String line(String text) {
        return CONTROL.matcher(text).replaceAll(
            found -> Matcher.quoteReplacement("\\u" + HexFormat.of().toHexDigits(found.group().charAt(0))));
    }
}
