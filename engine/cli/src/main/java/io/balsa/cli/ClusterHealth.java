package io.balsa.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.admin.DirectoryNotices;
import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.node.GroupMembers;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Storage;

/**
 * Judges a cluster by its progress between two readings. A member is well when it has applied, by the later one, all
 * that the leader's log held at the earlier one, nothing keeps it from serving clients, and its last snapshot has not
 * failed.
 *
 * @param leader  the id of the one that leads; empty where none is known
 * @param members all of them, learners included; empty without a leader
 * @param faults  one for each member that is not well; without a leader, for each that is missing or hindered
 */
record ClusterHealth(Optional<Integer> leader, List<GroupMembers.Member> members, List<Fault> faults) {
    /** A call of the state machine that has run for this long counts as hung. */
    private static final long HUNG_MS = 5_000;

    /** Says why a member is not well. */
    record Fault(int node, String why, Kind kind) {
    }

    /** Says what a fault means for the check. */
    enum Kind {
        /** The member does not count towards a majority. */
        ABSENT,
        /** The member does not count now, but a reading a moment later may find it well, as under load. */
        HELD_UP,
        /** The member serves, so only the check of all members fails. */
        AT_RISK,
        /** The member serves, and the check of all members waits until its state is compared. */
        UNCOMPARED
    }

    /** Judges the answers of the nodes that could be asked, all of one cluster. Both readings may be the same. */
    static ClusterHealth of(List<NodeStatus> earlier, List<NodeStatus> answers) {
        final Optional<NodeStatus> leading = leaderOf(answers);
        if (leading.isEmpty()) {
            return new ClusterHealth(Optional.empty(), List.of(), missing(answers));
        }
        final NodeStatus leader = leading.get();
        // A new leader may have dropped the end of its predecessor's log.
        final long due = Math.min(leader.lastIndex(), leaderOf(earlier).orElse(leader).lastIndex());
        final List<NodeStatus> ours = answers.stream().filter(node -> !node.removed()).toList();
        final List<GroupMembers.Member> members = membersOf(leader);
        final List<Fault> faults = new ArrayList<>();
        for (final GroupMembers.Member member : members) {
            final Optional<NodeStatus> own = ours.stream().filter(node -> node.id() == member.id()).findFirst();
            absence(member, own, leader)
                .or(() -> hindrance(member.id(), ours))
                .or(() -> own.flatMap(node -> refusal(node, leader)))
                .or(() -> own.flatMap(node -> hang(node, earlier)))
                .or(() -> lag(member.id(), own, leader, due))
                .or(() -> own.flatMap(ClusterHealth::risk))
                .ifPresent(faults::add);
        }
        return new ClusterHealth(Optional.of(leader.id()), members, faults);
    }

    /** Without a leader, returns the members of the newest list that have stopped, are hindered or sent no status. */
    private static List<Fault> missing(List<NodeStatus> answers) {
        final List<Fault> faults = new ArrayList<>();
        answers.stream().max(Comparator.comparingLong(NodeStatus::membersIndex)).ifPresent(newest -> {
            for (final GroupMembers.Member member : membersOf(newest)) {
                final Optional<NodeStatus> own = answers.stream().filter(node -> node.id() == member.id()).findFirst();
                if (own.isEmpty()) {
                    faults.add(new Fault(member.id(), "gave no status", Kind.ABSENT));
                } else if (own.get().failure() != null) {
                    faults.add(new Fault(member.id(), "has stopped: " + own.get().failure(), Kind.ABSENT));
                } else {
                    hindrance(member.id(), List.of(own.get()))
                        .ifPresent(known -> faults.add(new Fault(known.node, known.why, Kind.ABSENT)));
                }
            }
        });
        return faults;
    }

    private static Optional<NodeStatus> leaderOf(List<NodeStatus> answers) {
        return answers.stream().filter(node -> node.leads() && node.failure() == null)
            .max(Comparator.comparingLong(NodeStatus::term));
    }

    /** A newcomer without a membership names only its peers, which count as voters. */
    private static List<GroupMembers.Member> membersOf(NodeStatus node) {
        return !node.members().isEmpty() ? node.members()
            : Stream.concat(Stream.of(node.id()), node.peers().stream().map(NodeStatus.Peer::id))
                .map(id -> new GroupMembers.Member(id, GroupMembers.Role.VOTER, "", "")).toList();
    }

    private static Optional<Fault> absence(GroupMembers.Member member, Optional<NodeStatus> own, NodeStatus leader) {
        final int id = member.id();
        if (own.map(NodeStatus::failure).isPresent()) {
            return Optional.of(new Fault(id, "has stopped: " + own.get().failure(), Kind.ABSENT));
        }
        if (id != leader.id() && leader.peers().stream().noneMatch(peer -> peer.id() == id && peer.connected())) {
            // A member that waits for the force of a vote is silent, and only it knows why.
            final String cause = hindrance(id, own.stream().toList()).map(known -> ", and " + known.why).orElse("");
            return Optional.of(new Fault(id, "is not heard by the leader" + cause, Kind.ABSENT));
        }
        return missingVote(member, own, leader).map(why -> new Fault(id, why, Kind.ABSENT));
    }

