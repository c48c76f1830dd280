package io.balsa.raft.internal.host;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.raft.spi.Membership;

/**
 * Hands leaderships to hosts that lead at least two groups fewer. Each such move lowers the sum of the squared counts,
 * so the moves come to an end unless elections undo them. A group whose members have priorities adds to the counts, but
 * this class never moves its leadership. Belongs to the loop.
 *
 * <p>A host's <i>surplus</i> is how many more groups it leads than the host that leads fewest, among those to which one
 * of them could move. Once each surplus is below two, the spread rests until a new group elects, a host comes or goes,
 * or a surplus reaches four. So one election among even counts moves no other group's leader. A move may give a surplus
 * to a host that rests, so the host that made it wakes all hosts.
 *
 * <p>A voter that is silent, or did not take a leadership, is <i>owed</i> that leadership. It counts for no surplus, so
 * a stopped or wiped member lets the spread rest. It is offered the leadership also at rest, while that would make the
 * counts more even.
 *
 * <p>A round is four {@linkplain HostLoop ticks}. The spread is <i>awake</i> unless it rests. A group's
 * <i>candidates</i> are the voters that {@code candidatesOf} returns. A member's id is also that of its host.
 */
final class LeaderSpread {
    /** Lets a round's hand-overs show in the counts before the next round. */
    private static final int TICKS_PER_ROUND = 4;
    /** Several hosts may give to the same one at once, so each gives few. */
    private static final int MOVES_PER_ROUND = 4;
    private static final int WAKING_SURPLUS = 4;
    private static final int EVEN_ROUNDS = 2;
    private static final int MAX_WAIT_ROUNDS = 64;
    /** A group counts as new after ten minutes without a leader. */
    private static final int KNOWN_TICKS = 2_400;

    private final LeaderCounts counts;
    /** The members that lead, longest first, so a leadership that an operator has just moved here stays. */
    private final Map<HostedMember, Attempts> leaders = new LinkedHashMap<>();
    /** The last tick in which each group was seen to have a leader. */
    private final Map<String, Long> knownGroups = new HashMap<>();
    /** The transfers under way. Each completes with the reason for its failure, or empty if it succeeded. */
    private final List<CompletableFuture<Optional<String>>> handOvers = new ArrayList<>();
    private Set<Integer> knownHosts = Set.of();
    private long tick;
    /** Until this tick the host reports at least {@code WAKING_SURPLUS}, which makes all hosts resume balancing. */
    private long wakesAllUntilTick;
    /** Counts the successive rounds with each surplus below two. At {@code EVEN_ROUNDS} the spread rests. */
    private int evenRounds;
    private volatile boolean isClosing;

    /** Holds, for one leadership, the voters that are owed it and the wait before its next transfer may be tried. */
    private static final class Attempts {
        final Set<Integer> owed = new HashSet<>();
        long nextTick;
        int waitRounds = 2;
    }

    LeaderSpread(LeaderCounts counts) {
        this.counts = counts;
    }

    /** Stops moving leaderships, and asks the other hosts to transfer none to this one. Any thread may call it. */
    void close() {
        isClosing = true;
    }

    /** Counts the leaders, and moves some in each round. The loop calls it once in each tick. */
    void tick(List<? extends HostedMember> members) {
        updateLeaders(members);
        noteMoves();
        final Map<Integer, Integer> others = counts.ofSteadyHosts();
        final int own = leaders.size();
        final int counted = surplusOver(others);
        final int surplus = tick < wakesAllUntilTick ? Math.max(counted, WAKING_SURPLUS) : counted;
        // The members share the disk, so other groups must not fill the place of those that have left it.
        final boolean takesNone = isClosing || members.stream().anyMatch(HostedMember::hasStalledDisk);
        counts.tell(takesNone ? LeaderCounts.CLOSING : own, surplus);
        if (++tick % TICKS_PER_ROUND == 0) {
            final boolean isAwake = updateAwake(members, others.keySet(), Math.max(surplus, counts.largestSurplus()));
            if (!isClosing && (isAwake || owesAny())) {
                leaders.forEach((leader, attempts) -> noteOwed(leader, attempts.owed, others, isAwake));
                move(others, isAwake);
            }
            members.forEach(member -> member.transport().heard.clear());
        }
    }

    private void updateLeaders(List<? extends HostedMember> members) {
        int leading = 0;
        for (final HostedMember member : members) {
            if (member.leadership().leads()) {
                leading++;
                if (!leaders.containsKey(member)) {
                    leaders.put(member, new Attempts());
                }
            }
        }
        if (leaders.size() > leading) {
            final Set<HostedMember> present = Set.copyOf(members);
            leaders.keySet().removeIf(member -> !present.contains(member) || !member.leadership().leads());
        }
    }

