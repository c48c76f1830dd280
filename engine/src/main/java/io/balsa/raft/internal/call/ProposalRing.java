package io.balsa.raft.internal.call;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.shared.MemoryBudget;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Carries records from any thread to the loop, in a ring buffer that is replaced by a larger one when it is full. The
 * loop reads a ring to its end before it goes on to the next, so records keep their order. On a {@code RaftHost},
 * {@link #shrink} returns to the first ring.
 */
final class ProposalRing {
    private static final int GROWTH_FACTOR = 4;
    /**
     * The distance between the first positions of consecutive rings. It exceeds the bytes that ever pass through one.
     */
    private static final long SPAN = 1L << 59;

    /** One ring of the chain. */
    static final class Link {
        final ManyToOneRingBuffer ring;
        private final long firstPosition;
        private volatile @Nullable Link next;

        private Link(ManyToOneRingBuffer ring, long firstPosition) {
            this.firstPosition = firstPosition;
            this.ring = ring;
        }

        /**
         * Claims a record and returns its offset in {@code ring}, where the caller must commit or abort it. The result
         * is negative if this ring has no room, takes no record of this length, or has been replaced.
         */
        int claim(int type, int length) {
            final int record = length <= ring.maxMsgLength() ? ring.tryClaim(type, length) : -1;
            // After the claim: the loop either sees the claim and waits for it, or its leaving is seen here.
            if (record >= 0 && next != null) {
                ring.abort(record);
                return -1;
            }
            return record;
        }
    }

    private final int maxBytes;
    private final BufferGrowth growth;
    private final IntFunction<ByteBuffer> allocator;
    private volatile Link newest;
    private volatile Link oldest;
    /** The initial ring, for {@link #shrink}. It is null unless the member has a host. */
    private @Nullable ManyToOneRingBuffer firstRing;

    /**
     * Creates a ring of {@code firstBytes}, or of {@code maxBytes} if that is less. No later ring exceeds
     * {@code maxBytes}. {@code allocator} returns a buffer of a given size in bytes.
     */
    ProposalRing(int firstBytes, int maxBytes, BufferGrowth growth, IntFunction<ByteBuffer> allocator) {
        this.maxBytes = maxBytes;
        this.growth = growth;
        this.allocator = allocator;
        final Link first =
            new Link(ringIn(allocator.apply(Math.min(maxBytes, firstBytes) + RingBufferDescriptor.TRAILER_LENGTH)), 0);
        newest = first;
        oldest = first;
    }

    private static ManyToOneRingBuffer ringIn(ByteBuffer bytes) {
        return new ManyToOneRingBuffer(new UnsafeBuffer(bytes));
    }

    /**
     * Limits the ring's growth to what {@code share} allows. It is called before the first claim. Without it
     * {@code shrink} does nothing.
     */
    void borrowFrom(MemoryBudget.Share share) {
        firstRing = newest.ring;
        growth.borrowFrom(share);
    }

    /** Returns whether the host's budget has kept the ring from its last step of growth. Any thread may call it. */
    boolean isOverBudget() {
        return growth.isOverBudget();
    }

    /**
     * Goes back to the first ring, if all records are read. Only the loop thread calls it. A caller that still has an
     * earlier link to that ring sees the link's successor, and aborts its claim.
     */
    synchronized void shrink() {
        final Link last = newest;
        if (firstRing != null && last == oldest && last.ring.size() == 0 && growth.giveBack(false)
            && last.ring != firstRing) {
            append(last, firstRing);
        }
    }

    private void append(Link last, ManyToOneRingBuffer ring) {
        final Link link = new Link(ring, last.firstPosition + SPAN);
        last.next = link;
        newest = link;
    }

    /** Returns the ring to claim in. Any thread may call it. */
    Link newest() {
        return newest;
    }

    /**
     * Returns the ring to try after {@code full} has refused a claim, and allocates it if needed. Returns null at the
     * size limit or without memory. Any thread may call it. A thread of a node without a host does not wait for the
     * allocation: it gets null until the ring is ready. Other threads block, and a thread on a host's shared loop first
     * tries to leave that loop. A spent host budget gives null without a wait.
     */
    @Nullable
    Link after(Link full) {
        if (full.ring.capacity() == maxBytes && full.next == null) {
            return null;
        }
        Link next = grow(full);
        while (next == null && !growth.isOverBudget() && (!NodeThread.isAny() || NodeThread.leaveSharedLoop())
            && growth.await()) {
            next = grow(full);
        }
        return next;
    }

    /** Returns null while the memory is not available. */
    private synchronized @Nullable Link grow(Link full) {
        if (full == newest) {
            final int bytes = (int) Math.min(maxBytes, (long) GROWTH_FACTOR * full.ring.capacity());
            final ByteBuffer larger = growth.poll(bytes + RingBufferDescriptor.TRAILER_LENGTH, allocator);
            if (larger == null) {
                return null;
            }
            append(full, ringIn(larger));
        }
        return newest;
    }

    /**
     * Passes at most {@code limit} records to {@code handler}, and returns how many it consumed. Only the loop thread
     * calls it. One call reads from one ring only, so records may remain although it consumed fewer.
     */
    int read(ControlledMessageHandler handler, int limit) {
        Link link = oldest;
        for (Link next = link.next; next != null && link.ring.size() == 0; next = link.next) {
            link = next;
            oldest = link;
        }
        return link.ring.controlledRead(handler, limit);
    }

    /**
     * Returns where the claimed records end. Positions grow and may wrap, so compare their difference. Any thread may
     * call it.
     */
    long producerPosition() {
        final Link link = newest;
        return link.firstPosition + link.ring.producerPosition();
    }

    /** Returns the position after the last record that was read. */
    long consumerPosition() {
        final Link link = oldest;
        return link.firstPosition + link.ring.consumerPosition();
    }

    /** Returns whether no ring of the chain holds an unread record, even one that is only claimed. */
    boolean isEmpty() {
        for (Link link = oldest; link != null; link = link.next) {
            if (link.ring.size() > 0) {
                return false;
            }
        }
        return true;
    }
}
