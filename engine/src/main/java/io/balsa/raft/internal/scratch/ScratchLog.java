package io.balsa.raft.internal.scratch;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps entries in a list, and reports them as durable at the next poll. The group has one leader and sends no
 * snapshot, so {@code truncateFrom} and {@code reset} throw {@code UnsupportedOperationException}.
 */
final class ScratchLog implements RaftLog {
    private final List<Entry> entries = new ArrayList<>();
    private long reportedIndex;

    private record Entry(long term, byte kind, UnsafeBuffer command) {
    }

    @Override
    public long firstIndex() {
        return 1;
    }

    @Override
    public long baseTerm() {
        return 0;
    }

    @Override
    public long lastIndex() {
        return entries.size();
    }

    @Override
    public void recoveredTerms(TermRunConsumer consumer) {
        // The log begins empty.
    }

    @Override
    public int maxCommandLength() {
        return MAX_COMMAND_BYTES;
    }

    /** Always returns {@code YES}; the warm-up bounds the number of entries. */
    @Override
    public Room roomFor(int bytes) {
        return Room.YES;
    }

    @Override
    public long append(long term, byte kind, DirectBuffer command, int offset, int length) {
        final byte[] copy = new byte[length];
        command.getBytes(offset, copy);
        entries.add(new Entry(term, kind, new UnsafeBuffer(copy)));
        return lastIndex();
    }

    @Override
    public long read(long firstIndex, long lastIndex, EntryConsumer consumer) {
        for (long index = firstIndex; index <= lastIndex; index++) {
            final Entry entry = entries.get((int) index - 1);
            if (!consumer.onEntry(index, entry.term, entry.kind, entry.command, 0, entry.command.capacity())) {
                return index - 1;
            }
        }
        return lastIndex;
    }

    @Override
    public int pollPersisted(PersistedConsumer consumer) {
        if (reportedIndex == lastIndex()) {
            return 0;
        }
        reportedIndex = lastIndex();
        consumer.onPersisted(reportedIndex, entries.getLast().term);
        return 1;
    }

    @Override
    public long forcedIndex() {
        return reportedIndex;
    }

    @Override
    public void truncateFrom(long index) {
        throw new UnsupportedOperationException("a scratch log is never truncated");
    }

    /** Keeps all entries, so that no follower ever needs a snapshot. */
    @Override
    public boolean compact(long index, long keepBytes) {
        return true;
    }

    @Override
    public void reset(long index, long term) {
        throw new UnsupportedOperationException("a scratch log is never reset");
    }

    @Override
    public void close() {
        // The log holds only heap.
    }
}
