package io.balsa.raft.testkit.internal.checks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.LogEntry;

/** Checks that no joint entry relies on a member that has been down since before its change was asked for. */
public final class JointEntries {
    private record Place(long index, long term) {
    }

    private final Deciders deciders = new Deciders(Set.of());
    private final Map<Integer, Long> downNs = new HashMap<>();
    /** When each server was asked for the changes that it has not answered, oldest first. */
    private final Map<Integer, List<Long>> askedNs = new HashMap<>();
    private final Map<Place, Long> appendedNs = new HashMap<>();

    /** Notes that the process of this server has ended. */
    public void onDown(int node, long nowNs) {
        downNs.put(node, nowNs);
        askedNs.remove(node);
    }

    /** Notes that this server is asked for a change. */
    public void onAsked(int node, long nowNs) {
        askedNs.computeIfAbsent(node, id -> new ArrayList<>()).add(nowNs);
    }

    /** Notes that this server has answered the request made at {@code itsAskedNs}. */
    public void onAnswered(int node, long itsAskedNs) {
        askedNs.computeIfAbsent(node, id -> new ArrayList<>()).remove(Long.valueOf(itsAskedNs));
    }

    /** Checks a configuration that this server appends. Returns whether it is the first to do so, as its author. */
    public boolean onAppend(int node, LogEntry entry, long nowNs, IntPredicate isUp) {
        if (appendedNs.putIfAbsent(new Place(entry.index(), entry.term()), nowNs) != null) {
            return false;
        }
        if (deciders.by(entry).size() > 1) {
            final long sinceNs = askedFor(node, entry);
            if (!deciders.decide(entry, id -> isUp.test(id) || downNs.getOrDefault(id, 0L) >= sinceNs)) {
                throw new Violation("Roll call: n" + node + " appends " + Deciders.describe(entry) + " at "
                    + entry.index() + ", which needs a member that was down before the change was asked for");
            }
        }
        return true;
    }

    /**
     * Returns when the joint entry's change began. A change with newcomers began with the previous configuration, and
     * any other no earlier than the server's oldest unanswered request.
     */
    private long askedFor(int node, LogEntry joint) {
        final LogEntry before = joint.previous() == null ? null : joint.previous().configuration();
        if (before != null && Deciders.members(before).members().stream().anyMatch(Member::willVote)) {
            return appendedNs.getOrDefault(new Place(before.index(), before.term()), 0L);
        }
        return askedNs.getOrDefault(node, List.of()).stream().findFirst().orElse(0L);
    }
}
