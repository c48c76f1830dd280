package io.balsa.raft.testkit;

import java.util.Arrays;

/**
 * Holds the entries {@code 1..lastIndex} of one log, in memory or on a simulated disk. The node sees only those from
 * {@link #firstIndex()} on. A snapshot covers the earlier ones, which stay here for the checks.
 */
public final class LogImage {
    private LogEntry[] entries = new LogEntry[64];
    private int size;
    private long firstIndex = 1;

    public long firstIndex() {
        return firstIndex;
    }

    public long lastIndex() {
        return size;
    }

    /** The last entry, null when empty. */
    public LogEntry last() {
        return size == 0 ? null : entries[size - 1];
    }

    /** The entry at {@code index}, null when there is none. */
    public LogEntry get(long index) {
        return index < 1 || index > size ? null : entries[(int) index - 1];
    }

    /** Whether this log has the entry, and all before it. */
    public boolean holds(LogEntry entry) {
        final LogEntry own = get(entry.index());
        return own != null && own.chain() == entry.chain();
    }

    void append(LogEntry entry) {
        if (entry.index() != size + 1) {
            throw new IllegalArgumentException("entry " + entry + " after index " + size);
        }
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, 2 * size);
        }
        entries[size++] = entry;
    }

    void truncateFrom(long index) {
        while (size >= index) {
            entries[--size] = null;
        }
    }

    void clear() {
        truncateFrom(1);
        firstIndex = 1;
    }

    /** Marks the entries before {@code first} as covered by a snapshot. */
    void compactTo(long first) {
        firstIndex = Math.max(firstIndex, first);
    }

    /** Replaces the log by {@code base} and its predecessors, all covered by a snapshot. */
    void resetTo(LogEntry base) {
        truncateFrom(base.index() + 1);
        size = (int) base.index();
        if (size > entries.length) {
            entries = Arrays.copyOf(entries, 2 * size);
        }
        // If an entry is already in place, so are its predecessors. Stopping there copies only the new entries.
        LogEntry entry = base;
        for (int at = size - 1; at >= 0 && (entry == null || entries[at] != entry); at--) {
            entries[at] = entry;
            entry = entry == null ? null : entry.previous();
        }
        firstIndex = base.index() + 1;
    }

    LogImage copy() {
        final LogImage copy = new LogImage();
        copy.entries = entries.clone();
        copy.size = size;
        copy.firstIndex = firstIndex;
        return copy;
    }
}
