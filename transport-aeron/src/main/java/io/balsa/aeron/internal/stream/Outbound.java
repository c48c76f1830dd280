package io.balsa.aeron.internal.stream;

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
 * Frames to one peer on one stream: a publication that is made again whenever Aeron gives it up, the peer has moved, or
 * nobody answers it.
 */
public final class Outbound {
    /** Between attempts to make a publication. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /** ADMIN_ACTION means that a term has just been rotated: the same offer works at once. */
    private static final int RETRIES = 3;
    private static final long NOT_ASKED = Aeron.NULL_VALUE;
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
    private long nextAtNs;
    private ExclusivePublication publication;
    /** Null without a publication, and on this host. */
    private SendFlow flow;
    private long unansweredSinceNs = ANSWERED;
    /** Whether a frame was offered since the last {@link #closeIfIdle()}. */
    private boolean wanted;

    /**
     * Describes a stream; {@link #open} makes its publication.
     *
     * @param onDemand make the publication when a frame is offered, which is then refused: one that is open costs a
     *                 system call in every turn of the loop, and its log takes memory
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

    /** Names the peer's channel; until then every frame is refused. Called again when the peer has moved. */
    public void channel(Channel channel, long nowNs) {
        this.channel = channel;
        nextAtNs = nowNs;
        cancelRequest();
        if (publication != null) {
            reopen();
        }
    }

    /** The peer is none any more: gives the buffers back. */
    public void close() {
        channel = null;
        cancelRequest();
        if (publication != null) {
            release();
        }
    }

    private void cancelRequest() {
        if (registrationId != NOT_ASKED) {
            client.asyncRemovePublication(registrationId);
            registrationId = NOT_ASKED;
        }
    }

    public boolean isOpen() {
        return publication != null;
    }

    /** Whether the peer, or whoever has its address now, receives what is offered. */
    public boolean isAnswered() {
        return publication != null && publication.isConnected();
    }

    /** Returns whether a link of an older version receives what is offered, and has not connected back. */
    public boolean isOneWay() {
        return isAnswered() && sockets.missesConnectionOf(channel.address());
    }

    /**
     * Gives up a publication that stays unanswered for {@link Timeouts#UNANSWERED_NS}; called now and then. A receiver
     * that had no memory for a new session passes over that session for ever, and takes the next one.
     *
     * @param mayRenew false where the peer may be down, and a new publication would be made for nobody
     */
    public void renewIfUnanswered(boolean mayRenew, long nowNs) {
        if (publication == null || publication.isConnected()) {
            unansweredSinceNs = ANSWERED;
        } else if (unansweredSinceNs == ANSWERED) {
            unansweredSinceNs = nowNs;
        } else if (mayRenew && nowNs - unansweredSinceNs >= Timeouts.UNANSWERED_NS) {
            reopen();
        }
    }

    /** Whether {@link #open} has something to do. */
    public boolean isMissing() {
        return publication == null && (wanted || !onDemand);
    }

    /** Gives up a publication made on demand when no frame was offered since the last call. */
    public void closeIfIdle() {
        if (onDemand && publication != null) {
            if (!wanted && undeliveredBytes() == 0) {
                release();
            }
            wanted = false;
        }
    }

    /**
     * Makes the publication, in several calls; none waits.
     *
     * @return how much was done
     * @throws RegistrationException when the driver refused; the next attempt is after a pause
     */
    public int open(long nowNs) {
        if (channel == null || !isMissing()) {
            return 0;
        }
        if (registrationId == NOT_ASKED) {
            if (nowNs - nextAtNs < 0) {
                return 0;
            }
            registrationId = client.asyncAddExclusivePublication(channel.uri(), streamId);
            return 1;
        }
        try {
            publication = client.getExclusivePublication(registrationId);
        } catch (RegistrationException e) {
            registrationId = NOT_ASKED;
            nextAtNs = nowNs + PAUSE_NS;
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
     * Fits the length of the terms to the load, in several calls; see {@link TermChange}.
     *
     * @return how much was done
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

    public boolean isResizeImminent(long nowNs) {
        return termChange.isImminent(roundTripNs(), nowNs);
    }

    public boolean isResizing() {
        return termChange.isUnderWay();
    }

    /** See {@link Transport#roundTripNs}. */
    public long roundTripNs() {
        return flow == null ? 0 : flow.roundTrip().smoothedNs();
    }

    /** See {@link Transport#undeliveredBytes}. On this host, what has left has arrived. */
    public long undeliveredBytes() {
        if (!isAnswered()) {
            return 0;
        }
        final long delivered = flow != null ? flow.deliveredPosition()
            : publication.positionLimit() - channel.publicationWindow(publication.termBufferLength());
        return Math.max(0, publication.position() - Math.max(0, delivered)) + termChange.undeliveredBytes();
    }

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
        return position > 0 ? accepted() : refused(position);
    }

    private int accepted() {
        counters.sent++;
        return Transport.ACCEPTED;
    }

    private int refused(long cause) {
        if (cause == Publication.BACK_PRESSURED) {
            counters.backPressured++;
            return Transport.BACK_PRESSURED;
        }
        if (cause == Publication.ADMIN_ACTION) {
            counters.adminAction++;
            return Transport.BACK_PRESSURED;
        }
        if (cause != Publication.NOT_CONNECTED) {
            reopen(); // CLOSED or MAX_POSITION_EXCEEDED: this one is used up
        }
        counters.notConnected++;
        return Transport.NOT_CONNECTED;
    }

    /** {@link #open} makes another one. */
    private void reopen() {
        release();
        unansweredSinceNs = ANSWERED;
        counters.reopened++;
    }

    private void release() {
        termChange.cancel();
        if (flow != null) {
            flow.hold(false); // Aeron frees a log only once it has sent all of it
        }
        publication.close();
        publication = null;
        flow = null;
    }
}
