package io.balsa.kv.resp;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** An address as people write it: {@code host:port}, an IPv6 host in brackets. */
public record HostPort(String host, int port) {
    /**
     * Parses {@code host:port} without resolving the host, and removes the brackets of an IPv6 host.
     *
     * @throws IllegalArgumentException for a URL, a blank host, or a port that is not a number from 0 to 65535
     */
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

    /** Resolves the host at each call, since its address may change. An unknown host gives an unresolved address. */
    public InetSocketAddress resolved() {
        return new InetSocketAddress(host, port);
    }

    /** Returns every address of the host, of which {@link #resolved} returns the first. */
    public List<InetSocketAddress> allResolved() {
        try {
            return Stream.of(InetAddress.getAllByName(host)).map(each -> new InetSocketAddress(each, port)).toList();
        } catch (UnknownHostException e) {
            return List.of(InetSocketAddress.createUnresolved(host, port));
        }
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
