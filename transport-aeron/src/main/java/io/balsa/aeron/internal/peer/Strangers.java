package io.balsa.aeron.internal.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.balsa.aeron.Endpoint;

/**
 * Holds the connections for {@link io.balsa.raft.spi.Transport#offerAt}, and closes those that are idle. They lead to
 * nodes that are no peers, and may have the id of one. Only the loop thread uses it.
 */
public final class Strangers {
    private static final int MAX_CONNECTIONS = 16;
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(3);

    private final List<Peer> served;
    private final List<Connection> connections = new ArrayList<>();

    private static final class Connection {
        private final Peer peer;
        private long usedNs;

        private Connection(Peer peer, long nowNs) {
            this.peer = peer;
            usedNs = nowNs;
        }
    }

    /** {@code served} lists the peers whose publications the transport keeps open. Strangers are added to it. */
    public Strangers(List<Peer> served) {
        this.served = served;
    }

    /** Returns the connection to this node, which {@code connect} makes if it is new. It is empty if all are in use. */
    public Optional<Peer> use(int id, Endpoint endpoint, Supplier<Peer> connect, long nowNs) {
        for (final Connection connection : connections) {
            if (connection.peer.id() == id && connection.peer.endpoint().equals(endpoint)) {
                connection.usedNs = nowNs;
                return Optional.of(connection.peer);
            }
        }
        if (connections.size() == MAX_CONNECTIONS) {
            return Optional.empty();
        }
        final Peer peer = connect.get();
        connections.add(new Connection(peer, nowNs));
        served.add(peer);
        return Optional.of(peer);
    }

    /** Closes the connections that were unused for {@code IDLE_NS}. */
    public void closeIdle(long nowNs) {
        for (int i = connections.size() - 1; i >= 0; i--) {
            if (nowNs - connections.get(i).usedNs >= IDLE_NS) {
                final Peer peer = connections.remove(i).peer;
                served.remove(peer);
                peer.close();
            }
        }
    }
}
