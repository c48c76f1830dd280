package io.balsa.kv.server.connection;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.Request.Control;
import io.balsa.kv.server.StatusText;
import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.admin.GroupHandler;
import io.balsa.kv.server.admin.SnapshotHandler;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.server.route.LocalRoute;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;

/**
 * Answers those requests of one connection that may block: logins, and requests about users, the node, its snapshots
 * and its group.
 */
final class BlockingRequests implements AutoCloseable {
    private final Shared shared;
    private final SnapshotHandler snapshots;
    private final Permissions permissions;
    private final LoginCommands logins;
    private final NodeCommands node;

    BlockingRequests(Shared shared, Permissions permissions, LoginCommands logins, NodeCommands node) {
        this.node = node;
        this.shared = shared;
        this.permissions = permissions;
        this.logins = logins;
        this.snapshots = new SnapshotHandler(shared.replica(), shared.snapshots(), shared.requestTimeoutNs());
    }

    /**
     * Checks the client's permission, and returns the response to {@code request} or a refusal. It may block. An
     * {@code AccessRequest} goes straight to {@code logins}. Any other is refused as {@code UNCONFIRMED} if
     * {@code refreshUsersFor} is false, unless the caller holds the cluster key.
     */
    Response answer(Request request) {
        if (request instanceof AccessRequest access) {
            return logins.answer(access);
        }
        if (!permissions.caller().holdsKey() && !refreshUsersFor(request)) {
            return Response.of(LocalRoute.UNCONFIRMED);
        }
        final KvReply refusal = permissions.refusal(shared.machine().users(), request);
        if (refusal == null && request instanceof NodeRequest asked) {
            return node.answer(asked);
        }
        return Response.of(refusal != null ? refusal : execute(request));
    }

    /**
     * Tells whether this node's copy of the users is new enough to authorize {@code request}. Where necessary it first
     * refreshes the copy, which blocks. The users are <i>confirmed</i> once the node has learnt them since its start.
     *
     * <p>On a node with a cluster key, these requests always refresh: taking a snapshot, fetching its first chunk,
     * changing the members or the leader, and listing or killing clients. Most others refresh only while the users are
     * unconfirmed and the client is on another host. Later chunks refresh while the users are unconfirmed.
     *
     * <p>Without a cluster key, only fetches and changes of the members or the leader refresh, and only while the users
     * are unconfirmed. On any node, a subscription to ordinary channels passes, since the leader checks it.
     */
    private boolean refreshUsersFor(Request request) {
        final boolean hasKey = shared.access().protection().key().isPresent();
        final boolean confirmed = shared.router().usersAreConfirmed();
        final boolean suffice = switch (request) {
            case Request.OfSnapshots.Fetch fetch -> confirmed && (!hasKey || fetch.offset() > 0);
            case Request.OfSnapshots taking -> !hasKey;
            case Request.OfGroup asked when !(asked instanceof Request.OfGroup.Members) -> confirmed && !hasKey;
            case NodeRequest.Clients asked -> !hasKey;
            // the leader checks the client, and each message is checked against the users at its index
            case NodeRequest.Subscribe asked when !asked.isForEvents() -> true;
            default -> confirmed || !hasKey || permissions.isLocal();
        };
        return suffice || (shared.access().users().refresh() && areNewEnoughFor(request));
    }

    /**
     * Tells whether the refreshed users also cover a request that reaches beyond this node's applied state. A fetch
     * needs the snapshot's index to be applied. For a request about the group, a leader first waits for all
     * acknowledged changes of users, and returns false if that fails. Any other request gives true.
     */
    private boolean areNewEnoughFor(Request request) {
        return switch (request) {
            // a snapshot from the leader is on disk before its users are restored
            case Request.OfSnapshots.Fetch fetch -> fetch.index() <= shared.replica().status().appliedIndex();
            // a new leader can change the members while it still applies its log
            case Request.OfGroup asked -> !shared.replica().leadership().leads()
                || shared.access().users().catchUp(System.nanoTime() + shared.requestTimeoutNs());
            default -> true;
        };
    }

    /** Executes a permitted request about snapshots or the group, STATUS or NODES. Any other request throws. */
    private KvReply execute(Request request) {
        return switch (request) {
            case Request.OfSnapshots asked -> snapshots.answer(asked);
            case Request.OfGroup asked -> new GroupHandler(shared.replica(), shared.router(),
                Duration.ofNanos(shared.requestTimeoutNs())).answer(asked);
            case Control control when control == Control.STATUS ->
                Response.text(StatusText.json(shared.replica(), shared.machine(), shared.router().gate().limit(),
                    shared.router().gate().isFull(),
                    shared.node().paths().hindrances(shared.replica().leadership().nodeId(), Instant.now())));
            case Control control when control == Control.NODES -> otherMembers();
            default -> throw new IllegalStateException(request + " is answered at once");
        };
    }

    /** Lists where clients reach the other members. Before level 2 the members are fixed, and the list is empty. */
    private KvReply otherMembers() {
        final RaftStatus status = shared.replica().status();
        final Membership members = status.members().membership();
        final List<byte[]> addresses = new ArrayList<>();
        for (final RaftStatus.Peer peer : status.peers()) {
            if (members.level() >= Levels.MEMBERS && members.find(peer.nodeId()).isPresent()
                && !peer.advertised().isEmpty()) {
                addresses.add(peer.advertised().getBytes(StandardCharsets.UTF_8));
            }
        }
        return new KvReply.Values(addresses);
    }

    /** Ends the fetch of a snapshot, if the client has one open. */
    @Override
    public void close() {
        snapshots.close();
    }
}
