package io.balsa.raft.testkit.internal.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.LogEntry;
import io.balsa.raft.testkit.internal.LogImage;

/**
 * Tracks the entries that any node has reported as committed. Checks that this log only grows, that every node agrees
 * with it, and that a majority holds each entry when it is first reported: on disk, or in memory under
 * {@code MEMORY_QUORUM}.
 */
public final class CommittedLog {
    /** Tells the checks which entries a server holds. */
    public interface Disk {
        /** Whether the entry and all before it would survive a crash now, whatever became of pending writes. */
        boolean durablyHolds(LogEntry entry);

        /** Whether the server may acknowledge the entry and all before it. */
        boolean counts(LogEntry entry);

        /**
         * Whether this disk counts towards the entry's majority: it belongs to a voter and holds the entry, or held the
         * entry when it was lost. An acknowledgement that was true when sent may be counted after the loss.
         */
        boolean votesFor(LogEntry entry);
    }

    private final List<? extends Disk> disks;
    private final Deciders deciders;
    private LogImage shownBy;
    private long firstIndex = 1;
    private final List<LogEntry> entries = new ArrayList<>();
    private final List<Long> terms = new ArrayList<>();

    /** Creates the log of a group that the servers of all these disks have founded. */
    public CommittedLog(List<? extends Disk> disks) {
        this(disks, new Deciders(IntStream.range(0, disks.size()).boxed().collect(Collectors.toSet())));
    }

    /**
     * Creates the log of a group whose members may change.
     *
     * @param disks the disks by server id, including those of servers that have yet to join
     */
    public CommittedLog(List<? extends Disk> disks, Deciders deciders) {
        this.disks = disks;
        this.deciders = deciders;
    }

    public Deciders deciders() {
        return deciders;
    }

    public long lastIndex() {
        return firstIndex - 1 + entries.size();
    }

    /** Returns the lowest index that {@link #get} takes. It is above 1 in a group that begins with a snapshot. */
    public long firstIndex() {
        return firstIndex;
    }

    public LogEntry get(long index) {
        return entries.get(Math.toIntExact(index - firstIndex));
    }

    /**
     * Returns the term of the node that first reported this index as committed. The term of the commit itself cannot be
     * observed. This one is equal or later, so a check that uses it raises no false alarm.
     */
    public long termWhenShown(long index) {
        return terms.get(Math.toIntExact(index - firstIndex));
    }

    /** Checks a commit index that the node may have learnt from another node. */
    public void onCommitted(int node, LogImage log, long index, long term) {
        onCommitted(node, log, index, term, false, null);
    }

    /**
     * Checks that a node in {@code term} is right to treat its log up to {@code index} as committed.
     *
     * @param counted       whether the node leads, and has counted the majority itself
     * @param configuration the newest configuration in its log when it counted; null for the founding members
     */
    public void onCommitted(int node, LogImage log, long index, long term, boolean counted, LogEntry configuration) {
        shownBy = log;
        if (index == 0) {
            return;
        }
        if (index > log.lastIndex()) {
            throw new Violation("n" + node + " takes index " + index + " as committed, its log ends at "
                + log.lastIndex());
        }
        final long common = Math.min(index, lastIndex());
        if (common > 0 && !log.holds(get(common))) {
            throw new Violation("State Machine Safety: n" + node + " takes index " + index + " as committed, but "
                + difference(log, common));
        }
        if (index > lastIndex()) {
            final LogEntry entry = log.get(index);
            if (counted ? !deciders.decide(configuration, id -> disks.get(id).votesFor(entry))
                : !deciders.mayDecide(entry, log.last(), id -> disks.get(id).votesFor(entry))) {
                throw notOnMajority(node, entry, "commits", configuration);
            }
            if (entries.isEmpty() && entry.previous() == null) {
                firstIndex = index;
            }
            for (long i = lastIndex() + 1; i <= index; i++) {
                entries.add(log.get(i));
                terms.add(term);
            }
        }
    }

    /** Checks that a majority holds the entry. {@code what} names the node's action, for the violation's message. */
    public void requireDurableOnMajority(int node, LogEntry entry, String what) {
        if (!deciders.mayDecide(entry, shownBy.last(), id -> disks.get(id).votesFor(entry))) {
            throw notOnMajority(node, entry, what, entry.configuration());
        }
    }

    private Violation notOnMajority(int node, LogEntry entry, String what, LogEntry configuration) {
        final List<Integer> holders = IntStream.range(0, disks.size()).filter(id -> disks.get(id).votesFor(entry))
            .boxed().toList();
        return new Violation("Durability: n" + node + " " + what + " " + entry + ", which is durable on the disks of "
            + holders + "; those decide of " + deciders.by(configuration));
    }

    /** Where the logs first differ, for the message. */
    private String difference(LogImage log, long upTo) {
        for (long i = firstIndex; i <= upTo; i++) {
            if (!log.holds(get(i))) {
                return "has " + log.get(i) + " where " + get(i) + " is committed";
            }
        }
        return "nothing differs";
    }
}
