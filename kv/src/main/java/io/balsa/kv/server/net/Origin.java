package io.balsa.kv.server.net;

import java.net.InetAddress;
import java.util.HexFormat;

/**
 * Says from which network address a client connects.
 *
 * @param network the client's IPv4 address, or the /64 prefix of its IPv6 address, since a host may choose the rest
 * @param isLocal whether the client runs on the same computer as this node
 */
public record Origin(String network, boolean isLocal) {
    private static final int PREFIX_BYTES = 8;

    /**
     * Returns the origin of a connection from the address {@code client} to this node's address {@code node}. The
     * client is local if its address is a loopback address or equals {@code node}.
     */
    public static Origin of(InetAddress client, InetAddress node) {
        final byte[] address = client.getAddress();
        return new Origin(address.length < PREFIX_BYTES ? client.getHostAddress()
            : HexFormat.of().formatHex(address, 0, PREFIX_BYTES).replaceAll("....", "$0:") + ":/64",
            client.isLoopbackAddress() || client.equals(node));
    }
}
