package io.balsa.aeron.internal.link;

import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.Streams;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.seal.Gates;
import io.balsa.aeron.internal.seal.PortName;
import io.balsa.aeron.shared.ClientHandler;
import io.balsa.aeron.shared.RequestHandler;

/**
 * Holds what differs between a link of a cluster, a client port and a client.
 *
 * @param stream carries the link's questions; a port with keys answers on the streams of those keys
 */
public record LinkRole(Gates gates, int stream, Optional<KeyWatch> keys, LinkLimits limits, ClientHandler handler) {
    /** Returns the role of a link that asks and answers other links of its cluster, without limits. */
    public static LinkRole inCluster(Optional<ClusterKey> key, RequestHandler handler) {
        return new LinkRole(new Gates(key, PortName.Directory.OF_LINKS, TransportThreads.UNNAMED::warn),
            Streams.LINK, Optional.empty(), LinkLimits.NONE,
            (grant, request, reply) -> handler.onRequest(request, reply));
    }

    /**
     * Returns the role of a client port, which only answers, and is unencrypted if {@code keys} is empty. The
     * {@code limits} must differ from {@code LinkLimits.NONE}; see {@link #isPort}.
     */
    public static LinkRole port(Optional<KeyWatch> keys, LinkLimits limits, ClientHandler handler) {
        return new LinkRole(gates(keys.map(list -> "a list of client keys"), PortName.Directory.OF_CLIENT_PORTS),
            Streams.KEYLESS_CLIENTS, keys, limits, handler);
    }

    /**
     * Returns the role of a client, which ignores questions. It asks on the stream of {@code key}, or unencrypted on
     * {@code Streams.KEYLESS_CLIENTS} if that is empty.
     */
    public static LinkRole client(Optional<ClientSecret> key) {
        final Gates gates = gates(key.map(ClientSecret::fingerprint), PortName.Directory.OF_CLIENTS);
        key.ifPresent(own -> gates.admit(own.stream(), own.sealSecret()));
        return new LinkRole(gates, key.map(ClientSecret::stream).orElse(Streams.KEYLESS_CLIENTS), Optional.empty(),
            LinkLimits.NONE, (grant, request, reply) -> {});
    }

    /**
     * Returns the filters that seal and check this link's datagrams with client keys. With a {@code keyName} they pass
     * nothing until a key is admitted; without one they pass only unsealed datagrams.
     */
    private static Gates gates(Optional<String> keyName, PortName.Directory ports) {
        return Gates.forClientKeys(keyName, ports, TransportThreads.UNNAMED::warn);
    }

    /** Returns whether this is the role of a client, as opposed to a client port or a link of a cluster. */
    boolean isClient() {
        return !isPort() && stream != Streams.LINK;
    }

    /** Returns whether this is the role of a client port, the only one with limits other than {@code NONE}. */
    public boolean isPort() {
        return !limits.equals(LinkLimits.NONE);
    }
}
