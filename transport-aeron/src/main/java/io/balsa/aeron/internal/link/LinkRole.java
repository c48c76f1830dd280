package io.balsa.aeron.internal.link;

import java.util.Optional;

import io.balsa.aeron.ClientHandler;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.RequestHandler;
import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.Streams;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.seal.Gates;
import io.balsa.aeron.internal.seal.PortName;

/**
 * Holds what differs between a link of a cluster, a client port and a client.
 *
 * @param stream carries the link's questions; a port with keys answers on the streams of those keys
 */
public record LinkRole(Gates gates, int stream, Optional<KeyWatch> keys, LinkLimits limits, ClientHandler handler) {
    public static LinkRole inCluster(Optional<ClusterKey> key, RequestHandler handler) {
        return new LinkRole(new Gates(key, PortName.Directory.OF_LINKS, TransportThreads.UNNAMED::warn),
            Streams.LINK, Optional.empty(), LinkLimits.NONE,
            (grant, request, reply) -> handler.onRequest(request, reply));
    }

    public static LinkRole port(Optional<KeyWatch> keys, LinkLimits limits, ClientHandler handler) {
        return new LinkRole(gates(keys.map(list -> "a list of client keys"), PortName.Directory.OF_CLIENT_PORTS),
            Streams.KEYLESS_CLIENTS, keys, limits, handler);
    }

    public static LinkRole client(Optional<ClientSecret> key) {
        final Gates gates = gates(key.map(ClientSecret::fingerprint), PortName.Directory.OF_CLIENTS);
        key.ifPresent(own -> gates.admit(own.stream(), own.sealSecret()));
        return new LinkRole(gates, key.map(ClientSecret::stream).orElse(Streams.KEYLESS_CLIENTS), Optional.empty(),
            LinkLimits.NONE, (grant, request, reply) -> {});
    }

    private static Gates gates(Optional<String> keyName, PortName.Directory ports) {
        return Gates.forClientKeys(keyName, ports, TransportThreads.UNNAMED::warn);
    }

    boolean isClient() {
        return !isPort() && stream != Streams.LINK;
    }

    public boolean isPort() {
        return !limits.equals(LinkLimits.NONE);
    }
}
