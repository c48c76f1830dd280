package io.balsa.aeron;

import io.balsa.raft.shared.AddressText;
import org.jspecify.annotations.NullMarked;

/**
 * Names the host and UDP port at which a node listens.
 *
 * @param host a name or a numeric address; IPv6 without brackets
 * @param port a UDP port, 1 to 65535
 */
@NullMarked
public record Endpoint(String host, int port) {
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
        return AddressText.parse(text, Endpoint::new);
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
