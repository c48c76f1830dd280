package io.balsa.aeron.internal.link;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.stream.Outbound;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;

/** What goes to one other end of {@code RequestLink}: parts wait here until they are taken. Loop thread only. */
public final class LinkPeer {
    private final AddressLookup lookup;
    private final Outbound outbound;
    private final Function<InetSocketAddress, Channel> channels;
    private final long giveUpNs;
    private final LinkQueue queue = new LinkQueue();
    private final ArrayDeque<Sent> sentQuestions = new ArrayDeque<>();
    private long sentBytes;
    private long deliveredBytes;
    private long deliveredNs;
    private long waitingSinceNs;
    private long undelivered;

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

    /** See {@link LinkQueue#addQuestion}. */
    public void addQuestion(long id, int ownPort, byte[] message, PendingAnswer pending, long nowNs) {
        waitingSinceNs = queue.isEmpty() ? nowNs : waitingSinceNs;
        queue.addQuestion(id, ownPort, message, pending);
    }

    /** See {@link LinkQueue#addAnswer}. */
    public void addAnswer(long id, int ownPort, byte[] message, CompletableFuture<?> departure, long nowNs) {
        waitingSinceNs = queue.isEmpty() ? nowNs : waitingSinceNs;
        queue.addAnswer(id, ownPort, message, departure);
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
        if (!queue.isEmpty()) {
            queue.sweep(nowNs);
            outbound.renewIfUnanswered(true, nowNs);
        }
        for (UnsafeBuffer part = queue.peek(); part != null; part = queue.peek()) {
            if (awaitsLongerTerms(LinkFrame.begins(part), nowNs)) {
                return work;
            }
            if (outbound.offer(part, 0, part.capacity()) != Transport.ACCEPTED) {
                if (!outbound.isAnswered()) {
                    lookup.again(nowNs);
                }
                if (nowNs - waitingSinceNs > giveUpNs) {
                    queue.clear();
                }
                return work + outbound.open(nowNs);
            }
            onSent(part, nowNs);
            waitingSinceNs = nowNs;
            work++;
        }
        outbound.resizeTermBuffers(0, true, nowNs);
        return work;
    }

    private void onSent(UnsafeBuffer part, long nowNs) {
        sentBytes += part.capacity();
        final PendingAnswer longQuestion = queue.onTaken();
        if (longQuestion != null) {
            deliveredNs = sentQuestions.isEmpty() ? nowNs : deliveredNs;
            sentQuestions.add(new Sent(longQuestion, sentBytes));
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
        outbound.resizeTermBuffers(queue.parts() * LinkQueue.PART, begins, nowNs);
        return begins && outbound.isResizeImminent(nowNs);
    }

    /** Returns whether more than one part is on its way, and some of it has arrived since the last call. */
    public boolean takeProgress(long nowNs) {
        final long before = undelivered;
        undelivered = outbound.undeliveredBytes();
        followDelivery(nowNs);
        return undelivered > LinkQueue.PART && undelivered < before;
    }

    /** See {@link Outbound#isOneWay}. */
    public boolean isOneWay() {
        return outbound.isOneWay();
    }

    /** Whether {@link #flush} has something to do soon though nothing is added. */
    public boolean isWaiting() {
        return !queue.isEmpty() || outbound.isMissing() || outbound.isResizing();
    }

    /** Returns whether the other end is connected, and has yet to confirm some bytes. */
    public boolean isDelivering() {
        return outbound.isAnswered() && (heldBytes() > 0 || outbound.undeliveredBytes() > 0);
    }

    /** Returns the memory that waiting parts take. */
    public long heldBytes() {
        return queue.heldBytes();
    }

    /** Gives the publication up; what waits is lost. */
    public void close() {
        queue.clear();
        outbound.close();
    }

    /** Called now and then: gives the publication up when nothing was sent since the last call. */
    public boolean closeIfIdle() {
        if (!sentQuestions.isEmpty()) {
            return false;
        }
        if (queue.isEmpty()) {
            outbound.closeIfIdle();
        }
        return queue.isEmpty() && !outbound.isOpen() && !outbound.isMissing();
    }
}
