package io.balsa.aeron.internal.link;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.function.Function;

import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.stream.Outbound;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** What goes to one other end of {@code RequestLink}: parts wait here until they are taken. Loop thread only. */
public final class LinkPeer {
    /** A frame goes whole into one message of Aeron's. */
    private static final int PART = BufferPlan.MAX_CONTROL_FRAME - LinkFrame.HEADER;
    /** What a waiting part takes on the heap beside its payload. */
    private static final int PART_OVERHEAD = 96;

    private final AddressLookup lookup;
    private final Outbound outbound;
    private final Function<InetSocketAddress, Channel> channels;
    private final long giveUpNs;
    private final ArrayDeque<Part> parts = new ArrayDeque<>();
    private final ArrayDeque<Sent> sentQuestions = new ArrayDeque<>();
    private long sentBytes;
    private long deliveredBytes;
    private long deliveredNs;
    private long waitingSinceNs;
    private long undelivered;
    private long heldBytes;

    /** Holds a frame, and the future of the question that it belongs to; an answer has none. */
    private record Part(UnsafeBuffer frame, @Nullable PendingAnswer pending, boolean isLast) {
        /** A question of one part is cheap, and its asker may have cancelled only the wait for the answer. */
        boolean beginsUnwantedQuestion() {
            return pending != null && !isLast && pending.isDone() && LinkFrame.begins(frame);
        }
    }

    /** Holds a long question that Aeron has taken, and how many bytes had been sent at its end. */
    private record Sent(PendingAnswer pending, long endBytes) {
    }

    public LinkPeer(AddressLookup lookup, Outbound outbound, Function<InetSocketAddress, Channel> channels,
                    long giveUpNs) {
        this.lookup = lookup;
        this.outbound = outbound;
        this.channels = channels;
        this.giveUpNs = giveUpNs;
    }

    /** Queues a question. A long one is dropped if its future is done before its turn. */
    public void addQuestion(long id, int ownPort, byte[] message, PendingAnswer pending, long nowNs) {
        add(id, 0, ownPort, message, pending, nowNs);
    }

    /** Queues the answer to the question with this id. */
    public void addAnswer(long id, int ownPort, byte[] message, long nowNs) {
        add(id, LinkFrame.ANSWER, ownPort, message, null, nowNs);
    }

    private void add(long id, int kind, int ownPort, byte[] message, @Nullable PendingAnswer pending, long nowNs) {
        if (parts.isEmpty()) {
            waitingSinceNs = nowNs;
        }
        int from = 0;
        do {
            final int length = Math.min(PART, message.length - from);
            parts.add(new Part(LinkFrame.part(id, kind, ownPort, message, from, length), pending,
                from + length == message.length));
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
        lookup.poll(nowNs).ifPresent(address -> outbound.channel(channels.apply(address), nowNs));
        int work = outbound.open(nowNs);
        if (!parts.isEmpty()) {
            outbound.renewIfUnanswered(true, nowNs);
        }
        while (!parts.isEmpty()) {
            if (parts.element().beginsUnwantedQuestion()) {
                dropMessage();
                continue;
            }
            final UnsafeBuffer part = parts.element().frame();
            if (awaitsLongerTerms(LinkFrame.begins(part), nowNs)) {
                return work;
            }
            if (outbound.offer(part, 0, part.capacity()) != Transport.ACCEPTED) {
                if (!outbound.isAnswered()) {
                    lookup.again(nowNs);
                }
                if (nowNs - waitingSinceNs > giveUpNs) {
                    dropAll();
                }
                return work + outbound.open(nowNs);
            }
            onSent(removePart(), nowNs);
            waitingSinceNs = nowNs;
            work++;
        }
        outbound.fitTerms(0, true, nowNs);
        return work;
    }

    private Part removePart() {
        final Part part = parts.remove();
        heldBytes -= part.frame().capacity() - LinkFrame.HEADER + PART_OVERHEAD;
        return part;
    }

    private void onSent(Part part, long nowNs) {
        sentBytes += part.frame().capacity();
        final PendingAnswer pending = part.pending();
        if (pending == null || !part.isLast()) {
            return;
        }
        if (LinkFrame.begins(part.frame())) {
            pending.onQuestionLeft();
        } else {
            deliveredNs = sentQuestions.isEmpty() ? nowNs : deliveredNs;
            sentQuestions.add(new Sent(pending, sentBytes));
        }
    }

    private void dropMessage() {
        Part part = removePart();
        while (!part.isLast()) {
            part = removePart();
        }
        final PendingAnswer pending = part.pending();
        if (pending != null) {
            pending.onQuestionLeft();
        }
    }

    private void dropAll() {
        while (!parts.isEmpty()) {
            dropMessage();
        }
    }

    /** Ends the transit of the long questions that have arrived, or of all if nothing has arrived for too long. */
    private void followDelivery(long nowNs) {
        final long before = deliveredBytes;
        deliveredBytes = sentBytes - undelivered; // too low by Aeron's headers, so no transit ends early
        deliveredNs = deliveredBytes > before ? nowNs : deliveredNs;
        while (!sentQuestions.isEmpty()
            && (sentQuestions.element().endBytes() <= deliveredBytes || nowNs - deliveredNs > giveUpNs)) {
            sentQuestions.remove().pending().onQuestionLeft();
        }
    }

    /** The parts of a message share one session, so a long message gets its terms before it begins. */
    private boolean awaitsLongerTerms(boolean begins, long nowNs) {
        outbound.fitTerms((long) parts.size() * PART, begins, nowNs);
        return begins && outbound.expectsNewTerms(nowNs);
    }

    /** Returns whether more than one part is on its way, and some of it has arrived since the last call. */
    public boolean takeProgress(long nowNs) {
        final long before = undelivered;
        undelivered = outbound.undeliveredBytes();
        followDelivery(nowNs);
        return undelivered > PART && undelivered < before;
    }

    /** See {@link Outbound#isOneWay}. */
    public boolean isOneWay() {
        return outbound.isOneWay();
    }

    /** Whether {@link #flush} has something to do soon though nothing is added. */
    public boolean isWaiting() {
        return !parts.isEmpty() || outbound.isMissing() || outbound.isChangingTerms();
    }

    /** Returns whether the other end is connected, and has yet to confirm some bytes. */
    public boolean isDelivering() {
        return outbound.isAnswered() && (heldBytes() > 0 || outbound.undeliveredBytes() > 0);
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
        if (!sentQuestions.isEmpty()) {
            return false;
        }
        if (parts.isEmpty()) {
            outbound.restIfIdle();
        }
        return parts.isEmpty() && !outbound.isOpen() && !outbound.isMissing();
    }
}
