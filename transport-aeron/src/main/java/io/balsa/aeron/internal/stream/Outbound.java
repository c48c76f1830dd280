package io.balsa.aeron.internal.stream;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.exceptions.RegistrationException;
import io.balsa.aeron.internal.Timeouts;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.driver.DriverSockets;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.flow.Flows;
import io.balsa.aeron.internal.flow.SendFlow;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;

/**
 * Sends frames to one peer on one stream, through an Aeron publication. The publication is replaced when Aeron closes
 * it, the peer moves, or it stays unconnected. Only the driver's thread uses this class. Term buffers are a
 * publication's send buffers, and are unrelated to Raft's terms.
 */
public final class Outbound {
    /** The pause before another attempt after the driver has refused a publication. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /**
     * How often an offer is repeated after {@code ADMIN_ACTION}, which means that Aeron has just rotated term buffers.
     */
    private static final int RETRIES = 3;
    private static final long NOT_ASKED = Aeron.NULL_VALUE;
    /** The value of {@code unansweredSinceNs} while no unconnected publication is being timed. */
    private static final long ANSWERED = Long.MIN_VALUE;

    private final Aeron client;
    private final DriverSockets sockets;
    private final Flows flows;
    private final TermChange termChange;
    private final int streamId;
    private final boolean onDemand;
    private final FrameCounters counters;
    private Channel channel;
    private long registrationId = NOT_ASKED;
    private long nextRequestNs;
    private ExclusivePublication publication;
    /** The publication's flow control, or null if there is no publication or the peer is on this host. */
    private SendFlow flow;
    private long unansweredSinceNs = ANSWERED;
    /** Whether a frame was offered since {@link #closeIfIdle()} last found an open on-demand publication. */
    private boolean wanted;

    /**
     * Creates a stream without a publication; {@link #open} makes one.
     *
     * @param onDemand whether the publication is made only after a frame was offered, and refused. An open publication
     *     costs memory, and a system call in every turn of the loop
     */
    public Outbound(EmbeddedAeron aeron, int streamId, boolean onDemand, FrameCounters counters) {
        client = aeron.client();
        sockets = aeron.sockets();
        flows = sockets.flows;
        termChange = new TermChange(client, flows, streamId, aeron.nowNs());
        this.streamId = streamId;
        this.onDemand = onDemand;
        this.counters = counters;
    }

    /**
     * Sets the peer's channel, and closes any publication or cancels the request for one, even if the channel is the
     * same. Until the first call, every frame is refused.
     */
    public void channel(Channel channel, long nowNs) {
        this.channel = channel;
        nextRequestNs = nowNs;
        cancelRequest();
        if (publication != null) {
            closeForRenewal();
        }
    }

    /**
     * Closes the publication, or cancels the request for it, and so frees its buffers. It also forgets the channel, so
     * {@code open} does nothing until another is set.
     */
    public void close() {
        channel = null;
        cancelRequest();
        if (publication != null) {
            release();
        }
    }

    /** Withdraws the pending request to the driver for a publication, if there is one. */
    private void cancelRequest() {
        if (registrationId != NOT_ASKED) {
            client.asyncRemovePublication(registrationId);
            registrationId = NOT_ASKED;
        }
    }

    /** Returns whether the publication exists, connected or not. */
    public boolean isOpen() {
        return publication != null;
    }

    /** Returns the Aeron session of the publication, which must exist. */
    public int sessionId() {
        return publication.sessionId();
    }

    /** Returns whether the publication is connected to a receiver at the peer's address. */
    public boolean isAnswered() {
        return publication != null && publication.isConnected();
    }

    /** Returns whether the peer's port seems to have closed, if the sockets watch for that. */
    public boolean isPortClosed() {
        return channel != null && sockets.isClosed(channel.address());
    }

    /** Returns the system's reason while it refuses to connect to the peer, as it does without a route. */
    public Optional<String> refusal() {
        return publication == null || publication.isConnected() ? Optional.empty()
            : sockets.refusalOf(channel.address());
    }

    /**
     * Closes a publication that has been unconnected for {@link Timeouts#UNANSWERED_NS}, so that {@link #open} makes a
     * new one. It is called periodically. A receiver that lacked memory for an Aeron session ignores that session for
     * ever, but accepts the next.
     *
     * @param mayRenew false where the peer may be down, and a new publication would be made for nobody
     */
    public void renewIfUnanswered(boolean mayRenew, long nowNs) {
        if (publication == null || publication.isConnected()) {
            unansweredSinceNs = ANSWERED;
        } else if (unansweredSinceNs == ANSWERED) {
            unansweredSinceNs = nowNs;
        } else if (mayRenew && nowNs - unansweredSinceNs >= Timeouts.UNANSWERED_NS) {
            closeForRenewal();
        }
    }

    /**
     * Returns whether a publication is needed and does not exist yet. An on-demand one is needed only after an offer,
     * and any other always, even without a channel or after {@code close}.
     */
    public boolean isMissing() {
        return publication == null && (wanted || !onDemand);
    }

    /**
     * Closes an on-demand publication if no frame was offered since the last call, and it has delivered all frames or
     * is unconnected.
     */
    public void closeIfIdle() {
        if (onDemand && publication != null) {
            if (!wanted && undeliveredBytes() == 0) {
                release();
            }
            wanted = false;
        }
    }

