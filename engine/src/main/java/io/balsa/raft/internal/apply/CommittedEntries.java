package io.balsa.raft.internal.apply;

import io.balsa.raft.internal.peer.ReceivedEntries;
import io.balsa.raft.spi.RaftLog;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds a copy of the next committed entries, and a cursor whose entry the accessors describe. The copy keeps the bytes
 * valid during a slow call of the state machine, while another thread runs the loop and uses the log.
 */
final class CommittedEntries {
    private static final int MAX_ENTRIES = 256;
    private static final int INITIAL_BYTES = 64 << 10;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[INITIAL_BYTES]);
    private final long[] term = new long[MAX_ENTRIES];
    private final byte[] kind = new byte[MAX_ENTRIES];
    private final int[] offset = new int[MAX_ENTRIES];
    private final int[] length = new int[MAX_ENTRIES];
    private final RaftLog.EntryConsumer copy = this::copy;
    private long firstIndex;
    private int count;
    /** The cursor, as the current entry's distance from {@code firstIndex}. */
    private int at;
    private int bytes;
    /** The most entries that the next {@code read} asks the log for. */
    private int wanted = MAX_ENTRIES;

    /** Moves the cursor to {@code index}. Returns false if the copy lacks that entry. The cursor is then invalid. */
    boolean goTo(long index) {
        at = (int) (index - firstIndex);
        return index >= firstIndex && index - firstIndex < count;
    }

    /**
     * Replaces the copy with entries from {@code first} up to {@code lastIndex} at most, and moves the cursor to
     * {@code first}. It takes at least one. It throws if the log withholds an entry, or has one of an unknown kind.
     */
    void read(RaftLog log, long first, long lastIndex) {
        firstIndex = first;
        count = 0;
        at = 0;
        bytes = 0;
        log.read(first, Math.min(lastIndex, first + wanted - 1), copy);
        if (count == 0) {
            throw new IllegalStateException("the log does not hand over entry " + first + ", which is committed");
        }
        // The log verifies each entry that it reads, so entries that do not fit would be verified twice.
        wanted = bytes < INITIAL_BYTES / 2 ? Math.min(2 * wanted, MAX_ENTRIES) : Math.max(1, Math.min(count, wanted));
    }

    /** Returns false if the entry does not fit. The buffer grows only for the first entry. */
    private boolean copy(long index, long entryTerm, byte entryKind, DirectBuffer source, int from, int bytesOfEntry) {
        if (index != firstIndex + count) {
            throw new IllegalStateException("the log hands over entry " + index + " for entry " + (firstIndex + count));
        }
        if (bytes + bytesOfEntry > buffer.capacity()) {
            if (count > 0) {
                return false;
            }
            buffer.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(bytesOfEntry)]);
        }
        buffer.putBytes(bytes, source, from, bytesOfEntry);
        ReceivedEntries.requireKnown(entryKind);
        term[count] = entryTerm;
        kind[count] = entryKind;
        offset[count] = bytes;
        length[count++] = bytesOfEntry;
        bytes = BitUtil.align(bytes + bytesOfEntry, Long.BYTES);
        return true;
    }

    int grownBytes() {
        return buffer.capacity() - INITIAL_BYTES;
    }

    /** Forgets the entries, and returns to a buffer of the first size. */
    void shrink() {
        count = 0;
        buffer.wrap(new byte[INITIAL_BYTES]);
    }

    long term() {
        return term[at];
    }

    /** Returns whether the entry is a plain command. That is false for the command of a session. */
    boolean isCommand() {
        return kind[at] == RaftLog.COMMAND;
    }

    byte kind() {
        return kind[at];
    }

    /** Returns the buffer of all copied entries, in which the current one begins at {@code offset}. */
    DirectBuffer buffer() {
        return buffer;
    }

    int offset() {
        return offset[at];
    }

    int length() {
        return length[at];
    }
}
