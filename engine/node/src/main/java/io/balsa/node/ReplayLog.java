package io.balsa.node;

import io.balsa.mmap.shared.tools.StoredLog;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/**
 * Shows a stored log up to one entry, and writes nothing. A lone voter elects itself and appends to it. Those entries
 * are only counted: they never become durable, so they are never committed.
 */
final class ReplayLog implements RaftLog {
    private final StoredLog stored;
    private long firstIndex;
    private long baseTerm;
    /** The last stored entry that is shown. */
    private long endIndex;
    private long appended;

    ReplayLog(StoredLog stored, long endIndex) {
        this.stored = stored;
        this.endIndex = endIndex;
        firstIndex = stored.firstIndex();
        baseTerm = stored.termAt(firstIndex - 1);
    }

    @Override
    public long firstIndex() {
        return firstIndex;
    }

    @Override
    public long baseTerm() {
        return baseTerm;
    }

    @Override
    public long lastIndex() {
        return endIndex + appended;
    }

    @Override
    public void recoveredTerms(TermRunConsumer consumer) {
        stored.terms((term, first, last) -> {
            if (first <= endIndex && last >= firstIndex) {
                consumer.onRun(term, first, Math.min(last, endIndex));
            }
        });
    }

    @Override
    public void recoveredConfigurations(EntryConsumer consumer) {
        stored.configurations((index, term, kind, buffer, offset, length) -> index <= endIndex
            && consumer.onEntry(index, term, kind, buffer, offset, length));
    }

    @Override
    public int maxCommandLength() {
        return MAX_COMMAND_BYTES;
    }

    @Override
    public Room roomFor(int bytes) {
        return Room.YES;
    }

    @Override
    public long append(long term, byte kind, DirectBuffer command, int offset, int length) {
        appended++;
        return lastIndex();
    }

    @Override
    public void truncateFrom(long index) {
        throw new IllegalStateException("a replay has no leader that could replace entry " + index);
    }

    @Override
    public boolean compact(long index, long keepBytes) {
        return true;
    }

    @Override
    public void reset(long index, long term) {
        firstIndex = index + 1;
        baseTerm = term;
        endIndex = index;
        appended = 0;
    }

    @Override
    public long read(long first, long last, EntryConsumer consumer) {
        return stored.read(first, Math.min(last, endIndex), consumer);
    }

    @Override
    public int pollPersisted(PersistedConsumer consumer) {
        return 0;
    }

    @Override
    public long forcedIndex() {
        return endIndex;
    }

    @Override
    public void close() {
        // The stored log belongs to its directory.
    }
}
