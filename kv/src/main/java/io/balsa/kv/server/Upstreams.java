package io.balsa.kv.server;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;

/** Idle connections to other nodes, for any thread to borrow for one round. */
final class Upstreams implements AutoCloseable {
    private static final int MAX_IDLE = 64;

    private final Map<HostPort, ArrayDeque<Upstream>> idle = new HashMap<>();
    private final ForwardedReplies replies;
    private final Connector connector;
    private final UnreachablePeers unreachable =
        new UnreachablePeers("requests that this node passes on to it fail", Duration.ofSeconds(3));
    private final RareWarning silences = new RareWarning();
    private boolean closed;

    /** Keeps {@code replyBytes} for long answers on their way through this node. */
    Upstreams(long replyBytes, Connector connector) {
        this.connector = connector;
        replies = new ForwardedReplies(replyBytes);
    }

    ForwardedReplies replies() {
        return replies;
    }

    /** Returns an idle connection, or else a new one. The exception names peer, port and likely cause. */
    Upstream borrow(int peer, HostPort address, long answerByNs, long loginByNs) throws IOException {
        synchronized (this) {
            final ArrayDeque<Upstream> free = idle.get(address);
            if (free != null && !free.isEmpty()) {
                return free.pop();
            }
        }
        try {
            final RespConnection connection = connector.open(address, answerByNs, loginByNs);
            unreachable.reached(peer, address);
            return new Upstream(connection, System.nanoTime());
        } catch (IOException e) {
            throw new IOException(unreachable.failed(peer, address, e, answerByNs == loginByNs, System.nanoTime()), e);
        }
    }

    /** Takes back a connection that has no reply outstanding. */
    void giveBack(HostPort address, Upstream upstream) {
        try {
            upstream.end();
        } catch (IOException e) {
            upstream.connection.close();
            return;
        }
        synchronized (this) {
            final ArrayDeque<Upstream> free = idle.computeIfAbsent(address, a -> new ArrayDeque<>());
            if (!closed && free.size() < MAX_IDLE) {
                free.push(upstream);
                return;
            }
        }
        upstream.connection.close();
    }

    /** Logs that a connection was found dead. */
    void fellSilent(int peer, HostPort address, IOException failure) {
        silences.log(System.nanoTime(), "a connection to node " + peer + " at TCP " + address + " is dead ("
            + failure.getMessage() + "); its requests are repeated on a new one. Unless that node has stopped or "
            + "paused, check for a firewall or NAT that forgets connections");
    }

    /** Forgets the idle connections to a node that one of them was lost to: they are likely dead as well. */
    void forget(HostPort address) {
        final ArrayDeque<Upstream> dead;
        synchronized (this) {
            dead = idle.remove(address);
        }
        if (dead != null) {
            dead.forEach(kept -> kept.connection.close());
        }
    }

    @Override
    public void close() {
        final Map<HostPort, ArrayDeque<Upstream>> left;
        synchronized (this) {
            closed = true;
            left = Map.copyOf(idle);
            idle.clear();
        }
        left.values().forEach(connections -> connections.forEach(kept -> kept.connection.close()));
    }
}
