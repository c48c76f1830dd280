package io.balsa.raft.testkit.internal;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

import io.balsa.raft.spi.Transport;

/**
 * Sends one node's frames over a {@link SimLink}, as a transport with congestion control does. Each stream to each peer
 * delivers in order, and refuses frames once its undelivered bytes fill the path and the send buffer. Bulk streams take
 * turns in slices; control frames overtake all data that has yet to enter the link's queue.
 */
final class SimUplink {
    private static final int DATAGRAM = 1_200;
    /** On a fast link a slice is many datagrams, which saves events. */
    private static final long SLICE_NS = 250_000;
    /** What a stream holds beyond its congestion window. */
    private static final int SEND_BUFFER = 128 << 10;

    private final Schedule schedule;
    private final Runnable wakeSender;
    private final Flow[] flows;
    /** The bulk streams that have something to send, in the order of their turns. */
    private final Queue<Flow> turns = new ArrayDeque<>();
    private SimLink link;
    /** When the link's queue will be empty. */
    private long freeNs;
    private boolean isPumping;

    private record Frame(int length, long lateNs, Runnable arrive) {
    }

    private static final class Flow {
        private final Queue<Frame> unsent = new ArrayDeque<>();
        /** The bytes already sent of the first frame in {@link #unsent}. */
        private int sentBytes;
        private long undeliveredBytes;
        private long lastArrivalNs;
    }

    /** @param wakeSender run when an acknowledgement arrives */
    SimUplink(SimLink link, int nodes, Schedule schedule, Runnable wakeSender) {
        this.link = link;
        this.schedule = schedule;
        this.wakeSender = wakeSender;
        flows = new Flow[nodes * Transport.STREAMS];
        Arrays.setAll(flows, flow -> new Flow());
    }

    void setLink(SimLink other) {
        link = other;
        wakeSender.run(); // the window may have opened
    }

    /** Blocks the link for {@code ns}, without breaking its connections. */
    void stall(long ns) {
        freeNs = Math.max(freeNs, schedule.now()) + ns;
    }

    long roundTripNs() {
        return link.roundTripNs() + Math.clamp(freeNs - schedule.now(), 0, link.nanosFor(link.queueBytes()));
    }

    long undeliveredBytes(int to, int stream) {
        return flow(to, stream).undeliveredBytes;
    }

    boolean isFull(int to, int stream) {
        return undeliveredBytes(to, stream) >= link.bytesIn(link.roundTripNs()) + link.queueBytes() + SEND_BUFFER;
    }

    /** @param lateNs an extra delay of this frame, which also holds up the later frames of its stream */
    void send(int to, int stream, int length, long lateNs, Runnable arrive) {
        final Flow flow = flow(to, stream);
        final Frame frame = new Frame(length, lateNs, arrive);
        flow.undeliveredBytes += length;
        if (stream == Transport.CONTROL) {
            occupy(length);
            depart(flow, frame);
            return;
        }
        if (flow.unsent.isEmpty()) {
            turns.add(flow);
        }
        flow.unsent.add(frame);
        if (!isPumping) {
            pump();
        }
    }

    /** Moves slices into the link's queue while it has room. */
    private void pump() {
        final long queueNs = link.nanosFor(link.queueBytes());
        while (!turns.isEmpty() && freeNs - queueNs <= schedule.now()) {
            takeTurn(turns.remove());
        }
        isPumping = !turns.isEmpty();
        if (isPumping) {
            schedule.at(freeNs - queueNs, this::pump);
        }
    }

    private void takeTurn(Flow flow) {
        final Frame frame = flow.unsent.element();
        final int slice = (int) Math.min(frame.length - flow.sentBytes, Math.max(DATAGRAM, link.bytesIn(SLICE_NS)));
        occupy(slice);
        flow.sentBytes += slice;
        if (flow.sentBytes == frame.length) {
            flow.sentBytes = 0;
            depart(flow, flow.unsent.remove());
        }
        if (!flow.unsent.isEmpty()) {
            turns.add(flow);
        }
    }

    private void occupy(int bytes) {
        stall(link.nanosFor(bytes));
    }

    private void depart(Flow flow, Frame frame) {
        flow.lastArrivalNs = Math.max(flow.lastArrivalNs + 1, freeNs + link.roundTripNs() / 2 + frame.lateNs);
        schedule.at(flow.lastArrivalNs, frame.arrive);
        schedule.at(flow.lastArrivalNs + link.roundTripNs() / 2, () -> {
            flow.undeliveredBytes -= frame.length;
            wakeSender.run();
        });
    }

    private Flow flow(int to, int stream) {
        return flows[to * Transport.STREAMS + stream];
    }
}
