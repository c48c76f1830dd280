package io.balsa.kv.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.admin.NodeStatus;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.forward.Forwarder;
import io.balsa.kv.server.forward.Upstream;
import io.balsa.kv.server.forward.Upstreams;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;

/**
 * Answers {@code WAIT} and {@code WAITAOF} with the number of followers that are known to hold the client's writes. An
 * acknowledged write is on a majority, so only a client that asks for more has to wait for the leader's word.
 */
public final class ReplicationWait {
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final List<byte[]> STATUS = List.of("BALSA.STATUS".getBytes(UTF_8));

    /** Says how far the logs are, as a leader sees them. */
    private record Progress(long term, long lastIndex, long durableIndex, List<Long> matchIndexes) {
    }

    private final Replica replica;
    private final Upstreams statusLinks;
    private final ClientSocket socket;
    /** The first progress seen of the present leader: its log held the client's writes by then. Or null. */
    private Progress goal;
    private long leaders;
    private long followers;

    public ReplicationWait(Replica replica, Upstreams statusLinks, ClientSocket socket) {
        this.replica = replica;
        this.statusLinks = statusLinks;
        this.socket = socket;
    }

    /** Returns how many members hold a committed entry at least; while the voters change, by the smaller group. */
    static long majority(RaftStatus status) {
        final List<Membership.Member> members = status.members().membership().members();
        final long voters = members.stream().filter(Membership.Member::votes).count();
        final long former = members.stream().filter(Membership.Member::voted).count();
        return (former == 0 ? voters : Math.min(voters, former)) / 2 + 1;
    }

    public KvReply answer(NodeRequest.Wait request) {
        final RaftStatus status = replica.status();
        final boolean forced = status.durability() == Durability.FORCED;
        if (request.onDisk() && !forced && request.followers() > 0) {
            return KvReply.Failure.error("WAITAOF cannot count replicas with durability memory_quorum, where they "
                + "acknowledge before they force; ask for 0 replicas");
        }
        followers = majority(status) - 1;
        final long startNs = System.nanoTime();
        final long timeoutNs =
            request.timeoutMs() == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(request.timeoutMs());
        if (request.onDisk()) {
            progress().ifPresent(this::count); // the majority need not include the leader
        }
        long leftNs = timeoutNs;
        long pauseNs = 0;
        while ((leaders < request.leaders() || followers < request.followers()) && leftNs > 0
            && !socket.clientHasLeft()) {
            if (socket.isStopping()) {
                return new KvReply.Failure(KvReply.Code.UNAVAILABLE, "this node stops; wait at another one");
            }
            Threads.pause(Math.min(pauseNs, leftNs));
            progress().ifPresent(this::count);
            pauseNs = Math.clamp(2 * pauseNs, FIRST_PAUSE_NS, MAX_PAUSE_NS);
            leftNs = timeoutNs - (System.nanoTime() - startNs);
        }
        return request.onDisk() ? KvReply.Many.array(new KvReply.Int(leaders), new KvReply.Int(forced ? followers : 0))
            : new KvReply.Int(followers);
    }

    private void count(Progress now) {
        if (goal == null || goal.term != now.term) {
            goal = now;
        }
        leaders = now.durableIndex >= goal.lastIndex ? 1 : 0;
        followers = Math.max(followers, now.matchIndexes.stream().filter(index -> index >= goal.lastIndex).count());
    }

    private Optional<Progress> progress() {
        final Leadership known = replica.leadership();
        if (!known.leads()) {
            return Forwarder.leaderAddress(known).flatMap(leader -> progressAt(known.leaderId(), leader));
        }
        final RaftStatus status = replica.status();
        return status.role() != Role.LEADER ? Optional.empty() : Optional.of(new Progress(status.term(),
            status.lastIndex(), status.durableIndex(),
            status.peers().stream().map(RaftStatus.Peer::matchIndex).toList()));
    }

    private Optional<Progress> progressAt(int leaderId, HostPort leader) {
        final long deadlineNs = System.nanoTime() + ANSWER_NS;
        RespConnection connection = null;
        try {
            final Upstream upstream = statusLinks.borrow(leaderId, leader, () -> true, deadlineNs, deadlineNs);
            connection = upstream.connection;
            connection.send(STATUS);
            connection.flush();
            if (connection.receive(deadlineNs) instanceof KvReply.Bulk(byte[] json) && json != null) {
                statusLinks.giveBack(leader, upstream);
                return progressIn(NodeStatus.parse(new String(json, UTF_8)));
            }
        } catch (IOException e) {
            statusLinks.forget(leader);
        }
        if (connection != null) {
            connection.close();
        }
        return Optional.empty();
    }

    private static Optional<Progress> progressIn(NodeStatus status) {
        return Optional.of(status).filter(NodeStatus::leads).map(leader -> new Progress(leader.term(),
            leader.lastIndex(), leader.durableIndex(),
            leader.peers().stream().map(NodeStatus.Peer::matchIndex).toList()));
    }
}
