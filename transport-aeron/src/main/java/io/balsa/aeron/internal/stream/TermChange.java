package io.balsa.aeron.internal.stream;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.exceptions.RegistrationException;
import io.balsa.aeron.internal.Timeouts;
import io.balsa.aeron.internal.address.OwnAddress;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.flow.Flows;
import io.balsa.aeron.internal.flow.SendFlow;
import io.balsa.aeron.internal.flow.TermLengths;
import org.agrona.CloseHelper;

/**
 * Resizes a stream's Aeron term buffers, which have nothing to do with Raft's terms. They grow when they limit the
 * bytes in flight, and shrink when the load is over. Aeron cannot resize them in place, so a successor publication
 * connects beside the current one and then takes the offers. It sends once the peer has read all of its predecessor, so
 * frames keep their order.
 */
final class TermChange {
    /** Term buffers shrink after a period of this length in which their size was not needed. */
    static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(30);
    /** The time that {@code isImminent} expects both ends to need to allocate term buffers. It ends no attempt. */
    private static final long ALLOCATION_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long NOT_ASKED = Aeron.NULL_VALUE;

    private final Aeron client;
    private final Flows flows;
    private final int streamId;
    private long registrationId = NOT_ASKED;
    private ExclusivePublication successor;
    /** Completes with whether the term buffers of {@code successor} could be allocated. */
    private CompletableFuture<Boolean> allocated;
    private ExclusivePublication predecessor;
    /** When the current period of {@code UNUSED_NS} began. Each request for a successor begins a new one. */
    private long periodBeganNs;
    /** Whether an attempt has failed in this period. */
    private boolean hasFailed;
    private boolean hasWarnedOfMemory;

    TermChange(Aeron client, Flows flows, int streamId, long nowNs) {
        this.client = client;
        this.flows = flows;
        this.streamId = streamId;
        periodBeganNs = nowNs;
    }

    /**
     * Returns whether {@code isPreparing()} holds, and the successor was requested less than {@code ALLOCATION_NS} plus
     * two round trips ago.
     */
    boolean isImminent(long roundTripNs, long nowNs) {
        return isPreparing() && nowNs - periodBeganNs < ALLOCATION_NS + 2 * roundTripNs;
    }

    /** Returns whether a successor is requested or exists, and does not take the offers yet. */
    private boolean isPreparing() {
        return registrationId != NOT_ASKED || successor != null;
    }

    /** Returns whether {@link #advance} has something to do. */
    boolean isUnderWay() {
        return isPreparing() || predecessor != null;
    }

    /**
     * Requests a successor if the current term buffer length, {@code term} bytes, does not suit the load. It does
     * nothing during a resize. Only a call that ends a period can shrink, and it also resets {@code hasFailed} and the
     * peak of the bytes in flight that {@code flow} records. Growth needs a receiver that sends reports, and no failed
     * attempt in this period.
     *
     * @param expected bytes that are about to be offered
     */
    void consider(Channel channel, int term, SendFlow flow, long expected, long nowNs) {
        if (isUnderWay()) {
            return;
        }
        if (nowNs - periodBeganNs >= UNUSED_NS) {
            periodBeganNs = nowNs;
            hasFailed = false;
            final int enough = Math.max(channel.term(), TermLengths.holding(8 * Math.max(flow.peakSpan(), expected)));
            if (enough < term) {
                registrationId = client.asyncAddExclusivePublication(channel.sparseUri(enough), streamId);
            }
            flow.resetPeakSpan();
        } else if (!hasFailed && flow.maxTermLength() > 0
            && (TermLengths.isTight(term, flow.peakSpan()) || expected > term)) {
            lengthen(channel, term, flow, expected, nowNs);
        }
    }

