package io.balsa.raft.internal.peer;

import java.util.Arrays;

import io.balsa.raft.spi.Shrinkable;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One long entry, put together from its parts. There is one leader, so there is one entry at a time; a part of another
 * entry, or of the same one from its beginning, starts anew, and a part out of order is dropped: the leader, hearing
 * nothing, sends all of them again.
 */
public final class PartAssembly implements Shrinkable {
    /** Grows with the bytes that arrive, whatever length they announce. */
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int from;
    private long term;
    private long index;
    private int length;
    private int assembled;
    /** Whether a part was added since the last {@link #abandonIfStalled}. */
    private boolean hasAdvanced;

    /** Returns true when this part made the entry whole: it lies in {@link #buffer()} from 0 on. */
    public boolean add(int sender, long leaderTerm, long entryIndex, int commandLength, int partOffset,
                       DirectBuffer source, int offset, int partLength) {
        final boolean another = sender != from || leaderTerm != term || entryIndex != index || commandLength != length;
        if (partOffset == 0) {
            from = sender;
            term = leaderTerm;
            index = entryIndex;
            length = commandLength;
            assembled = 0;
        } else if (another || partOffset != assembled) {
            return false;
        }
        if (partLength > length - assembled) {
            return false;
        }
        if (buffer.capacity() < assembled + partLength) {
            buffer.wrap(Arrays.copyOf(buffer.byteArray(), BitUtil.findNextPositivePowerOfTwo(assembled + partLength)));
        }
        buffer.putBytes(assembled, source, offset, partLength);
        assembled += partLength;
        hasAdvanced = true;
        return assembled == length;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    /** Gives up an entry that got no part since the last call, as if a part were lost, so the buffer can shrink. */
    public void abandonIfStalled() {
        if (!hasAdvanced) {
            index = 0;
            length = 0;
            assembled = 0;
        }
        hasAdvanced = false;
    }

    @Override
    public long grownBytes() {
        return buffer.capacity();
    }

    @Override
    public void shrink() {
        if (assembled == length && buffer.capacity() > 0) {
            buffer.wrap(new byte[0]);
            length = 0;
            assembled = 0;
        }
    }
}
