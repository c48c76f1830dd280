package io.balsa.kv.resp;

import java.util.Locale;
import java.util.Set;

/**
 * Recognises HTTP where a command should be. Any web page can make a browser send a request to a port of the computer
 * that it runs on, with commands in the body. The node must execute none of them.
 */
final class HttpLine {
    private static final Set<String> METHODS =
        Set.of("GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH", "PRI");

    private HttpLine() {
    }

    /**
     * Tells whether {@code line} is an HTTP request line such as {@code GET / HTTP/1.1}. As in Redis, it is also true
     * if the first word is POST or begins with {@code Host:}, in any case.
     */
    static boolean is(String line) {
        final String[] words = line.strip().split("\\s+", 4);
        final String first = words[0].toUpperCase(Locale.ROOT);
        return first.equals("POST") || first.startsWith("HOST:")
            || (words.length == 3 && METHODS.contains(first) && words[2].startsWith("HTTP/"));
    }
}