    /**
     * Returns this host's surplus. At rest, a surplus below {@code WAKING_SURPLUS} counts as 0, since it would keep the
     * other hosts awake for good. {@code others} maps a host's id to the number of groups that it leads.
     */
    private int surplusOver(Map<Integer, Integer> others) {
        int surplus = 0;
        for (final Map.Entry<Integer, Integer> other : others.entrySet()) {
            final int difference = leaders.size() - other.getValue();
            final boolean isBorne = evenRounds == EVEN_ROUNDS && difference < WAKING_SURPLUS;
            if (difference > surplus && !isBorne && couldMoveTo(other.getKey())) {
                surplus = difference;
            }
        }
        return surplus;
    }

    private boolean couldMoveTo(Integer host) {
        return leaders.entrySet().stream().anyMatch(
            leader -> !leader.getValue().owed.contains(host) && candidatesOf(leader.getKey()).anyMatch(host::equals));
    }

    private void noteMoves() {
        for (final Iterator<CompletableFuture<Optional<String>>> each = handOvers.iterator(); each.hasNext();) {
            final CompletableFuture<Optional<String>> refusal = each.next();
            if (refusal.isDone()) {
                each.remove();
                if (refusal.join().isEmpty()) {
                    wakesAllUntilTick = tick + TICKS_PER_ROUND;
                }
            }
        }
    }

    /**
     * Returns whether this round should balance leaders. {@code hosts} are the ids of the hosts that may be given
     * leaderships, and {@code surplus} is the largest of any host. Call it once in each round.
     */
    private boolean updateAwake(List<? extends HostedMember> members, Set<Integer> hosts, long surplus) {
        boolean hasNewGroup = false;
        for (final HostedMember member : members) {
            if (member.leadership().hasLeader()) {
                hasNewGroup |= knownGroups.put(member.transport().group, tick) == null;
            }
        }
        knownGroups.values().removeIf(lastTick -> tick - lastTick > KNOWN_TICKS);
        if (hasNewGroup || !hosts.equals(knownHosts) || surplus >= WAKING_SURPLUS) {
            evenRounds = 0;
        } else if (evenRounds < EVEN_ROUNDS) {
            evenRounds = surplus <= 1 ? evenRounds + 1 : 0;
        }
        knownHosts = hosts;
        return evenRounds < EVEN_ROUNDS;
    }

    private boolean owesAny() {
        return leaders.values().stream().anyMatch(attempts -> !attempts.owed.isEmpty());
    }

    private void noteOwed(HostedMember leader, Set<Integer> owed, Map<Integer, Integer> others, boolean isAwake) {
        if (isAwake) {
            candidatesOf(leader).filter(id -> !leader.transport().heard.contains(id)).forEach(owed::add);
        }
        owed.removeIf(id -> !leadsFewer(id, others, leaders.size()));
    }

    /** Requests this round's transfers, and adds them to the counts in {@code others}. */
    private void move(Map<Integer, Integer> others, boolean isAwake) {
        int moves = 0;
        for (final Map.Entry<HostedMember, Attempts> leader : leaders.entrySet()) {
            final Attempts attempts = leader.getValue();
            final Optional<Integer> successor = moves < MOVES_PER_ROUND && tick >= attempts.nextTick
                ? successorOf(leader.getKey(), attempts.owed, others, leaders.size() - moves, isAwake)
                : Optional.empty();
            if (successor.isPresent()) {
                handOvers.add(leader.getKey().handOver(successor.get()));
                attempts.owed.add(successor.get());
                others.merge(successor.get(), 1, Integer::sum);
                moves++;
                attempts.waitRounds = Math.min(2 * attempts.waitRounds, MAX_WAIT_ROUNDS);
                attempts.nextTick = tick + (long) attempts.waitRounds * TICKS_PER_ROUND;
            }
        }
    }

    /**
     * Voters that are owed the leadership come last, since they may be unable to take it. {@code own} is the number of
     * groups that this host leads.
     */
    private static Optional<Integer> successorOf(HostedMember leader, Set<Integer> owed, Map<Integer, Integer> others,
                                                 int own, boolean isAwake) {
        return candidatesOf(leader)
            .filter(id -> isAwake || owed.contains(id))
            .filter(id -> leadsFewer(id, others, own) && leader.transport().heard.contains(id))
            .min(Comparator.<Integer, Boolean>comparing(owed::contains)
                .thenComparingInt(id -> others.getOrDefault(id, own)));
    }

    private static boolean leadsFewer(int host, Map<Integer, Integer> others, int own) {
        return others.getOrDefault(host, own) <= own - 2;
    }

    /** Returns the ids of the group's voters, the leader's too; none if it has priorities or changes its voters. */
    private static Stream<Integer> candidatesOf(HostedMember leader) {
        final List<Membership.Member> members = leader.membership().members();
        if (members.stream().anyMatch(member -> member.priority() != 0 || member.voted() || member.willVote())) {
            return Stream.empty();
        }
        return members.stream().filter(Membership.Member::votes).map(Membership.Member::id);
    }
}
