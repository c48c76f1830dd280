package io.balsa.raft.internal.call;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.spi.BufferGrowth;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Carries records from any thread to the loop, in a ring that is replaced by a larger one when it is full. The loop
 * reads a ring to its end before it goes on to the next, so records keep their order.
 */
final class ProposalRing {
    private static final int FACTOR = 4;
    /** Lies between the first positions of two rings: more bytes than ever pass through one. */
    private static final long SPAN = 1L << 59;

    /** One ring of the chain. */
    static final class Link {
        final ManyToOneRingBuffer ring;
        private final long firstPosition;
        private volatile @Nullable Link next;

        private Link(ByteBuffer bytes, long firstPosition) {
            this.firstPosition = firstPosition;
            ring = new ManyToOneRingBuffer(new UnsafeBuffer(bytes));
        }

        /** Claims a record and returns its offset; negative where this ring has no room or has been replaced. */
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

    private final int mostBytes;
    private final BufferGrowth growth;
    private final IntFunction<ByteBuffer> allocator;
    private volatile Link newest;
    private volatile Link oldest;

    ProposalRing(int firstBytes, int mostBytes, BufferGrowth growth, IntFunction<ByteBuffer> allocator) {
        this.mostBytes = mostBytes;
        this.growth = growth;
        this.allocator = allocator;
        final Link first =
            new Link(allocator.apply(Math.min(mostBytes, firstBytes) + RingBufferDescriptor.TRAILER_LENGTH), 0);
        newest = first;
        oldest = first;
    }

    /** Returns the ring to claim in. Any thread. */
    Link newest() {
        return newest;
    }

    /**
     * Returns the ring that follows one which refused a claim; null at the limit or without memory. Any thread. That
     * of a node's own loop, on which completions run, waits for no allocation: it gets null until the ring is ready.
     */
    @Nullable
    Link after(Link full) {
        if (full.ring.capacity() == mostBytes) {
            return null;
        }
        Link next = grow(full);
        while (next == null && (!NodeThread.isAny() || NodeThread.leaveSharedLoop()) && growth.await()) {
            next = grow(full);
        }
        return next;
    }

    private synchronized @Nullable Link grow(Link full) {
        if (full == newest) {
            final int bytes = (int) Math.min(mostBytes, (long) FACTOR * full.ring.capacity());
            final ByteBuffer larger = growth.poll(bytes + RingBufferDescriptor.TRAILER_LENGTH, allocator);
            if (larger == null) {
                return null;
            }
            final Link link = new Link(larger, full.firstPosition + SPAN);
            full.next = link;
            newest = link;
        }
        return newest;
    }

    /** Hands over at most {@code limit} records, and returns their number. For the loop. */
    int read(ControlledMessageHandler handler, int limit) {
        Link link = oldest;
        for (Link next = link.next; next != null && link.ring.size() == 0; next = link.next) {
            link = next;
            oldest = link;
        }
        return link.ring.controlledRead(handler, limit);
    }

    /** Returns where the claimed records end. Positions only grow. Any thread. */
    long producerPosition() {
        final Link link = newest;
        return link.firstPosition + link.ring.producerPosition();
    }

    /** Returns where the records end that were read. */
    long consumerPosition() {
        final Link link = oldest;
        return link.firstPosition + link.ring.consumerPosition();
    }

    boolean isEmpty() {
        for (Link link = oldest; link != null; link = link.next) {
            if (link.ring.size() > 0) {
                return false;
            }
        }
        return true;
    }
}
