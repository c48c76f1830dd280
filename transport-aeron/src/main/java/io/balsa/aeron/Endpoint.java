package io.balsa.aeron;

import java.util.regex.Pattern;

import org.jspecify.annotations.NullMarked;

/**
 * Names the host and UDP port at which a node listens.
 *
 * @param host a name or a numeric address; IPv6 without brackets
 * @param port a UDP port, 1 to 65535
 */
@NullMarked
public record Endpoint(String host, int port) {
    /** Detects a list of addresses: a port, then a separator, then another colon. */
    private static final Pattern LIST = Pattern.compile(":\\d+[,;\\s].*:");

    public Endpoint {
        if (host.isBlank() || host.indexOf('|') >= 0 || host.indexOf('?') >= 0) {
            throw new IllegalArgumentException("host: a name or a numeric address, not '" + host + "'");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("port of " + host + ": 1 to 65535, not " + port);
        }
    }

    /**
     * Reads {@code host:port}, or {@code [address]:port} for IPv6.
     *
     * @throws IllegalArgumentException when it is neither
     */
    public static Endpoint parse(String text) {
        final int colon = text.lastIndexOf(':');
        if (LIST.matcher(text).find()) {
            throw new IllegalArgumentException("address: one host:port, not the list '" + text + "'; give each "
                + "address as a string of its own");
        }
        if (colon < 1) {
            throw new IllegalArgumentException("address: host:port, not '" + text + "'");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException("address: write IPv6 as [address]:port, not '" + text + "'");
        }
        try {
            return new Endpoint(host, Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("address: host:port with a numeric port, not '" + text + "'", e);
        }
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
