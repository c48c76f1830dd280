package io.balsa.raft.testkit.internal;

import java.util.Arrays;

/**
 * Holds the entries {@code 1..lastIndex} of one log, in memory or on a simulated disk. The node sees only those from
 * {@link #firstIndex()} on. A snapshot covers the earlier ones, which stay here for the checks.
 */
public final class LogImage {
    private LogEntry[] entries = new LogEntry[64];
    /** The number of entries before {@code entries[0]}. It is 0 unless the log begins with a placeholder. */
    private long unknown;
    private int size;
    private long firstIndex = 1;

    public long firstIndex() {
        return firstIndex;
    }

    public long lastIndex() {
        return unknown + size;
    }

    /** The last entry, null when empty. */
    public LogEntry last() {
        return size == 0 ? null : entries[size - 1];
    }

    /** The entry at {@code index}, null when there is none. */
    public LogEntry get(long index) {
        return index <= unknown || index > lastIndex() ? null : entries[(int) (index - unknown) - 1];
    }

    /** Whether this log has the entry, and all before it. */
    public boolean holds(LogEntry entry) {
        final LogEntry own = get(entry.index());
        return own != null && own.chain() == entry.chain();
    }

    void append(LogEntry entry) {
        if (entry.index() != lastIndex() + 1) {
            throw new IllegalArgumentException("entry " + entry + " after index " + lastIndex());
        }
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, 2 * size);
        }
        entries[size++] = entry;
    }

    void truncateFrom(long index) {
        while (size > 0 && lastIndex() >= index) {
            entries[--size] = null;
        }
    }

    void clear() {
        truncateFrom(1);
        unknown = 0;
        firstIndex = 1;
    }

    /** Marks the entries before {@code first} as covered by a snapshot. */
    void compactTo(long first) {
        firstIndex = Math.max(firstIndex, first);
    }

    /** Replaces the log by {@code base} and its predecessors, all covered by a snapshot. */
    void resetTo(LogEntry base) {
        truncateFrom(unknown == base.firstKnownIndex() - 1 ? base.index() + 1 : 1);
        unknown = base.firstKnownIndex() - 1;
        size = Math.toIntExact(base.index() - unknown);
        if (size > entries.length) {
            entries = Arrays.copyOf(entries, 2 * size);
        }
        // If an entry is already in place, so are its predecessors. Stopping there copies only the new entries.
        LogEntry entry = base;
        for (int at = size - 1; at >= 0 && entries[at] != entry; at--) {
            entries[at] = entry;
            entry = entry.previous();
        }
        firstIndex = base.index() + 1;
    }

    LogImage copy() {
        final LogImage copy = new LogImage();
        copy.entries = entries.clone();
        copy.unknown = unknown;
        copy.size = size;
        copy.firstIndex = firstIndex;
        return copy;
    }
}
