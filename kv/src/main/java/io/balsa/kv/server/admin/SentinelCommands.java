package io.balsa.kv.server.admin;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest.Sentinel;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.forward.Forwarder;
import io.balsa.kv.server.forward.PeerPorts;
import io.balsa.kv.server.net.Response;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.Threads;

/**
 * Answers as a Redis Sentinel would: the leader is the master, and every member is a sentinel. The list of replicas is
 * empty, because a follower cannot tell which other followers are alive and libraries would read from dead ones. No
 * answer names a {@linkplain PeerPorts foreign} address.
 */
public final class SentinelCommands {
    /** Covers a usual election, and is shorter than the default timeouts of the libraries. */
    private static final long ELECTION_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** After an error a library asks its next sentinel; after an empty answer some give up. */
    private static final KvReply NO_LEADER =
        new KvReply.Failure(KvReply.Code.UNAVAILABLE, "no leader is known here; ask another node");

    private static final KvReply REMOVED =
        new KvReply.Failure(KvReply.Code.UNAVAILABLE, "this node was removed from its cluster; ask another node");

    private final Replica replica;
    private final HostPort self;
    private final PeerPorts ports;

    public SentinelCommands(Replica replica, HostPort self, PeerPorts ports) {
        this.replica = replica;
        this.self = self;
        this.ports = ports;
    }

    /** Returns where clients reach this node. */
    public HostPort self() {
        return self;
    }

    /** Returns where clients reach the leader, which may be this node. It is empty for a foreign address. */
    public Optional<HostPort> leader(Leadership known) {
        return advertisedLeader(known).filter(address -> ports.refusalOf(address).isEmpty());
    }

    /** Returns the address that the leader advertises, even a foreign one. */
    public Optional<HostPort> advertisedLeader(Leadership known) {
        return known.leads() ? Optional.of(self) : Forwarder.leaderAddress(known);
    }

    /** Names a member with 40 hexadecimal digits. */
    public static String runId(RaftStatus status, int nodeId) {
        return String.format(Locale.ROOT, "%016x%024x", status.clusterId(), nodeId);
    }

    /** May wait for an election. */
    public KvReply answer(Sentinel request) {
        if (request != Sentinel.MYID && replica.status().removed()) {
            return REMOVED;
        }
        return switch (request) {
            case MASTER_ADDRESS -> leader(awaitLeader())
                .map(at -> Response.texts(List.of(at.host(), Integer.toString(at.port())))).orElseGet(this::noMaster);
            case MASTER -> master(awaitLeader()).orElseGet(this::noMaster);
            case MASTERS -> new KvReply.Many(KvReply.Shape.ARRAY, master(awaitLeader()).stream().toList());
            case REPLICAS -> KvReply.Many.array();
            case SENTINELS -> sentinels(replica.status());
            case MYID -> Response.text(runId(replica.status(), replica.leadership().nodeId()));
        };
    }

    private KvReply noMaster() {
        return advertisedLeader(replica.leadership()).flatMap(ports::refusalOf)
            .<KvReply>map(why -> new KvReply.Failure(KvReply.Code.UNAVAILABLE, why)).orElse(NO_LEADER);
    }

    private Leadership awaitLeader() {
        final long startNs = System.nanoTime();
        while (advertisedLeader(replica.leadership()).isEmpty() && System.nanoTime() - startNs < ELECTION_NS) {
            Threads.pause(POLL_NS);
        }
        return replica.leadership();
    }

    private Optional<KvReply> master(Leadership known) {
        final RaftStatus status = replica.status();
        return leader(known).map(address -> Response.map(
            "name", Sentinel.MASTER_NAME,
            "ip", address.host(),
            "port", address.port(),
            "runid", runId(status, known.leaderId()),
            "flags", "master",
            "role-reported", "master",
            "config-epoch", known.term(),
            "num-slaves", 0,
            "num-other-sentinels", others(status).count(),
            "quorum", ReplicationWait.majority(status)));
    }

    private Stream<RaftStatus.Peer> others(RaftStatus status) {
        return status.peers().stream().filter(peer -> !peer.advertised().isEmpty())
            .filter(peer -> ports.refusalOf(HostPort.parse(peer.advertised())).isEmpty());
    }

    private KvReply sentinels(RaftStatus status) {
        return new KvReply.Many(KvReply.Shape.ARRAY, others(status).map(peer -> sentinel(status, peer)).toList());
    }

    private static KvReply sentinel(RaftStatus status, RaftStatus.Peer peer) {
        final HostPort address = HostPort.parse(peer.advertised());
        final String id = runId(status, peer.nodeId());
        return Response.map("name", id, "ip", address.host(), "port", address.port(), "runid", id,
            "flags", peer.connected() ? "sentinel" : "s_down,sentinel,disconnected");
    }
}
