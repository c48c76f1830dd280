package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.HostPlan.Kind;

/**
 * Creates and deletes the groups of one name, each in a new generation. One host chooses the founders, mostly among
 * the hosts that it hears. Some hosts miss a deletion, and some found a rival with other members. The program mends
 * either only after a member has reported it, so a missing report keeps the run from settling.
 */
final class SimTenant {
    /** A host that has crashed is no longer heard after this time. */
    private static final long UNHEARD_NS = 1_500_000_000;

    private final HostRun run;
    private final Placement placement;
    private final String name;
    private final RandomGenerator random;
    private final List<Leftover> leftovers = new ArrayList<>();
    /** The events that were counted for the present generation. */
    private final Set<HostEvent> counted = EnumSet.noneOf(HostEvent.class);
    private long nextGeneration;
    /** The present generation, or null between two. */
    private SimGroup group;
    /** Another founding of the present generation, or null. */
    private SimGroup rival;
    private List<Integer> rivalHosts = List.of();
    /** The hosts that were down at the founding, and were left out. */
    private List<Integer> absentHosts = List.of();
    /** When the next founding or deletion is due. */
    private long dueNs;

    /** Is the member of a deleted group, which its host keeps until {@code untilNs} at least; 0 unless missed. */
    private record Leftover(SimGroup group, SimNode<Long> node, int livesAtDeletion, long untilNs) {
    }

    SimTenant(HostRun run, Placement placement, String name) {
        this.run = run;
        this.placement = placement;
        this.name = name;
        random = run.random.split();
        dueNs = within(3);
    }

    private long within(int timeouts) {
        return run.schedule.now() + random.nextLong(timeouts * run.plan.timeoutNs());
    }

    boolean owns(SimGroup other) {
        return other.name.equals(name);
    }

    boolean isSettled() {
        return group != null && rival == null && leftovers.isEmpty();
    }

    /** Returns whether a newcomer must wait. Its empty directory would follow a rival's leader as well. */
    boolean blocksJoining(SimGroup joined, int host) {
        return owns(joined) && (rival != null || hasLeftover(host)
            || leftovers.stream().anyMatch(left -> left.group.founding.generation() == joined.founding.generation()));
    }

    private boolean hasLeftover(int host) {
        return leftovers.stream().anyMatch(left -> left.node.id() == host);
    }

    /** Gives the group up if it cannot do without this host, which has died. */
    void onLoss(int host) {
        if (group != null && (rival != null || !Placement.survivesLossOf(host, group))) {
            deleteGeneration();
        }
    }

    void poll() {
        List.copyOf(leftovers).forEach(this::removeIfDue);
        final boolean isDue = run.schedule.now() >= dueNs;
        if (group == null) {
            if (isDue) {
                create();
            }
            return;
        }
        if (run.named.stream().anyMatch(group::isToldOfDeletion)) {
            throw new Violation("Turnover: " + group.founding + " is told that it is deleted, though it is in use");
        }
        startFounders();
        countProgress();
        if (isDue && rival != null) {
            mendRivalry();
        } else if (isDue && !run.isCalm()) {
            deleteGeneration();
            crashAHost();
        }
    }

    /** In one case of three, has a host miss the deletion and be down at the next founding. */
    private void crashAHost() {
        final long downNs = UNHEARD_NS + random.nextLong(8 * run.plan.timeoutNs());
        if (random.nextInt(3) == 0 && run.schedule.now() + downNs < run.plan.chaosNs()) {
            run.crash(drawHosts().getFirst(), downNs);
            dueNs = run.schedule.now() + UNHEARD_NS;
        }
    }

    private List<Integer> drawHosts() {
        final List<Integer> hosts = new ArrayList<>(placement.usableHosts());
        Collections.shuffle(hosts, random);
        return hosts;
    }

    private void create() {
        final List<Integer> hosts = drawHosts();
        final int decider = hosts.getFirst();
        if (!run.hosts.get(decider).isUp()) {
            return;
        }
        final Set<Integer> heard =
            random.nextInt(5) == 0 ? Set.copyOf(hosts) : run.hosts.get(decider).loop.hosts().heard();
        if (heard.isEmpty() && random.nextInt(4) != 0) { // mostly it waits, and sometimes it founds the group alone
            return;
        }
        final List<Integer> founders = hosts.stream().filter(host -> host == decider || heard.contains(host))
            .limit(random.nextInt(4) == 0 ? 2 : Placement.VOTERS).sorted().toList();
        group = run.found(new Founding(name, nextGeneration++, founders),
            random.nextInt(4) == 0 ? Kind.STREAMING : Kind.PLAIN);
        run.groups.add(group);
        absentHosts = hosts.stream().filter(host -> !founders.contains(host) && !run.hosts.get(host).isUp()).toList();
        rivalHosts = List.of();
        counted.clear();
        dueNs = within(14) + run.plan.timeoutNs();
        if (!run.isCalm() && random.nextInt(3) == 0) {
            createRival(decider);
        }
    }

    /** Has some hosts found the same generation with other members, of which at least one is in both foundings. */
    private void createRival(int decider) {
        final List<Integer> founders = group.founding.founders();
        final List<Integer> others = drawHosts().stream().limit(random.nextInt(2, 4)).sorted().toList();
        final List<Integer> hosts = others.stream()
            .filter(host -> !founders.contains(host) || (host != decider && random.nextInt(3) == 0)).toList();
        if (!hosts.isEmpty() && !others.equals(founders) && !Collections.disjoint(others, founders)) {
            rival = run.found(new Founding(name, group.founding.generation(), others), Kind.PLAIN);
            rivalHosts = hosts;
            group.keepDisks(); // an emptied directory may follow either founding
            rival.keepDisks();
            run.count(HostEvent.RIVAL_FOUNDING, 1);
        }
    }

