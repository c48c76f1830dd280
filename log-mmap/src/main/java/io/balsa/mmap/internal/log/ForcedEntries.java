package io.balsa.mmap.internal.log;

import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.TermRuns;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.raft.spi.RaftLog.PersistedConsumer;

/**
 * Finds the newest entry that the writer has forced, and reports it as persisted. The writer lags behind truncations
 * and resets, so it may force entries that the log has already dropped. Only the loop thread uses this class.
 */
final class ForcedEntries {
    private final Tail tail;
    private final Progress progress;
    private final TermRuns terms;
    /** The tail position of the last durable item that holds entries, or {@code Progress.NO_ENTRY}. */
    private long durableEntry = Progress.NO_ENTRY;
    /** The tail position after the latest truncation record; {@code resetEnd} is the same for a reset. */
    private long truncationEnd;
    private long resetEnd;
    /** Whether {@link #poll} has yet to report {@code persistedIndex}. */
    private boolean unreported;
    /** The last index in the item at {@code durableEntry}. A truncation or reset may have dropped that entry. */
    private long persistedIndex;
    private long persistedTerm;
    /** The last index known to be on disk. Unlike {@code persistedIndex}, it follows truncations and resets at once. */
    private long forcedIndex;

    ForcedEntries(Tail tail, Progress progress, TermRuns terms, long recoveredIndex) {
        this.tail = tail;
        this.progress = progress;
        this.terms = terms;
        this.forcedIndex = recoveredIndex;
    }

    /** Notes that the tail is durable up to the position {@code durable}, before the items up to there are evicted. */
    void onDurable(long durable) {
        final long entry = progress.entryBefore(durable);
        if (entry != Progress.NO_ENTRY && entry != durableEntry) {
            durableEntry = entry;
            final int record = tail.record(entry);
            persistedIndex = RecordEntries.lastIndex(tail.buffer(entry), record);
            persistedTerm = Records.entryTerm(tail.buffer(entry), record);
            unreported = entry >= resetEnd;
        }
    }

    /** Notes a truncation after {@code lastIndex}, whose record ends at the tail position {@code end}. */
    void onTruncation(long lastIndex, long end) {
        forcedIndex = Math.min(forcedIndex, lastIndex);
        truncationEnd = end;
    }

    /** Notes a reset to {@code index}, whose record ends at the tail position {@code end}. */
    void onReset(long index, long end) {
        forcedIndex = index; // the snapshot that replaces these entries is durable
        resetEnd = end;
        unreported = false;
    }

    /** Returns 1 if it reported an entry to {@code consumer}, otherwise 0. */
    int poll(long durable, PersistedConsumer consumer) {
        // Nothing is reported until a pending truncation is durable: a truncated entry may have the same index and term
        // as one that was appended after the truncation.
        if (!unreported || durable < truncationEnd) {
            return 0;
        }
        unreported = false;
        consumer.onPersisted(persistedIndex, persistedTerm);
        return 1;
    }

    /** Returns the last index on disk. It stands still while a truncation or reset awaits its force. */
    long forcedIndex(long durable, long lastIndex) {
        final boolean isOfThisLog = durable >= truncationEnd && durableEntry >= resetEnd
            && persistedIndex > forcedIndex && persistedIndex <= lastIndex;
        if (isOfThisLog && terms.termOf(persistedIndex) == persistedTerm) {
            forcedIndex = persistedIndex;
        }
        return forcedIndex;
    }
}
