package io.balsa.mmap.internal.log;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.tail.SpareBuffers;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.shared.MemoryBudget;
import org.agrona.BitUtil;

/**
 * Enlarges the {@link Tail} step by step up to {@link MmapConfig#tailBytes}, and beyond it only in {@link #step}. On a
 * host it {@linkplain MemoryBudget borrows} the memory, and gives it back. Belongs to the loop thread. The parameters
 * {@code appended} and {@code durable} are the tail positions up to which items exist and are forced.
 */
final class TailGrowth {
    private static final int FIRST_BYTES = 1 << 20;
    private static final int FIRST_POOLED_BYTES = 64 << 10;
    private static final int FACTOR = 4;
    /** The extra room in a borrowed tail for a time entry before the command that it was borrowed for. */
    private static final int SLACK_BYTES = 256;
    /** The most that the entries of one AppendEntries take beyond their commands, with headers and alignment. */
    private static final int MAX_BATCH_OVERHEAD = 0xFFFF * Tail.itemLength(Records.ENTRY_OVERHEAD + 1);
    /** This part of a tail of the maximum size stays free for the records' headers, for no-ops and for truncations. */
    private static final int HEADER_SHARE = 16;

    private final Tail tail;
    private final EntryPlaces places;
    private final int maxBytes;
    /** The bytes that {@code makeFit} keeps free once the tail has its maximum size. */
    private final int fullReserve;
    private final BufferGrowth memory;
    private final IntFunction<ByteBuffer> allocator = this::allocate;
    /** The position table for the next tail. The thread of {@link #memory} allocates and publishes both together. */
    private long[] nextPositions;
    private MemoryBudget.Share share = MemoryBudget.UNBOUNDED;
    /** The initial buffer, to which the tail shrinks back. It is null unless the log borrows from a host. */
    private ByteBuffer first;
    /**
     * Whether entries that need more than about a third of {@code first} have asked for room since the last
     * {@link #takeDemand}.
     */
    private boolean isAsked;
    /**
     * The tail position from which the entries that memory was borrowed for count as appended. It is
     * {@code Long.MAX_VALUE} while they still wait for that memory.
     */
    private long servedAt;

    TailGrowth(MmapConfig config, Tail tail, EntryPlaces places, BufferGrowth memory) {
        this.tail = tail;
        this.places = places;
        this.maxBytes = config.tailBytes();
        // A record does not wrap, so up to one may be lost at the ring's end.
        this.fullReserve = Tail.itemLength(maxRecordLength(config)) + maxBytes / HEADER_SHARE;
        this.memory = memory;
    }

    /** Returns the length of a single-entry record with the longest command that {@code config} allows. */
    static int maxRecordLength(MmapConfig config) {
        return Records.ENTRY_OVERHEAD + config.maxCommandBytes();
    }

    static Tail firstTail(MmapConfig config) {
        return new Tail(Math.min(FIRST_BYTES, config.tailBytes()));
    }

    static Tail firstPooledTail() {
        return new Tail(FIRST_POOLED_BYTES);
    }

    void borrowFrom(MemoryBudget.Share hostShare) {
        share = hostShare;
        first = tail.memory();
        memory.borrowFrom(hostShare);
    }

    /**
     * Returns whether {@code needed} bytes fit after {@code appended}, and grows the tail for them if possible. It
     * never waits. A margin must stay free, so the tail grows, or the answer is false, well before it is full.
     *
     * @throws OutOfMemoryError when the bytes need more than about a third of the tail, and a larger one was refused
     */
    boolean makeFit(long needed, long appended, long durable) {
        if (first != null && !borrowFor(needed, appended)) {
            return false;
        }
        // A smaller tail keeps room for a batch of empty entries, whose headers are several times their length.
        while (tail.capacity() < maxBytes && appended - durable + 6 * needed > tail.capacity() / 4L * 3) {
            final boolean isTooLong = needed > tail.capacity() / 3;
            final boolean isEmpty = appended == durable;
            if (!(isTooLong && isEmpty ? take(memory.demand(nextBytes(), allocator), appended) : tryStep(appended))) {
                return first == null ? isEmpty && !isTooLong : appended - durable + needed <= tail.capacity() / 3;
            }
        }
        return tail.capacity() < maxBytes || appended + needed + fullReserve - durable <= maxBytes;
    }

