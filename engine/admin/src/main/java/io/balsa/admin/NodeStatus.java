package io.balsa.admin;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.balsa.aeron.SealStatus;
import io.balsa.node.GroupMembers;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Storage;

/**
 * Holds what one node says of itself. The components are the fields of {@code status --json}, which
 * {@code docs/operations.md} describes. While all is well, {@code quorumTrouble}, {@code snapshotFailure},
 * {@code mismatch} and {@code failure} are null. The components of {@link Store} are null on a MapReduce coordinator. A
 * version that supports only level 1 sends no {@code members}, {@code level}, {@code seal} or state size.
 */
public record NodeStatus(int id, Role role, long term, int leader, long firstIndex, long lastIndex, long durableIndex,
                         long commitIndex, long appliedIndex, boolean voter, String standing, Durability durability,
                         long unforced, String quorumTrouble, String clusterId, long elections, List<Peer> peers,
                         long snapshotIndex, long snapshotsTaken, long snapshotsInstalled, boolean snapshotWriting,
                         long snapshotReceived, long snapshotReceiving, String snapshotFailure, Long sessions,
                         Long keys, Long stateBytes, Long stateLimit, long framesDropped, long sendsRefused,
                         SealStatus seal, long checkIndex, String stateHash, long agreedIndex, String mismatch,
                         long slowApplies, long slowestApplyMs, List<RaftStatus.Stage> stages, int level,
                         long membersIndex, boolean changing, List<GroupMembers.Member> members, boolean removed,
                         String failure, List<Hindrance> hindrances) {
    public NodeStatus {
        peers = Objects.requireNonNullElse(peers, List.of());
        seal = Objects.requireNonNullElse(seal, SealStatus.NONE);
        members = Objects.requireNonNullElse(members, List.of());
        hindrances = Objects.requireNonNullElse(hindrances, List.of());
    }

    /**
     * Another member, as in {@link RaftStatus.Peer}.
     *
     * @param resp where clients reach it; empty until it was heard
     */
    public record Peer(int id, long matchIndex, long nextIndex, boolean streaming, boolean connected, String resp) {
    }

    /** Holds the size of a key/value store. */
    public record Store(Long sessions, Long keys, Long stateBytes, Long stateLimit) {
        /** Describes a node that has no store. */
        public static final Store NONE = new Store(null, null, null, null);
    }

    /**
     * Describes a running node.
     *
     * @param opened the voting status that the node's directory stored at the start
     */
    public static NodeStatus of(RaftStatus status, Storage.Standing opened, SealStatus seal, Store store,
                                List<Hindrance> hindrances) {
        final GroupMembers group = GroupMembers.of(status);
        final RaftStatus.Snapshots snapshots = status.snapshots();
        final RaftStatus.StateCheck check = status.stateCheck();
        final List<Peer> peers = status.peers().stream().map(peer -> new Peer(peer.nodeId(), peer.matchIndex(),
            peer.nextIndex(), peer.streaming(), peer.connected(), peer.advertised())).toList();
        return new NodeStatus(status.nodeId(), status.role(), status.term(), status.leaderId(), snapshots.firstIndex(),
            status.lastIndex(), status.durableIndex(), status.commitIndex(), status.appliedIndex(), status.voter(),
            standing(status, opened), status.durability(), status.lastIndex() - status.durableIndex(),
            trouble(status.quorumTrouble()), group.clusterId(), status.elections(), peers, snapshots.index(),
            snapshots.taken(), snapshots.installed(), snapshots.writing(), snapshots.received(), snapshots.receiving(),
            trouble(snapshots.failure()), store.sessions, store.keys, store.stateBytes, store.stateLimit,
            status.framesDropped(), status.sendsRefused(), seal, check.index(), Long.toHexString(check.hash()),
            check.agreedIndex(), trouble(check.mismatch()), status.slowApplies().count(),
            status.slowApplies().longestMs(), status.stages(), group.level(), group.membersIndex(), group.changing(),
            group.members(), status.removed(), trouble(status.failure()), hindrances);
    }

    /** Reads the status of a node of any version. */
    public static NodeStatus parse(String json) {
        return Json.read(json, NodeStatus.class);
    }

    /** Returns whether the node believes that it is the leader. */
    public boolean leads() {
        return role == Role.LEADER;
    }

    /**
     * Returns the node's voting status as a word. A node that the group removed, or made a learner, is reported as
     * such, whatever {@code opened} says.
     */
    private static String standing(RaftStatus status, Storage.Standing opened) {
        if (status.removed()) {
            return "removed";
        }
        final boolean learns = status.members().membership().find(status.nodeId())
            .filter(self -> !self.votes() && !self.voted() && !self.willVote()).isPresent();
        return learns ? "learner" : Json.name(status.voter() ? Storage.Standing.VOTER : opened);
    }

    /** Returns {@code message} with command-line options in place of API names, or null if it is empty. */
    private static String trouble(Optional<String> message) {
        return message.map(OptionNames::translate).orElse(null);
    }
}
