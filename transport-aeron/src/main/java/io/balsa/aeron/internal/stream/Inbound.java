package io.balsa.aeron.internal.stream;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;

/** Receives the frames of all peers on one stream, and reassembles them from Aeron's fragments. */
public final class Inbound implements FragmentHandler {
    private final FrameCounters counters;
    private final FragmentAssembler assembler = new FragmentAssembler(this);
    private final long registrationId;
    private Subscription subscription;
    private Transport.FrameHandler handler;
    private int delivered;

    public Inbound(EmbeddedAeron aeron, String channel, int streamId, FrameCounters counters) {
        this.counters = counters;
        registrationId = aeron.client().asyncAddSubscription(channel, streamId, aeron::onImage, this::onGone);
    }

    /**
     * Polls for the subscription that the constructor requested, and returns whether it exists. The caller repeats this
     * until it returns true, before the first {@link #poll}.
     */
    public boolean open(Aeron client) {
        subscription = client.getSubscription(registrationId);
        return subscription != null;
    }

    /**
     * Passes up to {@code limit} whole frames to {@code handler}, and returns their number. It polls until the limit is
     * reached or no fragment is left, because a caller that gets 0 may go to sleep.
     */
    public int poll(Transport.FrameHandler handler, int limit) {
        this.handler = handler;
        delivered = 0;
        int fragments;
        do {
            fragments = subscription.poll(assembler, limit - delivered);
        } while (fragments > 0 && delivered < limit);
        return delivered;
    }

    /** Counts one whole frame from {@code assembler} as received, and passes it to the handler of {@link #poll}. */
    @Override
    public void onFragment(DirectBuffer buffer, int offset, int length, Header header) {
        delivered++;
        counters.received++;
        handler.onFrame(buffer, offset, length);
    }

    /** Frees the reassembly buffer of a sender that has disconnected. */
    private void onGone(Image image) {
        assembler.freeSessionBuffer(image.sessionId());
    }
}
