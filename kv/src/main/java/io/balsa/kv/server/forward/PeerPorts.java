package io.balsa.kv.server.forward;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.admin.NodeStatus;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.OtherClusterException;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.resp.StatusReply;
import io.balsa.kv.server.Replica;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Levels;

/**
 * Connects to the client ports that members advertise, and refuses those at which another cluster answers. Such an
 * address counts as <i>foreign</i> until a connection to it passes the check. For any thread.
 */
public final class PeerPorts {
    private static final long SURVEY_TIMEOUT_NS = Duration.ofSeconds(2).toNanos();

    private final Replica replica;
    private final Connector connector;
    /** The refusal of each foreign address. {@link #survey} drops those that members have ceased to advertise. */
    private final Map<HostPort, String> foreign = new ConcurrentHashMap<>();
    /** Whether a member has proved the key, and told that {@link Levels#KEYED_LINKS} is committed. */
    private volatile boolean wasToldOfKeyedLinks;

    private record Checked(RespConnection connection, StatusReply status) {
    }

    public PeerPorts(Replica replica, Connector connector) {
        this.replica = replica;
        this.connector = connector;
    }

    /**
     * Tells whether {@link Levels#KEYED_LINKS} is committed. A node that lags learns that from the members that it
     * connects to. Does not wait.
     */
    public boolean hasKeyedLinks() {
        return wasToldOfKeyedLinks || replica.leadership().level() >= Levels.KEYED_LINKS;
    }

    /** Tells whether connections must have TLS under the cluster key. Does not wait. */
    boolean usesKeyTls() {
        return connector.usesKeyTls();
    }

    /** Returns a line with the address and both cluster ids if {@code address} is foreign. Does not wait. */
    public Optional<String> refusalOf(HostPort address) {
        return Optional.ofNullable(foreign.get(address));
    }

    /**
     * Checks the addresses of all peers, and {@code own}, so that a foreign one is known before its member is elected.
     * A Redis client that Sentinel has sent there would stay. It blocks.
     */
    public void survey(Optional<HostPort> own) {
        final Set<HostPort> addresses = new HashSet<>();
        own.ifPresent(addresses::add);
        for (final RaftStatus.Peer peer : replica.status().peers()) {
            if (!peer.advertised().isEmpty()) {
                addresses.add(HostPort.parse(peer.advertised()));
            }
        }
        foreign.keySet().retainAll(addresses);
        for (final HostPort address : addresses) {
            final long deadlineNs = System.nanoTime() + SURVEY_TIMEOUT_NS;
            try {
                open(address, deadlineNs, deadlineNs).close();
            } catch (IOException e) {
                // LeaderPath and FollowerHeaps report the faults of these ports
            }
        }
    }

    long term() {
        return replica.leadership().term();
    }

    /** Connects as {@link Connector#open(HostPort, long, long)} does, with one more round trip for the cluster id. */
    RespConnection open(HostPort address, long answerByNs, long loginByNs) throws IOException {
        return check(address, answerByNs, loginByNs).connection;
    }

    /**
     * Asks member {@code id} for its status over a new connection. Returns empty if it tells none that this version can
     * read.
     *
     * @throws IOException if the exchange fails or times out, or the status is of another member or another cluster
     */
    Optional<NodeStatus> statusOf(int id, HostPort address, long answerByNs, long loginByNs) throws IOException {
        final Checked checked = check(address, answerByNs, loginByNs);
        checked.connection.close();
        try {
            final Optional<NodeStatus> status = checked.status.json().map(NodeStatus::parse);
            if (status.isPresent() && status.get().id() != id) {
                throw new IOException("node " + status.get().id() + " answers there: check --advertise of node " + id);
            }
            return status;
        } catch (RuntimeException e) { // not all that Gson throws is its own, and a peer's reply must not end this node
            return Optional.empty();
        }
    }

    private Checked check(HostPort address, long answerByNs, long loginByNs) throws IOException {
        try {
            final Checked checked = connect(address, answerByNs, loginByNs);
            foreign.remove(address);
            return checked;
        } catch (OtherClusterException e) {
            foreign.put(address, String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private Checked connect(HostPort address, long answerByNs, long loginByNs) throws IOException {
        final long timeoutNs = answerByNs - System.nanoTime();
        final RespConnection connection = connector.open(address, address.resolved(), answerByNs, loginByNs,
            Optional.empty(), OptionalLong.of(replica.clusterId()));
        try {
            final StatusReply status = StatusReply.ask(connection, Math.min(loginByNs, System.nanoTime() + timeoutNs));
            status.requireCluster(replica.clusterId(), address);
            if (connection.provedLevel() >= Levels.KEYED_LINKS) {
                wasToldOfKeyedLinks = true;
            }
            return new Checked(connection, status);
        } catch (IOException | RuntimeException | Error e) {
            connection.close();
            throw e;
        }
    }
}