    private void startFounders() {
        for (final int host : run.named) {
            final SimGroup founded = rivalHosts.contains(host) ? rival : group;
            if (founded != null && founded.founding.founders().contains(host) && !founded.isOn(host)
                && !hasLeftover(host) && run.hosts.get(host).isUp()) {
                founded.place(host);
                run.schedule.at(within(1), founded.nodes().get(host)::start);
            }
        }
    }

    /** Follows the advice in the members' report: the rival's hosts join a group that serves, or both are deleted. */
    private void mendRivalry() {
        final boolean isNamed = Stream.of(group, rival).anyMatch(one -> one.reports("was founded on the hosts"));
        countOnce(HostEvent.RIVAL_NAMED, isNamed);
        if (isNamed && group.committedMembers().isPresent()) {
            delete(rival);
            rival = null;
            dueNs = within(14);
        } else if (isNamed || rival.founding.founders().stream().anyMatch(run::isClosedForGood)) {
            deleteGeneration();
        }
    }

    private void deleteGeneration() {
        run.groups.remove(group);
        delete(group);
        if (rival != null) {
            delete(rival);
        }
        group = null;
        rival = null;
        dueNs = within(1);
        run.count(HostEvent.GROUP_DELETED, 1);
    }

    private void delete(SimGroup deleted) {
        for (final SimNode<Long> node : deleted.nodes()) {
            if (deleted.isOn(node.id())) {
                final boolean isMissed = !run.hosts.get(node.id()).isUp() || random.nextInt(4) == 0;
                leftovers.add(new Leftover(deleted, node, node.lives(), isMissed ? within(12) : 0));
                run.count(HostEvent.DELETION_MISSED, isMissed ? 1 : 0);
            }
        }
    }

    private void removeIfDue(Leftover left) {
        final int host = left.node.id();
        final boolean isTold = left.group.isToldOfDeletion(host);
        final boolean hasLearned =
            left.untilNs == 0 || (run.schedule.now() >= left.untilNs && (isTold || !canBeTold(left)));
        if (run.isClosedForGood(host) || (run.hosts.get(host).isUp() && hasLearned)) {
            run.count(HostEvent.DELETION_TOLD, isTold ? 1 : 0);
            run.count(HostEvent.DELETED_MEMBER_RESTARTED, left.node.lives() > left.livesAtDeletion ? 1 : 0);
            left.group.removeFrom(host);
            // The directory of a rival is only moved away, since its generation lives on.
            if (group == null || group.founding.generation() > left.group.founding.generation()) {
                run.tombstonesOf(host).add(left.group.founding.id());
                run.hosts.get(host).loop.groupIds().addDeleted(left.group.founding.id());
            }
            leftovers.remove(left);
            run.spread.onDeletion();
            if (leftovers.stream().noneMatch(other -> other.group.equals(left.group))) {
                left.group.cluster.stop();
            }
        }
    }

    /** Returns whether this member is a voter that calls a voter on a host with the tombstone. */
    private boolean canBeTold(Leftover left) {
        final List<Integer> voters = left.node.process().map(SimProcess::status).filter(RaftStatus::voter).stream()
            .flatMap(status -> status.members().membership().members().stream()).filter(Member::votes).map(Member::id)
            .toList();
        return voters.contains(left.node.id()) && voters.stream()
            .anyMatch(host -> !run.isClosedForGood(host) && run.tombstonesOf(host).contains(left.group.founding.id()));
    }

    private void countProgress() {
        if (group.committedMembers().isEmpty()) {
            countOnce(HostEvent.MISSING_FOUNDER_NAMED, group.reports("waits for all its founders"));
            return;
        }
        final List<Integer> members = group.cluster.members().stream().map(SimNode::id).toList();
        countOnce(HostEvent.NEXT_GENERATION_SERVED, group.founding.generation() > 0);
        countOnce(HostEvent.SERVED_BESIDE_DELETED_MEMBER, leftovers.stream().anyMatch(left -> left.node.isUp()));
        countOnce(HostEvent.FOUNDED_ON_ADDED_HOST, group.founding.founders().getLast() >= HostPlan.FOUNDERS);
        countOnce(HostEvent.SERVED_WHILE_HOST_DOWN, absentHosts.stream().anyMatch(host -> !run.hosts.get(host).isUp()));
        countOnce(HostEvent.ABSENT_HOST_JOINED, !Collections.disjoint(members, absentHosts));
        countOnce(HostEvent.RIVAL_HOST_JOINED, !Collections.disjoint(members, rivalHosts));
    }

    private void countOnce(HostEvent event, boolean hasHappened) {
        run.count(event, hasHappened && counted.add(event) ? 1 : 0);
    }

    @Override
    public String toString() {
        return (group == null ? name + " without a group" : group.founding.toString())
            + (rival == null ? "" : " with the unreported rival " + rival.founding + " on " + rivalHosts)
            + (leftovers.isEmpty() ? ""
                : " with deleted members on " + leftovers.stream().map(left -> left.node.id()).toList());
    }
}
