package io.balsa.kv.resp;

import java.net.InetSocketAddress;

/** An address as people write it: {@code host:port}, an IPv6 host in brackets. */
public record HostPort(String host, int port) {
    public static HostPort parse(String text) {
        if (text.contains("://") || text.contains("@")) { // not quoted, since it may hold a password
            throw new IllegalArgumentException("an address is host:port, such as 127.0.0.1:7400, and no URL");
        }
        final int colon = text.lastIndexOf(':');
        try {
            final int port = Integer.parseInt(text.substring(colon + 1));
            final String host = text.substring(0, Math.max(0, colon));
            if (!host.isBlank() && port >= 0 && port <= 0xFFFF) {
                return new HostPort(host.startsWith("[") && host.endsWith("]")
                    ? host.substring(1, host.length() - 1) : host, port);
            }
        } catch (NumberFormatException e) {
            // told below
        }
        throw new IllegalArgumentException("'" + text + "' is not host:port, such as 127.0.0.1:7400");
    }

    /** Looked up now: an address may change while a process lives. */
    public InetSocketAddress resolved() {
        return new InetSocketAddress(host, port);
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
