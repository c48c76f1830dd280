package io.balsa.monitor;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.jspecify.annotations.NullMarked;

/**
 * Says where a node serves HTTP.
 *
 * @param bind a name or an address of this computer
 * @param port 0 for any free port
 * @param hosts names by which clients may address the node. IP addresses, {@code localhost}, {@code bind} and the
 *     members' hosts are always accepted
 * @param peers where a browser reaches the members' HTTP ports, {@code host:port} by id. Unless {@code bind} is
 *     loopback, a member that is left out is expected at its Raft host and this node's port
 */
@NullMarked
public record HttpSettings(String bind, int port, Set<String> hosts, Map<Integer, String> peers) {
    private static final Pattern NAME = Pattern.compile("[\\w.-]+");

    /** Checks the port, and copies the hosts in lower case. */
    public HttpSettings {
        hosts = hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
        peers = Map.copyOf(peers);
        if (port < 0 || port > 0xFFFF) {
            throw new IllegalArgumentException("HTTP port: 0 to 65535, not " + port);
        }
        for (final String host : hosts) {
            if (!NAME.matcher(host).matches()) {
                throw new IllegalArgumentException("HTTP host '" + host + "': give a name without scheme and port");
            }
        }
        peers.forEach((id, address) -> {
            if (Authority.parse(address, 0).filter(peer -> peer.port() > 0).isEmpty()) {
                throw new IllegalArgumentException("HTTP peer " + id + ": give HOST:PORT, not '" + address + "'");
            }
        });
    }

    /** Returns the settings for a port on loopback. */
    public static HttpSettings onPort(int port) {
        return new HttpSettings("127.0.0.1", port, Set.of(), Map.of());
    }
}
