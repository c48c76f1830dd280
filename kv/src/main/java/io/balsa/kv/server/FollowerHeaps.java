package io.balsa.kv.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

import com.google.gson.JsonParseException;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;

/**
 * Asks the followers of a leader how much heap they have for the state, so that it takes no more than all of them can
 * hold. One of a version that does not say counts for nothing. For one thread.
 */
final class FollowerHeaps {
    private static final long PATIENCE_NS = Duration.ofSeconds(1).toNanos();
    private static final long LOGIN_NS = Duration.ofSeconds(5).toNanos();
    private static final List<byte[]> STATUS = List.of("BALSA.STATUS".getBytes(StandardCharsets.US_ASCII));

    private final Replica replica;
    private final GrowthGate gate;
    private final Connector connector;
    /** What each member said last: one that is away will come back. */
    private final Map<Integer, Long> limits = new HashMap<>();
    private final UnreachablePeers unreachable = new UnreachablePeers(
        "this leader may take more data than that node has heap for", Duration.ofSeconds(10));

    FollowerHeaps(Replica replica, GrowthGate gate, Connector connector) {
        this.replica = replica;
        this.gate = gate;
        this.connector = connector;
    }

    /**
     * Asks all once, if this node leads.
     *
     * @return whether it leads and all that it hears have answered
     */
    boolean ask() {
        final RaftStatus status = replica.status();
        if (status.role() != Role.LEADER) {
            limits.clear();
            gate.followersLimit(Long.MAX_VALUE);
            return false;
        }
        limits.keySet().retainAll(status.peers().stream().map(RaftStatus.Peer::nodeId).toList()); // others have left
        boolean known = true;
        for (final RaftStatus.Peer peer : status.peers()) {
            if (peer.connected() && !peer.advertised().isEmpty()) {
                final OptionalLong limit = limitOf(peer.nodeId(), HostPort.parse(peer.advertised()));
                limit.ifPresent(bytes -> limits.put(peer.nodeId(), bytes));
                known &= limit.isPresent();
            }
        }
        gate.followersLimit(limits.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE));
        return known;
    }

    private OptionalLong limitOf(int peer, HostPort address) {
        final long nowNs = System.nanoTime();
        try (RespConnection connection = connector.open(address, nowNs + PATIENCE_NS, nowNs + LOGIN_NS)) {
            connection.send(STATUS);
            connection.flush();
            final KvReply reply = connection.receive(System.nanoTime() + PATIENCE_NS);
            unreachable.reached(peer, address);
            return reply instanceof KvReply.Bulk(byte[] json) && json != null
                ? OptionalLong.of(StatusText.stateLimitIn(new String(json, StandardCharsets.UTF_8)))
                : OptionalLong.empty();
        } catch (IOException e) {
            unreachable.failed(peer, address, e, false, System.nanoTime());
            return OptionalLong.empty(); // it is asked again
        } catch (JsonParseException e) {
            return OptionalLong.empty();
        }
    }
}