    /** Returns the part of the tail that {@link #makeFit} counts on. */
    int usableBytes() {
        return Math.min(tail.capacity(), maxBytes);
    }

    /** Returns whether the tail is long enough for {@code needed} bytes now. */
    private boolean borrowFor(long needed, long appended) {
        final int minBytes = (int) Math.min(maxBytes, 3 * (needed + SLACK_BYTES));
        isAsked |= minBytes > first.capacity();
        while (tail.capacity() < minBytes) {
            servedAt = Long.MAX_VALUE;
            if (!take(memory.demand(BitUtil.findNextPositivePowerOfTwo(minBytes), allocator), appended)) {
                return false;
            }
        }
        if (servedAt == Long.MAX_VALUE && minBytes > first.capacity()) {
            servedAt = appended + needed / 2;
        }
        return true;
    }

    /**
     * Returns whether the entries for which memory was demanded are still to be appended, and have asked for room since
     * the last call.
     */
    boolean takeDemand(long appended) {
        final boolean isAwaited = isAsked && appended < servedAt;
        isAsked = false;
        return isAwaited;
    }

    /** Returns whether this log's demand for memory is waiting for its turn at the host's budget. */
    boolean waitsForBudget() {
        return share.isWaiting();
    }

    /**
     * Repays the borrowed memory, or returns false while an allocation is under way. After true, the caller must call
     * {@link #shrinkAt}.
     *
     * @param keepsTurn whether a demand that waits for the budget will be repeated
     */
    boolean repay(boolean keepsTurn) {
        return memory.giveBack(keepsTurn);
    }

    /** Shrinks the tail to its initial buffer. All items before {@code appended} must be durable and evicted. */
    void shrinkAt(long appended) {
        tail.shrinkAt(appended, first);
        places.narrow();
        nextPositions = null;
    }

    /** Asks for a larger tail without waiting, and returns whether the tail grew. */
    boolean tryStep(long appended) {
        return tail.capacity() < maxBytes && take(memory.poll(nextBytes(), allocator), appended);
    }

    /** Returns whether the tail grew. {@code larger} is null while there is no new buffer. */
    private boolean take(ByteBuffer larger, long appended) {
        if (larger == null || larger.capacity() <= tail.capacity()) { // a forced step may have overtaken it
            return false;
        }
        places.widenTo(nextPositions);
        tail.growAt(appended, larger);
        return true;
    }

    /**
     * Grows the tail at once, on this thread and regardless of the budget, for a record that has no room. Returns false
     * if it is large enough for all that {@code makeFit} can have admitted. The new buffer is still charged to
     * {@code share}.
     *
     * <p>A follower asks only for the bytes of a batch's commands, and the headers of many short entries can exceed the
     * reserve. The tail then doubles beyond its maximum size, while {@code makeFit} admits no more than before.
     */
    boolean step(long appended) {
        final int capacity = tail.capacity();
        if (capacity >= maxBytes && capacity - maxBytes + maxBytes / HEADER_SHARE >= MAX_BATCH_OVERHEAD) {
            return false;
        }
        final ByteBuffer larger = ByteBuffer.allocateDirect(capacity < maxBytes ? nextBytes() : 2 * capacity);
        share.add(larger.capacity());
        places.widenTo(EntryPlaces.positionsFor(larger.capacity()));
        tail.growAt(appended, larger);
        return true;
    }

    private int nextBytes() {
        return (int) Math.min(maxBytes, (long) FACTOR * tail.capacity());
    }

    private ByteBuffer allocate(int bytes) {
        final ByteBuffer larger = SpareBuffers.allocate(bytes);
        nextPositions = EntryPlaces.positionsFor(bytes);
        return larger;
    }
}
