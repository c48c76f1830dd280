package io.balsa.aeron.internal.address;

import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.Optional;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.Endpoints;

/**
 * Finds out where peers reach a node, and whether they reach the address that it listens on. Debian and Ubuntu give a
 * computer's own name a loopback address in {@code /etc/hosts}, so that a node which binds its name hears nobody.
 */
public final class OwnAddress {
    private static final String LOOPBACK_6 = "0:0:0:0:0:0:0:1";

    private OwnAddress() {
    }

    /**
     * Returns a line for the operator when this node listens on this host alone and some peer is elsewhere.
     *
     * @param bind  what the node was told to listen on
     * @param bound the address that it found for that
     * @param peers where the other nodes are, as far as known
     */
    public static Optional<String> warning(Endpoint bind, InetSocketAddress bound,
                                           Collection<InetSocketAddress> peers) {
        final InetAddress own = bound.getAddress();
        return peers.stream().filter(peer -> own.isLoopbackAddress() && !reaches(peer.getAddress(), own)).findFirst()
            .map(peer -> "listening for peers on " + text(bound)
                + (Endpoints.isNumeric(bind) ? "" : ", which is what " + bind.host() + " means on this machine")
                + ": a peer at " + text(peer) + " cannot reach that. Give an address that the peers reach, or "
                + "set AeronConfig.bind to 0.0.0.0");
    }

    /**
     * Returns where peers find this node: where it was told, or where it listens. One that listens on all of its host
     * is found at the address from which it speaks to a peer; empty where no peer is known.
     *
     * @param peers where the other nodes are, as far as known
     */
    public static String of(AeronConfig config, Collection<InetSocketAddress> peers) {
        final Endpoint own = config.advertised().orElse(config.bind());
        return Endpoints.isWildcard(own)
            ? peers.stream().flatMap(peer -> towards(peer).stream()).findFirst()
                .map(address -> new Endpoint(address.getHostAddress(), own.port()).toString()).orElse("")
            : own.toString();
    }

    /**
     * Returns a line for the operator when a node that listens on all addresses is known by one of them, and answers
     * this peer from another. Java cannot choose the source of a datagram. An address of another computer is a NAT's,
     * which translates the answers too.
     */
    public static Optional<String> secondAddress(InetSocketAddress advertised, InetSocketAddress peer) {
        final InetAddress known = advertised.getAddress();
        return towards(peer).filter(source -> !source.equals(known) && source.getClass() == known.getClass())
            .filter(source -> known.isLoopbackAddress() ? source.isLoopbackAddress() : isLocal(known))
            .map(source -> "this node is known as UDP " + text(advertised) + " and answers the peer at " + text(peer)
                + " from " + source.getHostAddress() + ", so that peer drops the answers. Set AeronConfig.bind to "
                + known.getHostAddress());
    }

    private static boolean isLocal(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /** The system chooses an address when a socket is connected; nothing is sent for that. */
    private static Optional<InetAddress> towards(InetSocketAddress peer) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(peer);
            return Optional.of(socket.getLocalAddress()).filter(address -> !address.isAnyLocalAddress());
        } catch (SocketException | UncheckedIOException e) {
            return Optional.empty(); // no route to there now
        }
    }

    /** Loopback is one for each host and each version of IP. */
    private static boolean reaches(InetAddress from, InetAddress loopback) {
        return from.isLoopbackAddress() && from.getClass() == loopback.getClass();
    }

    public static String text(InetSocketAddress address) {
        final String host = address.getAddress().getHostAddress();
        return new Endpoint(host.equals(LOOPBACK_6) ? "::1" : host, address.getPort()).toString();
    }
}
