package io.balsa.raft.testkit.internal.checks;

import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.LogImage;

/**
 * Checks that a read reflects every entry that was committed, or seen by another read, before it began
 * (linearizability, thesis §6.4). A read with bounded staleness is checked against the earlier time that it allows.
 */
public final class ReadSafety {
    private final CommittedLog committed;
    private long lastReadIndex;
    /** The lowest index that a linearizable read may return, by the time at which it began. */
    private final TreeMap<Long, Long> floors = new TreeMap<>();

    public ReadSafety(CommittedLog committed) {
        this.committed = committed;
    }

    /**
     * Returns the floor of a linearizable read that begins now.
     *
     * @return the lowest index with which the read may be answered
     */
    public long onAsked() {
        return Math.max(committed.lastIndex(), lastReadIndex);
    }

    /** Samples the current floor for {@link #onAsked(long)}. More frequent samples make that check stricter. */
    public void onTime(long nowNs) {
        floors.put(nowNs, onAsked());
    }

    /**
     * Returns the floor of a read that accepts a state as old as that at {@code sinceNs}.
     *
     * @return the lowest index with which the read may be answered
     */
    public long onAsked(long sinceNs) {
        final Map.Entry<Long, Long> floor = floors.floorEntry(sinceNs);
        return floor == null ? 0 : floor.getValue();
    }

    /** Checks the answer to a read. {@link CommittedLog} must have been told of {@code readIndex} first. */
    public void onReadable(int node, long readIndex, long floor, long appliedCommand, LogImage log) {
        if (readIndex < floor) {
            throw new Violation("stale read: n" + node + " answers with index " + readIndex + ", when it was asked "
                + floor + " was committed");
        }
        if (readIndex > committed.lastIndex()) {
            throw new Violation("n" + node + " answers a read with index " + readIndex + ", committed is "
                + committed.lastIndex());
        }
        for (long index = readIndex; index > appliedCommand && index >= committed.firstIndex(); index--) {
            if (log.get(index).isCommand()) {
                throw new Violation("n" + node + " answers a read with index " + readIndex
                    + " but its state machine has only applied " + appliedCommand);
            }
        }
        lastReadIndex = Math.max(lastReadIndex, readIndex);
    }
}
