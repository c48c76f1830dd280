package io.balsa.aeron.internal;

import java.net.InetSocketAddress;
import java.util.regex.Pattern;

import io.balsa.aeron.Endpoint;

/** Classifies addresses, and derives a member's second port and Aeron's channels from them. */
public final class Endpoints {
    private static final String BYTE = "(25[0-5]|2[0-4]\\d|1\\d\\d|\\d?\\d)";
    /** Matches the IP literals, for which {@link java.net.InetAddress} asks no name server. */
    private static final Pattern NUMERIC =
        Pattern.compile(BYTE + "(\\." + BYTE + "){3}|[0-9a-fA-F:][^:]*:.*");

    private Endpoints() {
    }

    /** Returns whether the host is an IPv4 or IPv6 literal, which always resolves to the same address. */
    public static boolean isNumeric(Endpoint endpoint) {
        return NUMERIC.matcher(endpoint.host()).matches();
    }

    /** Returns whether the host is the wildcard address, written exactly as {@code 0.0.0.0} or {@code ::}. */
    public static boolean isWildcard(Endpoint endpoint) {
        return endpoint.host().equals("0.0.0.0") || endpoint.host().equals("::");
    }

    /** Returns the next port, where snapshots are received. */
    public static Endpoint forSnapshots(Endpoint first) {
        return new Endpoint(first.host(), first.port() + 1);
    }

    /** Returns the next port, where snapshots are received. */
    public static InetSocketAddress forSnapshots(InetSocketAddress first) {
        return new InetSocketAddress(first.getAddress(), first.getPort() + 1);
    }

    /** Returns Aeron's URI of an address. */
    public static String channel(InetSocketAddress address) {
        return "aeron:udp?endpoint=" + new Endpoint(address.getAddress().getHostAddress(), address.getPort());
    }
}
