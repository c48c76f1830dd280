package io.balsa.raft.testkit.checks;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.LogEntry;
import org.agrona.concurrent.UnsafeBuffer;

/** Who decides for a group, as the entries of its log say it, or as it was founded where none does. */
public final class Deciders {
    private final Set<Integer> founders;
    private final Map<LogEntry, List<Set<Integer>>> decoded = new IdentityHashMap<>();

    public Deciders(Set<Integer> founders) {
        this.founders = Set.copyOf(founders);
    }

    /**
     * The sets of which each must have a majority: two in the joint phase of a change, one otherwise.
     *
     * @param configuration the entry that says so; null for the founding members
     */
    public List<Set<Integer>> by(LogEntry configuration) {
        if (configuration == null) {
            return List.of(founders);
        }
        return decoded.computeIfAbsent(configuration, Deciders::setsOf);
    }

    private static List<Set<Integer>> setsOf(LogEntry configuration) {
        final Membership members = members(configuration);
        final Set<Integer> now = new TreeSet<>();
        final Set<Integer> before = new TreeSet<>();
        for (final Member member : members.members()) {
            if (member.votes()) {
                now.add(member.id());
            }
            if (member.voted()) {
                before.add(member.id());
            }
        }
        return before.isEmpty() ? List.of(now) : List.of(now, before);
    }

    /** What such an entry says. */
    public static Membership members(LogEntry configuration) {
        return Membership.decode(new UnsafeBuffer(configuration.command()), 0, configuration.command().length);
    }

    /** Each member with what it does: votes, and voted before, and will vote. */
    public static String describe(LogEntry configuration) {
        return members(configuration).members().stream().map(member -> "n" + member.id() + (member.votes() ? "v" : "")
            + (member.voted() ? "o" : "") + (member.willVote() ? "w" : "") + (member.store() == 0 ? "?" : ""))
            .collect(Collectors.joining(" ", "[", "]"));
    }

    /** Whether those that {@code agree} are a majority of each set. */
    public boolean decide(LogEntry configuration, IntPredicate agree) {
        for (final Set<Integer> voters : by(configuration)) {
            int agreeing = 0;
            for (final int voter : voters) {
                agreeing += agree.test(voter) ? 1 : 0;
            }
            if (agreeing <= voters.size() / 2) {
                return false;
            }
        }
        return true;
    }

    /** Whether they are by some configuration that can have counted when this entry was committed. */
    boolean mayDecide(LogEntry entry, LogEntry last, IntPredicate agree) {
        LogEntry configuration = last.configuration();
        while (configuration != null && configuration.index() > entry.index()) {
            if (decide(configuration, agree)) {
                return true;
            }
            configuration = configuration.previous() == null ? null : configuration.previous().configuration();
        }
        return decide(configuration, agree);
    }

    /**
     * All sets that some server may count by whose log ends so, or soon will, back to the last configuration that
     * cannot go.
     */
    public List<Set<Integer>> counted(LogEntry last, long committedIndex) {
        final List<Set<Integer>> sets = new ArrayList<>();
        LogEntry configuration = last == null ? null : last.configuration();
        while (configuration != null && configuration.index() > committedIndex) {
            addAll(sets, configuration);
            configuration = configuration.previous() == null ? null : configuration.previous().configuration();
        }
        addAll(sets, configuration);
        return sets;
    }

    private void addAll(List<Set<Integer>> sets, LogEntry configuration) {
        sets.addAll(by(configuration));
        if (configuration != null) {
            sets.add(members(configuration).members().stream().filter(Member::willVote).map(Member::id)
                .collect(Collectors.toSet()));
        }
    }
}