    /**
     * Requests a successor with longer term buffers, if the limits allow any. It aims at eight times {@code term}, or
     * more if {@code expected} bytes need that. The limits are {@code flows.maxWantedTermLength()}, what the path can
     * use, and the memory of both ends. It warns once if memory prevents all growth and the window has been full.
     */
    private void lengthen(Channel channel, int term, SendFlow flow, long expected, long nowNs) {
        final int wanted = Math.min(Math.max(TermLengths.after(term), TermLengths.holding(expected)),
            Math.min(flows.maxWantedTermLength(), TermLengths.usable(flow.roundTrip().baseNs())));
        final int length = Math.min(wanted,
            Math.min(flows.maxTermLength(), Integer.highestOneBit(flow.maxTermLength())));
        if (length > term) {
            periodBeganNs = nowNs;
            registrationId = client.asyncAddExclusivePublication(channel.sparseUri(length), streamId);
        } else if (wanted > term && flow.peakSpan() > TermLengths.window(term) - channel.mtu() && !hasWarnedOfMemory) {
            hasWarnedOfMemory = true;
            flows.threads.warn("memory " + (flows.maxTermLength() <= term ? "here" : "there")
                + " limits sending to UDP " + OwnAddress.text(channel.address()) + " to "
                + (TermLengths.window(term) >> 10) + " KiB a round trip. "
                + "Give that process more memory and shared memory (docker: --shm-size), and no fixed Profile");
        }
    }

    /**
     * Takes the next step of a resize, and returns the publication that takes offers from now on. It may be called only
     * while {@code isUnderWay()}. If {@code maySwitch}, a connected and allocated successor replaces {@code current},
     * with its flow held: it takes offers, but sends no data yet. Once the peer has read all of the predecessor, or has
     * disconnected, the predecessor is closed and that flow resumes. A successor that is not ready within
     * {@code Timeouts.IMAGE_NS} is given up, which sets {@code hasFailed}.
     *
     * @param maySwitch false between frames that must share an Aeron session, that is one publication
     */
    ExclusivePublication advance(ExclusivePublication current, boolean maySwitch, long nowNs) {
        if (predecessor != null) {
            if (!predecessor.isConnected() || flowOf(predecessor).consumedPosition() >= predecessor.position()) {
                flowOf(current).hold(false);
                cancel();
            }
        } else if (successor == null) {
            fetchSuccessor();
        } else if (!successor.isConnected() || !allocated.getNow(false)) {
            if (nowNs - periodBeganNs >= Timeouts.IMAGE_NS) {
                hasFailed = true; // the peer is gone, or the memory of one end is used up
                cancel();
            }
        } else if (maySwitch) {
            final ExclusivePublication next = successor;
            flowOf(next).hold(true);
            successor = null;
            predecessor = current;
            return next;
        }
        return current;
    }

    /** Returns the bytes that the predecessor has yet to deliver, or 0 if none is connected. */
    long undeliveredBytes() {
        return predecessor == null || !predecessor.isConnected() ? 0
            : Math.max(0, predecessor.position() - flowOf(predecessor).deliveredPosition());
    }

    /**
     * Closes all but the current publication. It also withdraws a request for a successor. If the current publication's
     * flow is held, the caller must resume it.
     */
    void cancel() {
        if (registrationId != NOT_ASKED) {
            client.asyncRemovePublication(registrationId);
            registrationId = NOT_ASKED;
        }
        CloseHelper.closeAll(successor, predecessor);
        successor = null;
        predecessor = null;
    }

    /**
     * Polls for the requested successor, and starts the allocation of its buffers once it exists. A refusal by the
     * driver ends the attempt and sets {@code hasFailed}.
     */
    private void fetchSuccessor() {
        try {
            successor = client.getExclusivePublication(registrationId);
        } catch (RegistrationException e) {
            hasFailed = true; // the driver has reported why; the current publication goes on
        }
        if (successor != null) {
            allocated = flows.allocator.publication(registrationId, successor.termBufferLength());
        }
        if (successor != null || hasFailed) {
            registrationId = NOT_ASKED;
        }
    }

    /** Returns the flow of {@code publication}, which must go to another host. */
    private SendFlow flowOf(ExclusivePublication publication) {
        return flows.sending(publication.sessionId());
    }
}
