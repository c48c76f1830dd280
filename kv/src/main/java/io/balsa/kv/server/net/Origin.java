package io.balsa.kv.server.net;

import java.net.InetAddress;
import java.util.HexFormat;

/**
 * Says where a client is.
 *
 * @param network its IPv4 address, or the first half of its IPv6 address, since a host may choose the rest
 * @param isLocal whether it is on the host of this node
 */
public record Origin(String network, boolean isLocal) {
    private static final int PREFIX_BYTES = 8;

    public static Origin of(InetAddress client, InetAddress node) {
        final byte[] address = client.getAddress();
        return new Origin(address.length < PREFIX_BYTES ? client.getHostAddress()
            : HexFormat.of().formatHex(address, 0, PREFIX_BYTES).replaceAll("....", "$0:") + ":/64",
            client.isLoopbackAddress() || client.equals(node));
    }
}
