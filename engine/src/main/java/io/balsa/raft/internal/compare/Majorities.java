package io.balsa.raft.internal.compare;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.compare.Fingerprint.Part;
import io.balsa.raft.internal.compare.Participants.Participant;
import io.balsa.raft.internal.compare.Ruling.Outvote;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the fingerprints of a round bind. It judges each part by itself:
 *
 * <ul>
 * <li>It is {@linkplain Binding binding} once a majority of the voters has agreed on what commands have made of it.
 * <li>A member that contradicts a majority in a binding part is <i>outvoted</i>, if the others are still a majority.
 * <li>A binding part is <i>undecided</i> if two voters contradict each other, and no majority agrees.
 * </ul>
 *
 * <p>A difference of hashes counts at once. One of components is only a <i>doubt</i> until the next round finds it
 * again, since a snapshot may hold the time.
 */
final class Majorities {
    private final RaftCore core;
    private Binding binding;
    /** The differences that the last round found. */
    private Set<Difference> differences = Set.of();
    private boolean hasDoubts;

    /** Names a part in which {@code member} contradicts the majority, or which is undecided if that is null. */
    private record Difference(@Nullable Participant member, int key) {
    }

    /** Tells whether a round has left the group without an agreeing majority, and by which kind of digest. */
    enum Split {
        NONE, IN_DOUBT, BY_COMPONENTS, BY_HASH
    }

    Majorities(RaftCore core, Binding binding) {
        this.core = core;
        this.binding = binding;
    }

    Binding binding() {
        return binding;
    }

    void adopt(Binding told) {
        binding = binding.and(told);
    }

    /** Returns whether the last round found a difference that another must confirm. */
    boolean hasDoubts() {
        return hasDoubts;
    }

    /** Forgets the differences of the last round. */
    void reset() {
        differences = Set.of();
        hasDoubts = false;
    }

    /** Judges the fingerprints after entry {@code index}, and marks the members that are outvoted. */
    Split judge(long index, Map<Participant, Answer> round) {
        final Set<Difference> former = differences;
        differences = new HashSet<>();
        hasDoubts = false;
        final Map<Participant, Outvote> outvoted = new LinkedHashMap<>();
        Split split = Split.NONE;
        for (final Map.Entry<Participant, Answer> answer : round.entrySet()) {
            final Participant member = answer.getKey();
            final Fingerprint own = answer.getValue().fingerprint();
            for (final Map.Entry<Integer, Part> part : own.parts().entrySet()) {
                final int key = part.getKey();
                final Map<Participant, Part> holders = holdersOf(round, own, key);
                if (!own.isHash() && agreedAmong(holders, Part::hasChanged) != null) {
                    adopt(new Binding(own.rules(), Set.of(key)));
                }
                if (!binding.covers(own, key)) {
                    continue;
                }
                final Part agreed = agreedAmong(holders, any -> true);
                if (agreed != null) {
                    if (agreed.contradicts(part.getValue()) && confirm(new Difference(member, key), own, former)) {
                        outvoted.put(member, new Outvote(index, part.getValue().digest(), agreed.digest()));
                    }
                } else if ((bitOf(member) & voters()) != 0
                    && (maskOf(holders, part.getValue()::contradicts) & voters()) != 0
                    && confirm(new Difference(null, key), own, former)) {
                    split = own.isHash() ? Split.BY_HASH : Split.BY_COMPONENTS;
                }
            }
        }
        if (split == Split.NONE && !outvoted.isEmpty()) {
            split = stopOrSplit(outvoted, round.keySet());
        }
        return split == Split.NONE && hasDoubts ? Split.IN_DOUBT : split;
    }

    /** Each part may have another majority. Stops would then end the quorum, and lose the states in memory. */
    private Split stopOrSplit(Map<Participant, Outvote> outvoted, Set<Participant> members) {
        final Set<Participant> rest = new HashSet<>(members);
        rest.removeAll(outvoted.keySet());
        if (!areMajority(rest)) {
            return Split.BY_COMPONENTS;
        }
        outvoted.forEach((member, outvote) -> member.outvote = outvote);
        return Split.NONE;
    }

    /** Returns whether these members are a majority of the voters. */
    boolean areMajority(Set<Participant> members) {
        return core.isMajority(members.stream().mapToLong(Majorities::bitOf).sum());
    }

    /** Notes a difference, and returns whether it counts. */
    private boolean confirm(Difference found, Fingerprint own, Set<Difference> former) {
        differences.add(found);
        final boolean counts = own.isHash() || former.contains(found);
        hasDoubts |= !counts;
        return counts;
    }

    private static Map<Participant, Part> holdersOf(Map<Participant, Answer> round, Fingerprint like, int key) {
        final Map<Participant, Part> holders = new LinkedHashMap<>();
        round.forEach((member, answer) -> {
            final Part part = answer.fingerprint().parts().get(key);
            if (part != null && answer.fingerprint().hasRulesOf(like)) {
                holders.put(member, part);
            }
        });
        return holders;
    }

    /** Returns the part that a majority of the voters has, among the parts that {@code counts} accepts, or null. */
    private @Nullable Part agreedAmong(Map<Participant, Part> holders, Predicate<Part> counts) {
        return holders.values().stream().filter(part -> core.isMajority(maskOf(holders,
            other -> counts.test(other) && other.digest() == part.digest() && other.isComparableTo(part))))
            .findFirst().orElse(null);
    }

    private static long maskOf(Map<Participant, Part> holders, Predicate<Part> isIncluded) {
        return holders.entrySet().stream().filter(holder -> isIncluded.test(holder.getValue()))
            .mapToLong(holder -> bitOf(holder.getKey())).sum();
    }

    private long voters() {
        return core.voterRows() | 1L << Rows.MAX;
    }

    /** Returns the member's bit for {@link RaftCore#isMajority}, or 0 if its directory does not count. */
    private static long bitOf(Participant member) {
        if (member.row < 0) {
            return 1L << Rows.MAX;
        }
        return member.counts ? 1L << member.row : 0;
    }
}
