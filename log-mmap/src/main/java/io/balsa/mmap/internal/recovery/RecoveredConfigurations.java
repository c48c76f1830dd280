package io.balsa.mmap.internal.recovery;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The entries of kind {@link RaftLog#CONFIGURATION} of a log as it is read, with their bytes: so nobody has to look for
 * them in the whole log once more. They are few and short.
 */
public final class RecoveredConfigurations {
    private record Entry(long index, long term, DirectBuffer bytes) {
    }

    private final List<Entry> entries = new ArrayList<>();

    /** Adds one behind all others; its bytes are copied. */
    void add(long index, long term, DirectBuffer source, int offset, int length) {
        final byte[] bytes = new byte[length];
        source.getBytes(offset, bytes);
        entries.add(new Entry(index, term, new UnsafeBuffer(bytes)));
    }

    /** Forgets {@code index} and everything after it. */
    void truncateFrom(long index) {
        while (!entries.isEmpty() && entries.getLast().index >= index) {
            entries.removeLast();
        }
    }

    /** Forgets everything before {@code index}. */
    void dropBefore(long index) {
        entries.removeIf(entry -> entry.index < index);
    }

    public void forEach(RaftLog.EntryConsumer consumer) {
        for (final Entry entry : entries) {
            if (!consumer.onEntry(entry.index, entry.term, RaftLog.CONFIGURATION, entry.bytes, 0,
                entry.bytes.capacity())) {
                return;
            }
        }
    }
}
