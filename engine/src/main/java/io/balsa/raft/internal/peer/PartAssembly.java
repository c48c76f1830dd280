package io.balsa.raft.internal.peer;

import java.util.Arrays;

import io.balsa.raft.shared.Shrinkable;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reassembles an entry that is too long for one frame. There is one leader, so there is one entry at a time. A part at
 * offset 0 starts a new entry. Any other part that is out of order is dropped, and the leader, which gets no
 * acknowledgement, sends all parts again.
 *
 * <p>A leader also keeps one for each peer that forwards entries. The peer's incarnation and the number of its request
 * then stand for term and index.
 */
public final class PartAssembly implements Shrinkable {
    private static final int MAX_IDLE_CHECKS_LIMIT = 64;

    /** Grows with the bytes that arrive, whatever length they announce. */
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);
    /** The sender, which identifies the current entry together with {@code term}, {@code index} and {@code length}. */
    private int from;
    private long term;
    private long index;
    private int length;
    /** How many bytes of the entry have arrived, which is the offset that the next part must have. */
    private int assembled;
    /** Counts the calls of {@link #abandonIfStalled} since a part was last added. */
    private long checks;
    /**
     * An entry is abandoned after more than this many {@link #checks}. It grows after a late part, so a slow link gets
     * through.
     */
    private int maxIdleChecks = 1;
    private boolean isAbandoned;

    /**
     * Adds a part, or drops it. Returns true if that completes the entry, which is then in {@link #buffer()} at offset
     * 0. {@code commandLength} is the length of the whole entry.
     */
    public boolean add(int sender, long leaderTerm, long entryIndex, int commandLength, int partOffset,
                       DirectBuffer source, int offset, int partLength) {
        final boolean another = sender != from || leaderTerm != term || entryIndex != index || commandLength != length;
        if (partOffset == 0) {
            from = sender;
            term = leaderTerm;
            index = entryIndex;
            length = commandLength;
            assembled = 0;
            isAbandoned = false;
        } else if (another || partOffset != assembled) {
            return false;
        } else if (isAbandoned) {
            maxIdleChecks = Math.clamp(2 * checks, maxIdleChecks, MAX_IDLE_CHECKS_LIMIT);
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
        checks = 0;
        return assembled == length;
    }

    /**
     * Returns the buffer, which may be longer than the entry. The next {@code add} or {@code shrink} may invalidate its
     * content.
     */
    public DirectBuffer buffer() {
        return buffer;
    }

    /**
     * Counts a check, and gives up the entry after more than {@code maxIdleChecks} checks without a new part. The
     * effect is that of a lost part, and the buffer can then shrink.
     */
    public void abandonIfStalled() {
        checks++;
        isAbandoned |= checks > maxIdleChecks;
    }

    /** Returns the buffer's whole capacity, since it starts empty. */
    @Override
    public long grownBytes() {
        return buffer.capacity();
    }

    /** Frees the buffer if its entry is complete or abandoned. */
    @Override
    public void shrink() {
        if ((isAbandoned || assembled == length) && buffer.capacity() > 0) {
            buffer.wrap(new byte[0]);
            isAbandoned = true;
        }
    }
}
