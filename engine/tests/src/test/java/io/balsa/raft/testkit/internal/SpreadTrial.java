package io.balsa.raft.testkit.internal;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Checks that the leaders become even and stay where they are. They are even when no group could move to a host that
 * leads two groups fewer. An election, a change of members or a deletion long after the last start of a host may find
 * the spread at rest, which then bears a difference of three.
 */
final class SpreadTrial {
    static final int WAKING_DIFFERENCE = 4;

    private static final long SECOND = 1_000_000_000;
    private static final long POLL_NS = SECOND / 10;
    /** The hosts take three seconds to trust a new one, and two rounds to come to rest. */
    private static final long AWAKE_NS = 4 * SECOND;
    private static final long TRUSTED_NS = 7 * SECOND / 2;
    private static final long STILL_NS = 7 * SECOND / 2;
    private static final long TIMEOUT_NS = 40 * SECOND;

    private final HostRun run;
    private final Map<SimGroup, Integer> elections = new HashMap<>();
    private final Map<SimGroup, Long> memberships = new HashMap<>();
    /** When a group last had a new leader or new members, and when that was without a host's request. */
    private long changedNs;
    private long unaskedNs;

    SpreadTrial(HostRun run) {
        this.run = run;
    }

    /** Notes the changes from now on. */
    void watch() {
        for (final SimGroup group : run.groups) {
            if (elections.getOrDefault(group, 0) != group.cluster.world().elections()) {
                elections.put(group, group.cluster.world().elections());
                changedNs = run.schedule.now();
                unaskedNs = group.spreadNs() < changedNs - SECOND ? changedNs : unaskedNs;
            }
            final long membership =
                group.leader().flatMap(SimNode::process).map(leader -> leader.status().members().index()).orElse(0L);
            if (membership != 0 && membership != memberships.getOrDefault(group, 0L)) {
                memberships.put(group, membership);
                changedNs = run.schedule.now();
                unaskedNs = changedNs;
            }
        }
        run.schedule.after(POLL_NS, this::watch);
    }

    /** Notes that a member was deleted, which may change the counts as an election does. */
    void onDeletion() {
        changedNs = run.schedule.now();
        unaskedNs = changedNs;
    }

    /** Runs the hosts until the leaders are even, and have stayed for long enough that the spread rests. */
    void requireEven() {
        final long startedNs =
            run.hosts.stream().filter(SimHost::isUp).mapToLong(SimHost::startedNs).max().orElseThrow();
        final long trustedNs = Math.max(startedNs + TRUSTED_NS,
            run.plan.chaosNs() + (run.plan.hasFaults() ? TRUSTED_NS : 0));
        final long endNs = run.schedule.now() + TIMEOUT_NS;
        while (run.schedule.now() < Math.max(Math.max(trustedNs, run.locatedNs + TRUSTED_NS), changedNs) + STILL_NS
            || !isEven(mayRest(startedNs) ? WAKING_DIFFERENCE : 2)) {
            if (run.schedule.now() > endNs) {
                throw new Violation("Spread: the hosts lead " + Arrays.toString(counts()) + " groups, and the last"
                    + " change was at " + changedNs / 1_000_000 + " ms");
            }
            run.pass(POLL_NS - run.schedule.now() % POLL_NS);
        }
        run.count(HostEvent.EVEN_LEADERS, isEven(2) ? 1 : 0);
        run.count(HostEvent.GROUP_WITH_PRIORITIES, run.groups.stream()
            .filter(group -> SimGroup.hasPriorities(membershipAt(group.leader().orElseThrow()))).count());
    }

    /** A spread that is awake may be waiting to repeat a hand-over, so only a long stillness shows its rest. */
    private boolean mayRest(long startedNs) {
        return unaskedNs >= startedNs + AWAKE_NS
            && run.groups.stream().allMatch(group -> group.spreadNs() < run.schedule.now() - TIMEOUT_NS / 2);
    }

    private boolean isEven(int tooMany) {
        final int[] counts = counts();
        return run.groups.stream()
            .allMatch(group -> group.leader().filter(leader -> isInPlace(group, leader, counts, tooMany)).isPresent());
    }

    private static boolean isInPlace(SimGroup group, SimNode<Long> leader, int[] counts, int tooMany) {
        final Membership membership = membershipAt(leader);
        if (SimGroup.hasPriorities(membership)) {
            return membership.find(leader.id()).orElseThrow().priority() > 0;
        }
        return membership.members().stream().filter(Membership.Member::votes)
            .filter(voter -> mayLead(group.nodes().get(voter.id())))
            .allMatch(voter -> counts[leader.id()] - counts[voter.id()] < tooMany);
    }

    /** A wiped member that was started without a rebuild stays listed as a voter, and never leads. */
    private static boolean mayLead(SimNode<Long> node) {
        return node.process().map(process -> process.status().voter()).orElse(true);
    }

    private static Membership membershipAt(SimNode<Long> node) {
        return node.process().orElseThrow().status().members().membership();
    }

    /** Returns how many groups each host leads, as far as it knows. */
    int[] counts() {
        return run.hosts.stream()
            .mapToInt(host -> (int) host.loop.members().stream().filter(one -> one.leadership().leads()).count())
            .toArray();
    }
}
