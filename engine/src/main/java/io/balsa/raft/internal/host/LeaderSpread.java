package io.balsa.raft.internal.host;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.balsa.raft.spi.Membership;

/**
 * Hands leaderships to hosts that lead at least two groups fewer. Each such move lowers the sum of the squared counts,
 * so the moves come to an end. A group with priorities counts, and is left where they put it. Belongs to the loop.
 *
 * <p>Once the counts are even, the spread rests until a group starts, a host comes or goes, or the counts differ by
 * four. So one group's failure or hand-over moves no other group's leader.
 */
final class LeaderSpread {
    /** Lets a round's hand-overs show in the counts before the next round. */
    private static final int TICKS_PER_ROUND = 4;
    /** Several hosts may give to the same one at once, so each gives few. */
    private static final int MOVES_PER_ROUND = 4;
    private static final int WAKING_DIFFERENCE = 4;
    private static final int EVEN_ROUNDS = 2;
    private static final int LONGEST_WAIT_ROUNDS = 64;

    private final LeaderCounts counts;
    /** The members that lead, longest first, so a leadership that an operator has just moved here stays. */
    private final Map<HostedMember, Attempts> leaders = new LinkedHashMap<>();
    private Set<Integer> knownHosts = Set.of();
    private Set<HostedMember> knownMembers = Set.of();
    private long tick;
    private int evenRounds;
    private volatile boolean isClosing;

    /** Doubles the wait after each hand-over that was tried in one leadership. */
    private static final class Attempts {
        long nextTick;
        int waitRounds = 2;
    }

    LeaderSpread(LeaderCounts counts) {
        this.counts = counts;
    }

    /** Asks the other hosts to give this one nothing more. Any thread. */
    void close() {
        isClosing = true;
    }

    /** Counts the leaders, and moves some in each round. Called four times a second. */
    void tick(List<? extends HostedMember> members) {
        final List<? extends HostedMember> leading = members.stream().filter(one -> one.leadership().leads()).toList();
        leaders.keySet().retainAll(Set.copyOf(leading));
        leading.forEach(member -> leaders.computeIfAbsent(member, any -> new Attempts()));
        counts.tell(isClosing ? LeaderCounts.CLOSING : leaders.size());
        if (++tick % TICKS_PER_ROUND == 0) {
            final Map<Integer, Integer> others = counts.ofSteadyHosts();
            if (isAwake(members, others) && !isClosing) {
                move(others);
            }
            members.forEach(member -> member.transport().heard.clear());
        }
    }

    private boolean isAwake(List<? extends HostedMember> members, Map<Integer, Integer> others) {
        final int difference = others.isEmpty() ? 0 : Math.max(leaders.size(), Collections.max(others.values()))
            - Math.min(leaders.size(), Collections.min(others.values()));
        if (!others.keySet().equals(knownHosts) || !knownMembers.containsAll(members)
            || difference >= WAKING_DIFFERENCE) {
            evenRounds = 0;
        } else if (evenRounds < EVEN_ROUNDS) {
            final boolean isEven = difference <= 1 && members.stream().allMatch(one -> one.leadership().hasLeader());
            evenRounds = isEven ? evenRounds + 1 : 0;
        }
        knownHosts = others.keySet();
        knownMembers = Set.copyOf(members);
        return evenRounds < EVEN_ROUNDS;
    }

    private void move(Map<Integer, Integer> others) {
        int moves = 0;
        for (final Map.Entry<HostedMember, Attempts> leader : leaders.entrySet()) {
            final Attempts attempts = leader.getValue();
            final Optional<Integer> successor = moves < MOVES_PER_ROUND && tick >= attempts.nextTick
                ? successorOf(leader.getKey(), others, leaders.size() - moves) : Optional.empty();
            if (successor.isPresent()) {
                leader.getKey().handOver(successor.get());
                others.merge(successor.get(), 1, Integer::sum);
                moves++;
                attempts.waitRounds = Math.min(2 * attempts.waitRounds, LONGEST_WAIT_ROUNDS);
                attempts.nextTick = tick + (long) attempts.waitRounds * TICKS_PER_ROUND;
            }
        }
    }

    /** Returns the voter that answers and whose host leads least, if a move there makes the counts more even. */
    private static Optional<Integer> successorOf(HostedMember leader, Map<Integer, Integer> others, int own) {
        final List<Membership.Member> members = leader.membership().members();
        if (members.stream().anyMatch(member -> member.priority() != 0 || member.voted() || member.willVote())) {
            return Optional.empty();
        }
        return members.stream().filter(Membership.Member::votes).map(Membership.Member::id)
            .filter(id -> others.getOrDefault(id, own) <= own - 2 && leader.transport().heard.contains(id))
            .min(Comparator.comparingInt(id -> others.getOrDefault(id, own)));
    }
}
