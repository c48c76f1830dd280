package io.balsa.kv.server.forward;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.admin.NodeStatus;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.route.GrowthGate;
import io.balsa.raft.RaftStatus;

/**
 * Asks a leader's followers how much heap they have for the state, so that the leader accepts no more data than each of
 * them can hold. A follower whose version reports no limit counts as unlimited. Only one thread may call {@link #ask};
 * any thread may call {@link #outOfReach}.
 */
public final class FollowerHeaps {
    private static final long TIMEOUT_NS = Duration.ofSeconds(1).toNanos();
    private static final long LOGIN_NS = Duration.ofSeconds(5).toNanos();

    private final Replica replica;
    private final GrowthGate gate;
    private final PeerPorts ports;
    /** The last limit of each member. It is kept while the member is down, since it may return. */
    private final Map<Integer, Long> limits = new HashMap<>();
    private final Map<Integer, String> failures = new ConcurrentHashMap<>();
    private final UnreachablePeers unreachable = new UnreachablePeers(
        "this leader may take more data than that node has heap for", Duration.ofSeconds(10));

    public FollowerHeaps(Replica replica, GrowthGate gate, PeerPorts ports) {
        this.replica = replica;
        this.gate = gate;
        this.ports = ports;
    }

    /**
     * Asks each connected follower for its limit, and passes the smallest known limit to the {@link GrowthGate}. It
     * blocks, and skips followers without an advertised address. If this member does not lead, it instead forgets all
     * limits and failures, and lifts the gate's limit for followers.
     *
     * @return whether this member leads and every follower that it asked has answered with its status
     */
    public boolean ask() {
        if (!replica.leadership().leads()) {
            limits.clear();
            failures.clear();
            gate.followersLimit(Long.MAX_VALUE);
            return false;
        }
        final RaftStatus status = replica.status();
        limits.keySet().retainAll(status.peers().stream().map(RaftStatus.Peer::nodeId).toList()); // others have left
        failures.keySet().retainAll(
            status.peers().stream().filter(RaftStatus.Peer::connected).map(RaftStatus.Peer::nodeId).toList());
        boolean known = true;
        for (final RaftStatus.Peer peer : status.peers()) {
            if (peer.connected() && !peer.advertised().isEmpty()) {
                final Optional<Long> limit = limitOf(peer.nodeId(), HostPort.parse(peer.advertised()));
                limit.ifPresent(bytes -> limits.put(peer.nodeId(), bytes));
                known &= limit.isPresent();
            }
        }
        gate.followersLimit(limits.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE));
        return known;
    }

    /** Returns, by member id, why the last request to the client port of a connected follower failed. */
    public Map<Integer, String> outOfReach() {
        return Map.copyOf(failures);
    }

    /**
     * Asks {@code peer}, over a new connection, for the bytes that its state may take. Returns empty if no readable
     * status came. An I/O failure is recorded in {@code failures} and {@code unreachable}, and any answer from that
     * peer clears the record.
     */
    private Optional<Long> limitOf(int peer, HostPort address) {
        final long nowNs = System.nanoTime();
        try {
            final Optional<NodeStatus> status = ports.statusOf(peer, address, nowNs + TIMEOUT_NS, nowNs + LOGIN_NS);
            unreachable.reached(peer, address);
            failures.remove(peer);
            return status.map(NodeStatus::stateLimit);
        } catch (IOException e) {
            failures.put(peer, unreachable.failed(peer, address, e, false, System.nanoTime()));
            return Optional.empty(); // it is asked again
        }
    }
}
