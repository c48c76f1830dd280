package io.balsa.mmap.internal.log;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.raft.spi.BufferGrowth;

/** Enlarges the {@link Tail} step by step up to {@link MmapConfig#tailBytes}. Belongs to the loop thread. */
final class TailGrowth {
    private static final int FIRST_BYTES = 1 << 20;
    private static final int FIRST_POOLED_BYTES = 64 << 10;
    private static final int FACTOR = 4;

    private final Tail tail;
    private final EntryPlaces places;
    private final int mostBytes;
    private final int fullReserve;
    private final BufferGrowth memory;
    private final IntFunction<ByteBuffer> allocator = this::allocate;
    /** Made with the next tail on the thread of {@link #memory}, which publishes both. */
    private long[] nextPositions;

    TailGrowth(MmapConfig config, Tail tail, EntryPlaces places, BufferGrowth memory) {
        this.tail = tail;
        this.places = places;
        this.mostBytes = config.tailBytes();
        // A record does not wrap, so up to one may be lost at the ring's end; the rest is for the records' headers, for
        // no-ops and for truncations.
        this.fullReserve = Tail.itemLength(MmapRaftLog.maxRecordLength(config)) + mostBytes / 16;
        this.memory = memory;
    }

    static Tail firstTail(MmapConfig config) {
        return new Tail(Math.min(FIRST_BYTES, config.tailBytes()));
    }

    static Tail firstPooledTail() {
        return new Tail(FIRST_POOLED_BYTES);
    }

    /**
     * Says whether {@code needed} bytes fit behind {@code appended}, and grows the tail for them. Never waits.
     *
     * @throws OutOfMemoryError where they are too long for the empty tail, and a larger one was refused
     */
    boolean makeFit(long needed, long appended, long durable) {
        // A smaller tail keeps room for a batch of empty entries, whose headers are several times their length.
        while (tail.capacity() < mostBytes && appended - durable + 6 * needed > tail.capacity() / 4L * 3) {
            final boolean isTooLong = needed > tail.capacity() / 3;
            final boolean isEmpty = appended == durable;
            if (!(isTooLong && isEmpty ? take(memory.demand(nextBytes(), allocator), appended) : tryStep(appended))) {
                return isEmpty && !isTooLong;
            }
        }
        return tail.capacity() < mostBytes || appended + needed + fullReserve - durable <= mostBytes;
    }

    /** Grows by a step if the memory is ready, or else asks for it. Says whether it grew. */
    boolean tryStep(long appended) {
        return tail.capacity() < mostBytes && take(memory.poll(nextBytes(), allocator), appended);
    }

    private boolean take(ByteBuffer larger, long appended) {
        if (larger == null || larger.capacity() <= tail.capacity()) { // a forced step may have overtaken it
            return false;
        }
        places.widenTo(nextPositions);
        tail.growAt(appended, larger);
        return true;
    }

    /** Grows by a step for a record that was appended without room; false at the limit. */
    boolean step(long appended) {
        if (tail.capacity() == mostBytes) {
            return false;
        }
        final ByteBuffer larger = ByteBuffer.allocateDirect(nextBytes());
        places.widenTo(EntryPlaces.positionsFor(larger.capacity()));
        tail.growAt(appended, larger);
        return true;
    }

    private int nextBytes() {
        return (int) Math.min(mostBytes, (long) FACTOR * tail.capacity());
    }

    private ByteBuffer allocate(int bytes) {
        final ByteBuffer larger = ByteBuffer.allocateDirect(bytes);
        nextPositions = EntryPlaces.positionsFor(bytes);
        return larger;
    }
}
