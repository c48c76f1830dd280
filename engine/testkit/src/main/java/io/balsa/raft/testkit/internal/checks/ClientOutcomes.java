package io.balsa.raft.testkit.internal.checks;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.LogEntry;
import io.balsa.raft.testkit.internal.LogImage;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Checks the answers to clients against the log. A command is applied at most as often as it was offered and not
 * rejected, and an acknowledged command stays at its index. Commands are identified by the digests of their bytes.
 */
public final class ClientOutcomes {
    /** How often these bytes were offered, rejected and applied. */
    private static final class Tally {
        int offered;
        int rejected;
        int applied;
    }

    private final CommittedLog committed;
    private final Long2ObjectHashMap<Tally> tallies = new Long2ObjectHashMap<>();
    private final List<LogEntry> acknowledged = new ArrayList<>();

    public ClientOutcomes(CommittedLog committed) {
        this.committed = committed;
    }

    public void onOffered(long content) {
        tally(content).offered++;
    }

    public void onRejected(int node, long content, String reason) {
        final Tally tally = tally(content);
        tally.rejected++;
        require(tally, node, content, reason);
    }

    /** Checks a command when the first node of the group applies its index. */
    public void onFirstApplied(int node, long content) {
        final Tally tally = tally(content);
        tally.applied++;
        require(tally, node, content, "applied");
    }

    /** Checks the acknowledgement of a command. {@link CommittedLog} must already know that its index is committed. */
    public void onAcknowledged(int node, long content, long index) {
        final LogEntry entry = committed.get(index);
        if (!entry.isCommand() || entry.content() != content) {
            throw new Violation("n" + node + " acknowledges command " + Long.toHexString(content) + " at index "
                + index + ", where " + entry + " is committed");
        }
        committed.requireDurableOnMajority(node, entry, "acknowledges");
        acknowledged.add(entry);
    }

    /** Checks, at the end of a run, that this log holds every acknowledged command at the acknowledged index. */
    public void requireAllKept(int node, LogImage log) {
        for (final LogEntry entry : acknowledged) {
            if (!log.holds(entry)) {
                throw new Violation("lost: " + entry + " was acknowledged, n" + node + " has "
                    + log.get(entry.index()));
            }
        }
    }

    public long acknowledged() {
        return acknowledged.size();
    }

    private Tally tally(long content) {
        return tallies.computeIfAbsent(content, key -> new Tally());
    }

    private static void require(Tally tally, int node, long content, String occasion) {
        if (tally.applied > tally.offered - tally.rejected) {
            throw new Violation("command " + Long.toHexString(content) + " at n" + node + ": " + occasion
                + "; offered " + tally.offered + ", rejected " + tally.rejected + ", applied " + tally.applied
                + " times");
        }
    }
}
