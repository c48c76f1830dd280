package io.balsa.kv.server;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.Request.Control;
import io.balsa.kv.store.KvReply;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;

/** Answers those requests of one connection that may have to wait: about the node, its snapshots and its group. */
final class BlockingRequests implements AutoCloseable {
    private final RespServer.Shared shared;
    private final SnapshotDesk snapshots;

    BlockingRequests(RespServer.Shared shared) {
        this.shared = shared;
        this.snapshots = new SnapshotDesk(shared.replica(), shared.snapshots(), shared.requestDeadlineNs());
    }

    KvReply answer(Request request) {
        return switch (request) {
            case Request.OfSnapshots asked -> snapshots.answer(asked);
            case Request.OfGroup asked -> new GroupDesk(shared.replica(), shared.router(),
                Duration.ofNanos(shared.requestDeadlineNs())).answer(asked);
            case Control control when control == Control.STATUS -> text(StatusText.json(shared.replica().status(),
                shared.replica().standing(), shared.machine(), shared.router().gate().limit(),
                shared.replica().sealStatus()));
            case Control control when control == Control.INFO -> text(StatusText.info(shared.replica().status(),
                shared.machine().sessionCount(), shared.machine().view().map().size()));
            case Control control when control == Control.NODES -> otherMembers();
            default -> throw new IllegalStateException(request + " is answered at once");
        };
    }

    /** Lists where clients reach the other members. Before level 2 the members are fixed, and the list is empty. */
    private KvReply otherMembers() {
        final RaftStatus status = shared.router().recentStatus();
        final Membership members = status.members().membership();
        final List<byte[]> addresses = new ArrayList<>();
        for (final RaftStatus.Peer peer : status.peers()) {
            if (members.level() > 1 && members.find(peer.nodeId()).isPresent() && !peer.advertised().isEmpty()) {
                addresses.add(peer.advertised().getBytes(StandardCharsets.UTF_8));
            }
        }
        return new KvReply.Values(addresses);
    }

    private static KvReply text(String text) {
        return new KvReply.Bulk(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        snapshots.close();
    }
}
