package io.balsa.raft.testkit.internal.checks;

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
import io.balsa.raft.testkit.internal.LogEntry;
import org.agrona.concurrent.UnsafeBuffer;

/** Computes a group's quorums from its configuration entries, or from its founders before the first such entry. */
public final class Deciders {
    private final Set<Integer> founders;
    private final Map<LogEntry, List<Set<Integer>>> decoded = new IdentityHashMap<>();

    public Deciders(Set<Integer> founders) {
        this.founders = Set.copyOf(founders);
    }

    /**
     * Returns the sets of voters that each need a majority: two in the joint phase of a change, one otherwise.
     *
     * @param configuration a configuration entry; null for the founding members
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

    /** Decodes a configuration entry. */
    public static Membership members(LogEntry configuration) {
        return Membership.decode(new UnsafeBuffer(configuration.command()), 0, configuration.command().length);
    }

    /**
     * Lists the members with their flags: {@code v} votes, {@code o} is an old voter of a joint phase, {@code w} will
     * vote, and {@code ?} has no storage id yet.
     */
    public static String describe(LogEntry configuration) {
        return members(configuration).members().stream().map(member -> "n" + member.id() + (member.votes() ? "v" : "")
            + (member.voted() ? "o" : "") + (member.willVote() ? "w" : "") + (member.store() == 0 ? "?" : ""))
            .collect(Collectors.joining(" ", "[", "]"));
    }

    /** Returns whether the servers that {@code agree} are a majority in each of the configuration's sets of voters. */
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

    /**
     * Returns whether the servers that {@code agree} are a quorum of any configuration that may have committed
     * {@code entry}: the one in force at that entry, or a later one up to {@code last}.
     */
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
     * Returns every set of voters in which a server whose log ends with {@code last} may count a majority, now or after
     * a pending change. These reach back to its newest committed configuration, since later ones may be truncated.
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