    /**
     * Takes one non-blocking step towards a missing publication: requests it, or polls for the driver's answer. It does
     * nothing without a channel.
     *
     * @return 1 if the publication was requested or obtained in this call, otherwise 0
     * @throws RegistrationException when the driver refused; the next attempt is after a pause
     */
    public int open(long nowNs) {
        if (channel == null || !isMissing()) {
            return 0;
        }
        if (registrationId == NOT_ASKED) {
            if (nowNs - nextRequestNs < 0) {
                return 0;
            }
            registrationId = client.asyncAddExclusivePublication(channel.uri(), streamId);
            return 1;
        }
        try {
            publication = client.getExclusivePublication(registrationId);
        } catch (RegistrationException e) {
            registrationId = NOT_ASKED;
            nextRequestNs = nowNs + PAUSE_NS;
            throw e;
        }
        if (publication == null) {
            return 0;
        }
        registrationId = NOT_ASKED;
        flow = flows.sending(publication.sessionId());
        return 1;
    }

    /**
     * Takes one step in fitting the length of the term buffers to the load; see {@link TermChange}. It does nothing for
     * a peer on this host.
     *
     * @param expectedBytes the bytes that the caller is about to offer, or 0 if unknown
     * @param maySwitch false between frames that must go through the same publication
     * @return 1 if a resize has ended in this call, otherwise 0
     */
    public int resizeTermBuffers(long expectedBytes, boolean maySwitch, long nowNs) {
        if (flow == null) {
            return 0;
        }
        termChange.consider(channel, publication.termBufferLength(), flow, expectedBytes, nowNs);
        if (!termChange.isUnderWay()) {
            return 0;
        }
        publication = termChange.advance(publication, maySwitch, nowNs);
        flow = flows.sending(publication.sessionId());
        return termChange.isUnderWay() ? 0 : 1;
    }

    /** Returns whether a publication with resized term buffers is connecting and is not yet overdue. */
    public boolean isResizeImminent(long nowNs) {
        return termChange.isImminent(roundTripNs(), nowNs);
    }

    /** Returns whether a resize of the term buffers is under way. It lasts until the former publication is closed. */
    public boolean isResizing() {
        return termChange.isUnderWay();
    }

    /** Returns the smoothed round-trip time, or 0 until it is measured on a publication to another host. */
    public long roundTripNs() {
        return flow == null ? 0 : flow.roundTrip().smoothedNs();
    }

    /**
     * Returns the bytes that were accepted and are not known to have arrived, or 0 while unconnected. For a peer on
     * this host, bytes count as arrived once they are sent.
     */
    public long undeliveredBytes() {
        if (!isAnswered()) {
            return 0;
        }
        final long delivered = flow != null ? flow.deliveredPosition()
            : publication.positionLimit() - channel.publicationWindow(publication.termBufferLength());
        return Math.max(0, publication.position() - Math.max(0, delivered)) + termChange.undeliveredBytes();
    }

    /**
     * Copies a frame into the publication without blocking. Returns {@link Transport#ACCEPTED},
     * {@link Transport#BACK_PRESSURED} or {@link Transport#NOT_CONNECTED}. Even a refused offer marks an on-demand
     * publication as needed.
     */
    public int offer(DirectBuffer buffer, int offset, int length) {
        wanted = true;
        if (publication == null) {
            counters.notConnected++;
            return Transport.NOT_CONNECTED;
        }
        long position = publication.offer(buffer, offset, length);
        for (int retry = 0; position == Publication.ADMIN_ACTION && retry < RETRIES; retry++) {
            position = publication.offer(buffer, offset, length);
        }
        return position > 0 ? onAccepted() : onRefused(position);
    }

    /** Counts a frame as sent, and returns {@code Transport.ACCEPTED}. */
    private int onAccepted() {
        counters.sent++;
        return Transport.ACCEPTED;
    }

    /**
     * Counts a refused offer, and translates Aeron's {@code cause} to a {@link Transport} code. Back pressure and
     * {@code ADMIN_ACTION} give {@code BACK_PRESSURED}, and all else {@code NOT_CONNECTED}. After {@code CLOSED} or
     * {@code MAX_POSITION_EXCEEDED} it also calls {@code closeForRenewal}.
     */
    private int onRefused(long cause) {
        if (cause == Publication.BACK_PRESSURED) {
            counters.backPressured++;
            return Transport.BACK_PRESSURED;
        }
        if (cause == Publication.ADMIN_ACTION) {
            counters.adminAction++;
            return Transport.BACK_PRESSURED;
        }
        if (cause != Publication.NOT_CONNECTED) {
            closeForRenewal(); // CLOSED or MAX_POSITION_EXCEEDED: this one is used up
        }
        counters.notConnected++;
        return Transport.NOT_CONNECTED;
    }

    /**
     * Closes the publication, so that later calls of {@link #open} make a new one. It increments
     * {@code counters.reopened} before that one exists.
     */
    private void closeForRenewal() {
        release();
        unansweredSinceNs = ANSWERED;
        counters.reopened++;
    }

    /**
     * Closes the publication, which must exist, and cancels any resize. The channel stays set. It first resumes a flow
     * that a resize has paused, so that Aeron can send the rest and free the term buffers.
     */
    private void release() {
        termChange.cancel();
        if (flow != null) {
            flow.hold(false); // Aeron frees term buffers only once it has sent all of their data
        }
        publication.close();
        publication = null;
        flow = null;
    }
}
