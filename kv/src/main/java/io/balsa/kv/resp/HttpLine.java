package io.balsa.kv.resp;

import java.util.Locale;
import java.util.Set;

/**
 * Recognises HTTP where a command should be. Any web page can have a browser send a request to a port of the reader's
 * own computer, with commands in its body; none of them may be executed.
 */
final class HttpLine {
    private static final Set<String> METHODS =
        Set.of("GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH", "PRI");

    private HttpLine() {
    }

    /** Whether an inline command begins a request of HTTP, or is its header Host, by which Redis knows one too. */
    static boolean is(String line) {
        final String[] words = line.strip().split("\\s+", 4);
        final String first = words[0].toUpperCase(Locale.ROOT);
        return first.equals("POST") || first.startsWith("HOST:")
            || (words.length == 3 && METHODS.contains(first) && words[2].startsWith("HTTP/"));
    }
}
