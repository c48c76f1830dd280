package io.balsa.aeron.internal.link;

import java.util.ArrayDeque;

import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.stream.Outbound;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;

/** What goes to one other end of {@code RequestLink}: parts wait here until they are taken. Loop thread only. */
public final class LinkPeer {
    /** A frame goes whole into one message of Aeron's. */
    private static final int PART = BufferPlan.MAX_CONTROL_FRAME - LinkFrame.HEADER;
    /** What a waiting part takes on the heap beside its payload. */
    private static final int PART_OVERHEAD = 96;

    private final AddressLookup lookup;
    private final Outbound outbound;
    private final BufferPlan plan;
    private final long giveUpNs;
    private final ArrayDeque<UnsafeBuffer> parts = new ArrayDeque<>();
    private long waitingSinceNs;
    private long undelivered;
    private long heldBytes;

    public LinkPeer(AddressLookup lookup, Outbound outbound, BufferPlan plan, long giveUpNs) {
        this.lookup = lookup;
        this.outbound = outbound;
        this.plan = plan;
        this.giveUpNs = giveUpNs;
    }

    public void add(long id, int kind, int ownPort, byte[] message, long nowNs) {
        if (parts.isEmpty()) {
            waitingSinceNs = nowNs;
        }
        int from = 0;
        do {
            final int length = Math.min(PART, message.length - from);
            parts.add(LinkFrame.part(id, kind, ownPort, message, from, length));
            heldBytes += length + PART_OVERHEAD;
            from += length;
        } while (from < message.length);
    }

    /**
     * Hands over what is taken. What nobody takes for too long is dropped, whole messages or the rest of one: the
     * other end notices the gap by the mark of the next beginning, and whoever asked asks again.
     *
     * @return how much was done
     */
    public int flush(long nowNs) {
        lookup.poll(nowNs).ifPresent(address -> outbound.channel(plan.controlChannel(address), nowNs));
        int work = outbound.open(nowNs);
        if (!parts.isEmpty()) {
            outbound.renewIfUnanswered(true, nowNs);
        }
        while (!parts.isEmpty()) {
            final UnsafeBuffer part = parts.peek();
            if (awaitsLongerTerms(LinkFrame.begins(part), nowNs)) {
                return work;
            }
            if (outbound.offer(part, 0, part.capacity()) != Transport.ACCEPTED) {
                if (!outbound.isAnswered()) {
                    lookup.again(nowNs);
                }
                if (nowNs - waitingSinceNs > giveUpNs) {
                    parts.clear();
                    heldBytes = 0;
                }
                return work + outbound.open(nowNs);
            }
            parts.remove();
            heldBytes -= part.capacity() - LinkFrame.HEADER + PART_OVERHEAD;
            waitingSinceNs = nowNs;
            work++;
        }
        outbound.fitTerms(0, true, nowNs);
        return work;
    }

    /** The parts of a message share one session, so a long message gets its terms before it begins. */
    private boolean awaitsLongerTerms(boolean begins, long nowNs) {
        outbound.fitTerms((long) parts.size() * PART, begins, nowNs);
        return begins && outbound.expectsNewTerms(nowNs);
    }

    /** Returns whether more than one part is on its way, and some of it has arrived since the last call. */
    public boolean takeProgress() {
        final long before = undelivered;
        undelivered = outbound.undeliveredBytes();
        return undelivered > PART && undelivered < before;
    }

    /** Whether {@link #flush} has something to do soon though nothing is added. */
    public boolean isWaiting() {
        return !parts.isEmpty() || outbound.isMissing() || outbound.isChangingTerms();
    }

    /** Returns the memory that waiting parts take. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Gives the publication up; what waits is lost. */
    public void close() {
        outbound.close();
    }

    /** Called now and then: gives the publication up when nothing was sent since the last call. */
    public boolean restsIfIdle() {
        if (parts.isEmpty()) {
            outbound.restIfIdle();
        }
        return parts.isEmpty() && !outbound.isOpen() && !outbound.isMissing();
    }
}
