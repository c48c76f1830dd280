package io.balsa.raft.testkit.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

import io.balsa.raft.Change;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;

/** Changes the members of groups until each has three voters, and none on a host that leaves. */
final class Placement {
    static final int VOTERS = 3;

    private final HostRun run;
    private final Set<Integer> vacated = new HashSet<>();

    Placement(HostRun run) {
        this.run = run;
    }

    /** Returns whether this group has a member on this host, or may get one by a change that is under way. */
    static boolean needs(int host, SimGroup group) {
        final List<SimNode<Long>> members = group.cluster.members();
        return members.isEmpty() || members.contains(group.nodes().get(host));
    }

    /** Returns whether this group could replace its member on this host after the host's death. */
    static boolean survivesLossOf(int host, SimGroup group) {
        return !needs(host, group) || (group.committedMembers().isPresent() && group.cluster.members().size() >= VOTERS
            && group.cluster.members().stream().filter(node -> node.id() != host)
                .allMatch(node -> node.disk().isVoter() && !node.disk().isDamaged()));
    }

    /** Begins to move all members off this host. */
    void vacate(int host) {
        vacated.add(host);
        run.groups.forEach(SimGroup::keepDisks);
    }

    /** Returns the hosts that may get members. */
    List<Integer> usableHosts() {
        return run.named.stream().filter(host -> !vacated.contains(host)).toList();
    }

    boolean isComplete(SimGroup group) {
        return group.committedMembers().filter(members -> !isChanging(members) && nextChange(members).isEmpty())
            .isPresent();
    }

    /** Asks the group's leader for the next change, and starts its newcomers on the hosts that {@code mayJoin}. */
    void poll(SimGroup group, IntPredicate mayJoin) {
        final SimNode<Long> leader = group.leader().orElse(null);
        if (leader == null || !leader.process().orElseThrow().isAwake()) {
            return;
        }
        if (group.committedMembers().isEmpty()) {
            // Only a group with its first directories is sure to leave level 1 by itself.
            if (group.cluster.members().stream().anyMatch(node -> !node.disk().isFounding())) {
                group.cluster.ask(leader, Change.upgrade());
            }
            return;
        }
        final Membership members = leader.process().orElseThrow().status().members().membership();
        for (final Member member : members.members()) {
            if (!group.isOn(member.id()) && mayJoin.test(member.id())) {
                group.place(member.id());
                group.nodes().get(member.id()).start();
            }
        }
        nextChange(members).ifPresent(change -> group.cluster.ask(leader, change));
    }

    private static boolean isChanging(Membership members) {
        return members.members().stream().anyMatch(member -> member.voted() || member.willVote());
    }

    private Optional<Change> nextChange(Membership members) {
        final Optional<Member> leaving =
            members.members().stream().filter(member -> vacated.contains(member.id())).findFirst();
        if (isChanging(members)) {
            return leaving.filter(member -> member.willVote() && !member.votes()).map(member -> Change.cancel());
        }
        final List<Integer> staying = members.members().stream().filter(Member::votes).map(Member::id)
            .filter(id -> !vacated.contains(id)).toList();
        if (staying.size() >= VOTERS) {
            return leaving.map(member -> Change.remove(member.id()));
        }
        final int joining = usableHosts().stream().filter(host -> !staying.contains(host)).findFirst().orElseThrow();
        final String address = run.network.addressOf(joining);
        return Optional.of(leaving.filter(Member::votes).map(member -> Change.replace(member.id(), joining, address))
            .orElseGet(() -> Change.add(joining, address)));
    }
}
