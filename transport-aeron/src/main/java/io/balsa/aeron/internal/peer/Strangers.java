package io.balsa.aeron.internal.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

import io.balsa.aeron.Endpoint;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the connections for {@link io.balsa.raft.spi.Transport#offerAt}, and closes those that are idle. They lead to
 * nodes that are no peers, and may have the id of one. Only the loop thread uses it.
 *
 * <p>A new connection refuses frames, and may be closed again before the next one comes. So it holds the last frame
 * that it refused, and offers that again until it closes.
 */
public final class Strangers {
    private static final int MAX_CONNECTIONS = 16;
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(3);

    private final List<Peer> served;
    private final BiPredicate<Peer, DirectBuffer> send;
    private final List<Connection> connections = new ArrayList<>();

    private static final class Connection {
        private final Peer peer;
        private long usedNs;
        private Optional<DirectBuffer> unsent = Optional.empty();

        private Connection(Peer peer, long nowNs) {
            this.peer = peer;
            usedNs = nowNs;
        }
    }

    /**
     * {@code served} lists the peers whose publications the transport keeps open. Strangers are added to it.
     * {@code send} offers a control frame, and returns whether it was accepted.
     */
    public Strangers(List<Peer> served, BiPredicate<Peer, DirectBuffer> send) {
        this.send = send;
        this.served = served;
    }

    /** Returns the connection to this node, which {@code connect} makes if it is new. It is empty if all are in use. */
    public Optional<Peer> use(int id, Endpoint endpoint, Supplier<Peer> connect, long nowNs) {
        for (final Connection connection : connections) {
            if (connection.peer.id() == id && connection.peer.endpoint().equals(endpoint)) {
                connection.usedNs = nowNs;
                connection.unsent = Optional.empty();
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

    /** Keeps a copy of a refused frame and returns true, if {@code node} is a stranger. */
    public boolean hold(Peer node, DirectBuffer buffer, int offset, int length) {
        for (final Connection connection : connections) {
            if (connection.peer.equals(node)) {
                final byte[] frame = new byte[length];
                buffer.getBytes(offset, frame);
                connection.unsent = Optional.of(new UnsafeBuffer(frame));
                return true;
            }
        }
        return false;
    }

    /** Offers the held frames again, and closes the connections that were unused for {@code IDLE_NS}. */
    public void poll(long nowNs) {
        for (int i = connections.size() - 1; i >= 0; i--) {
            final Connection connection = connections.get(i);
            if (connection.unsent.isPresent() && send.test(connection.peer, connection.unsent.get())) {
                connection.unsent = Optional.empty();
                connection.usedNs = nowNs;
            }
            if (nowNs - connection.usedNs >= IDLE_NS) {
                final Peer peer = connections.remove(i).peer;
                served.remove(peer);
                peer.close();
            }
        }
    }
}