    /** Says why a member that should vote does not, with the cure where waiting is none. */
    private static Optional<String> missingVote(GroupMembers.Member member, Optional<NodeStatus> own,
                                                NodeStatus leader) {
        final String name = "node " + member.id();
        final Optional<String> byLeader = Stream.ofNullable(leader.quorumTrouble())
            .flatMap(trouble -> Stream.of(trouble.split("; ", -1)))
            .filter(part -> part.startsWith(name + " never votes")).findFirst();
        final boolean lacksVote = member.role() == GroupMembers.Role.JOINING
            || (member.role().votes() && !own.map(NodeStatus::voter).orElse(byLeader.isEmpty()));
        if (!lacksVote) {
            return Optional.empty();
        }
        // The trouble is reported only after two election timeouts.
        final Optional<String> byStanding = own.map(NodeStatus::standing)
            .filter(Json.name(Storage.Standing.FOLLOWER)::equals).map(any -> DirectoryNotices.neverVotes(name));
        return Optional.of(own.map(NodeStatus::quorumTrouble).or(() -> byLeader).or(() -> byStanding)
            .map(why -> why.startsWith(name + " ") ? why.substring(name.length() + 1) : "does not vote: " + why)
            .orElse("does not vote yet"));
    }

    /** Says why a member that keeps up refuses its callers. The leader's long advice is not repeated. */
    private static Optional<Fault> refusal(NodeStatus node, NodeStatus leader) {
        final boolean repeatsLeader = node.id() != leader.id() && leader.mismatch() != null;
        return Optional.ofNullable(node.mismatch()).map(mismatch -> repeatsLeader ? "the states differ" : mismatch)
            .or(() -> Optional.ofNullable(node.quorumTrouble())
                .filter(trouble -> trouble.startsWith(ChangeRefusals.NO_VERSION)))
            .map(why -> new Fault(node.id(), "reports that " + why, Kind.HELD_UP));
    }

    /** A hung read causes no lag in a quiet group. It shows as a slowest call that grows without a further one. */
    private static Optional<Fault> hang(NodeStatus node, List<NodeStatus> earlier) {
        return earlier.stream()
            .filter(before -> before.id() == node.id() && mayHang(before) && node.slowApplies() == before.slowApplies()
                && node.slowestApplyMs() > before.slowestApplyMs() && node.appliedIndex() == before.appliedIndex())
            .findFirst().map(before -> new Fault(node.id(), "has been in one call of its state machine for "
                + node.slowestApplyMs() / 1000 + " s", Kind.HELD_UP));
    }

    /** Returns whether only a second reading can tell if this member's state machine hangs. */
    static boolean mayHang(NodeStatus node) {
        return node.slowestApplyMs() >= HUNG_MS;
    }

    private static Optional<Fault> risk(NodeStatus node) {
        return Optional.ofNullable(node.snapshotFailure()).map(failure -> new Fault(node.id(),
            "could not take a snapshot: " + failure + " (it is well again after its next snapshot)", Kind.AT_RISK))
            .or(() -> node.checkIndex() >= 0 ? Optional.empty()
                : Optional.of(new Fault(node.id(), "has started, and its state is not compared yet", Kind.UNCOMPARED)));
    }

    private static Optional<Fault> hindrance(int id, List<NodeStatus> answers) {
        return answers.stream().flatMap(node -> node.hindrances().stream()).filter(known -> known.node() == id)
            .findFirst().map(known -> new Fault(id, known.why(), Kind.HELD_UP));
    }

    private static Optional<Fault> lag(int id, Optional<NodeStatus> own, NodeStatus leader, long due) {
        if (id == leader.id() && leader.commitIndex() < due) {
            return Optional.of(new Fault(id, "cannot commit entry " + (leader.commitIndex() + 1), Kind.HELD_UP));
        }
        return leader.peers().stream().filter(peer -> peer.id() == id && peer.matchIndex() < due).findFirst()
            .map(peer -> "is behind, at entry " + peer.matchIndex() + " of " + leader.lastIndex())
            .or(() -> own.filter(node -> node.appliedIndex() < Math.min(due, leader.commitIndex()))
                .map(node -> "has applied only " + node.appliedIndex() + " of " + leader.commitIndex() + " entries"))
            .or(() -> own.filter(node -> node.leader() != leader.id()).map(node -> "does not follow the leader"))
            .map(why -> new Fault(id, why, Kind.HELD_UP));
    }

    /** Tells whether another reading is worth waiting for. */
    boolean mayImprove(boolean all) {
        return faults.stream().anyMatch(fault -> fault.kind == Kind.HELD_UP || (all && fault.kind == Kind.UNCOMPARED));
    }

    /** Tells whether all members are well or, without {@code all}, the leader and a majority of the voters serve. */
    boolean isGood(boolean all) {
        final List<Integer> voters =
            members.stream().filter(member -> member.role().votes()).map(GroupMembers.Member::id).toList();
        return leader.filter(this::serves).isPresent()
            && (all ? faults.isEmpty() : voters.stream().filter(this::serves).count() > voters.size() / 2);
    }

    private boolean serves(int id) {
        return faults.stream()
            .noneMatch(fault -> fault.node == id && (fault.kind == Kind.ABSENT || fault.kind == Kind.HELD_UP));
    }

    /** Returns one line with what it found, and all that is amiss. */
    String line(boolean all) {
        return (isGood(all) ? "ok" : "not ok")
            + leader.map(id -> ": node " + id + " leads, " + (members.size() - faults.size()) + " of " + members.size()
                + " members are well").orElse("; no leader is known")
            + faults.stream().map(fault -> "; node " + fault.node + " " + fault.why).collect(Collectors.joining());
    }
}
