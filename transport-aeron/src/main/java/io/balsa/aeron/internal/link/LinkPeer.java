package io.balsa.aeron.internal.link;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.stream.Outbound;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends the messages of a {@code RequestLink} to one other link, and {@linkplain LinkQueue queues} them until Aeron
 * accepts their parts. Only the link's thread and the borrower of its {@link DriverLoan} use this class.
 */
public final class LinkPeer {
    private final AddressLookup lookup;
    private final Outbound outbound;
    private final Function<InetSocketAddress, Channel> channels;
    private final long giveUpNs;
    private final LinkQueue queue = new LinkQueue();
    private final ArrayDeque<Sent> sentQuestions = new ArrayDeque<>();
    private long sentBytes;
    private long deliveredBytes;
    /** When {@code deliveredBytes} last grew, or {@code sentQuestions} last ceased to be empty. */
    private long deliveredNs;
    /** When Aeron last accepted a part, or {@code queue} last ceased to be empty. */
    private long waitingSinceNs;
    private long undelivered;
    private boolean wasPortClosed;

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
     * Offers the queued parts to Aeron until one is refused, and returns the work count. It also resolves the peer's
     * name, and opens, renews or resizes the publication. A refusal after more than {@code giveUpNs} without an
     * accepted part drops the whole queue, including the rest of a begun message. The receiver discards that message
     * when the next one begins. It throws if the driver refuses the publication.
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

    /** Returns whether the peer is connected, and has no pending work that a new message would have to follow. */
    boolean isReady() {
        return outbound.isAnswered() && !isWaiting();
    }

    /**
     * Offers the one short message that was added since {@link #isReady}, and returns whether Aeron has accepted it.
     * Unlike {@link #flush}, it asks neither the name service nor the driver for anything.
     */
    boolean tryOfferOnlyPart(long nowNs) {
        final UnsafeBuffer part = queue.peek();
        if (part == null || outbound.offer(part, 0, part.capacity()) != Transport.ACCEPTED) {
            return false;
        }
        onSent(part, nowNs);
        return true;
    }

    /** Returns the Aeron session of the publication, which must be open. */
    int sessionId() {
        return outbound.sessionId();
    }

    /**
     * Removes the accepted {@code part} from {@code queue}, and counts its bytes. A long question that ends with this
     * part enters {@code sentQuestions}.
     */
    private void onSent(UnsafeBuffer part, long nowNs) {
        sentBytes += part.capacity();
        final PendingAnswer longQuestion = queue.onTaken();
        if (longQuestion != null) {
            deliveredNs = sentQuestions.isEmpty() ? nowNs : deliveredNs;
            sentQuestions.add(new Sent(longQuestion, sentBytes));
        }
    }

    /**
     * Removes the long questions that have arrived from {@code sentQuestions}, and calls their {@code onQuestionLeft}.
     * If no byte has arrived for more than {@code giveUpNs}, it does that for all of them.
     */
    private void followDelivery(long nowNs) {
        final long before = deliveredBytes;
        deliveredBytes = sentBytes - undelivered; // too low by Aeron's headers, so no transit ends early
        deliveredNs = deliveredBytes > before ? nowNs : deliveredNs;
        while (!sentQuestions.isEmpty()
            && (sentQuestions.element().endBytes() <= deliveredBytes || nowNs - deliveredNs > giveUpNs)) {
            sentQuestions.remove().pending().onQuestionLeft();
        }
    }

    /**
     * Takes one step in fitting the term buffers to the queued bytes, and returns whether the next part should wait for
     * that resize. Only a first part waits, because all parts of a message must go through one publication.
     *
     * @param begins whether the next part is the first of its message
     */
    private boolean awaitsLongerTerms(boolean begins, long nowNs) {
        outbound.resizeTermBuffers(queue.parts() * LinkQueue.PART, begins, nowNs);
        return begins && outbound.isResizeImminent(nowNs);
    }

    /**
     * Returns whether the undelivered bytes exceed one part and have fallen since the last call. It also calls
     * {@code followDelivery}.
     */
    public boolean takeProgress(long nowNs) {
        final long before = undelivered;
        undelivered = outbound.undeliveredBytes();
        followDelivery(nowNs);
        return undelivered > LinkQueue.PART && undelivered < before;
    }

    /** Returns whether the peer's port seems to have closed since the last call. */
    boolean takePortClosed() {
        final boolean before = wasPortClosed;
        wasPortClosed = outbound.isPortClosed();
        return wasPortClosed && !before;
    }

    /** Returns why this peer, {@code whom}, cannot answer and what to do, if that is known. */
    Optional<String> obstacle(Endpoint whom) {
        return outbound.refusal()
            .map(reason -> "this machine cannot send to " + whom + " (" + reason + "); check its route to there");
    }

    /** Returns whether {@link #flush} has pending work: queued parts, a missing publication, or a resize. */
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

    /** Drops the queued messages, and closes the publication. */
    public void close() {
        queue.clear();
        outbound.close();
    }

    /**
     * Closes the publication if nothing was offered since the last check, and nothing is queued or still on its way.
     * Returns whether the caller may discard this peer: it holds no message, and neither has nor needs a publication.
     */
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
