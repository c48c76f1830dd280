package io.balsa.raft.internal.peer;

import java.util.Arrays;

import io.balsa.raft.core.EntryBatch;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/** Indexes the entries of the AppendEntries message being handled. Their bytes stay in the receive buffer. */
public final class ReceivedEntries implements EntryBatch {
    private DirectBuffer buffer;
    private long[] term = new long[64];
    private byte[] kind = new byte[64];
    private int[] offset = new int[64];
    private int[] length = new int[64];
    private int count;
    private int totalBytes;
    /**
     * The position of the first entry whose kind is neither {@code COMMAND} nor {@code NO_OP}, or
     * {@code Integer.MAX_VALUE}.
     */
    private int firstUnusual;

    /** Starts an empty batch, whose entries will lie in {@code source}. */
    public void clear(DirectBuffer source) {
        buffer = source;
        count = 0;
        totalBytes = 0;
        firstUnusual = Integer.MAX_VALUE;
    }

    /** Adds an entry whose bytes lie at {@code commandOffset} in {@code buffer}. It accepts any kind. */
    public void add(long entryTerm, byte entryKind, int commandOffset, int commandLength) {
        if (count == term.length) {
            term = Arrays.copyOf(term, 2 * count);
            kind = Arrays.copyOf(kind, 2 * count);
            offset = Arrays.copyOf(offset, 2 * count);
            length = Arrays.copyOf(length, 2 * count);
        }
        term[count] = entryTerm;
        kind[count] = entryKind;
        if (entryKind > RaftLog.COMMAND || entryKind < 0) {
            firstUnusual = Math.min(firstUnusual, count);
        }
        offset[count] = commandOffset;
        length[count++] = commandLength;
        totalBytes += commandLength;
    }

    /** Returns the sum of the lengths of the entries' commands. */
    public int totalBytes() {
        return totalBytes;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public byte kindAt(int i) {
        return kind[i];
    }

    public int offsetAt(int i) {
        return offset[i];
    }

    public int lengthAt(int i) {
        return length[i];
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public long termAt(int i) {
        return term[i];
    }

    /**
     * Returns the position of the first configuration at or after {@code from}, or -1. Throws a {@code RaftException}
     * if it meets an entry of an unknown kind on the way.
     */
    @Override
    public int nextConfiguration(int from) {
        for (int i = Math.max(from, firstUnusual); i < count; i++) {
            if (kind[i] == RaftLog.CONFIGURATION) {
                return i;
            }
            requireKnown(kind[i]);
        }
        return -1;
    }

    /** Throws a {@link RaftException} for an unknown kind. Skipping an entry that other members apply would diverge. */
    public static void requireKnown(byte entryKind) {
        if (entryKind < RaftLog.NO_OP || entryKind > RaftLog.SESSION) {
            throw new RaftException("the log of this group has an entry of kind " + entryKind + ", which this program "
                + "does not know: start the program that the other members run");
        }
    }

    /** Decodes the configuration at position {@code i}, anew at each call. */
    @Override
    public Members configurationAt(int i) {
        return new Members(Membership.decode(buffer, offset[i], length[i]));
    }
}
