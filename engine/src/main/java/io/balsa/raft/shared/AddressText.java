package io.balsa.raft.shared;

import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.NullMarked;

/** Parses {@code host:port}, or {@code [address]:port} for IPv6, without resolving the host. */
@NullMarked
public final class AddressText {
    /**
     * Takes any host without a colon, since a stored membership may hold a founder's mistyped name. It also takes two
     * pairs of brackets, which a node advertises if it was told to listen at a host such as {@code [::1]}.
     */
    private static final Pattern ADDRESS =
        Pattern.compile("(?:\\[(?<bracketed>[^\\]]*|\\[[^\\]]+])]|(?<plain>[^:]+)):\\+?0*(?<port>\\d{1,5})");
    /** Detects a list of addresses: a port, then a separator, then another colon. */
    private static final Pattern LIST = Pattern.compile(":\\d+[,;\\s].*:");
    private static final int LAST_PORT = 65_535;

    private AddressText() {
    }

    /**
     * Returns what {@code address} makes of the host, without its outer brackets, and of the port, from 0 to 65535.
     *
     * @throws IllegalArgumentException when the text is not one address
     */
    public static <T> T parse(String text, BiFunction<String, Integer, T> address) {
        final Matcher parts = ADDRESS.matcher(text);
        if (!parts.matches()) {
            throw refusal(text);
        }
        final String host = parts.group(parts.group("plain") == null ? "bracketed" : "plain");
        final int port = Integer.parseInt(parts.group("port"));
        if (host.isBlank() || port > LAST_PORT) {
            throw refusal(text);
        }
        return address.apply(host, port);
    }

    /** Returns the exception that says why {@code text} is no address. It quotes no URL, which may hold a password. */
    public static IllegalArgumentException refusal(String text) {
        final String reason; // precedes the text, since a message is shown only up to a line break
        if (text.contains("://") || text.contains("@")) {
            reason = "an address is host:port, such as 127.0.0.1:7400, and no URL";
        } else if (LIST.matcher(text).find()) {
            reason = "address: one host:port, not the list '" + text + "'; give each address as a string of its own";
        } else if (!text.startsWith("[") && text.indexOf(':') != text.lastIndexOf(':')) {
            reason = "write IPv6 as [address]:port; this is not host:port: '" + text + "'";
        } else {
            reason = "this is not host:port with a port of 1 to " + LAST_PORT + ": '" + text + "'";
        }
        return new IllegalArgumentException(reason);
    }
}
