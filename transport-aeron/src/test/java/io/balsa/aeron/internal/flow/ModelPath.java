package io.balsa.aeron.internal.flow;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongPredicate;

import io.aeron.driver.CongestionControl;
import org.agrona.concurrent.UnsafeBuffer;

/** Runs the real window, repair and reports of several senders over one {@link Bottleneck}, in virtual time. */
final class ModelPath {
    static final int DATAGRAM = 1216;
    private static final long TURN_NS = 100_000;

    final Bottleneck out;
    private final Bottleneck back;
    private final List<Sender> senders = new ArrayList<>();
    private long nowNs;

    ModelPath(Bottleneck.Shape shape) {
        out = new Bottleneck(shape, 1);
        back = new Bottleneck(shape, 2);
    }

    Sender add(int floor) {
        senders.add(new Sender(floor));
        return senders.getLast();
    }

    void reshape(Bottleneck.Shape shape) {
        out.shape = shape;
        back.shape = shape;
    }

    /** Stops all senders and receivers for a while. */
    void pause(long milliseconds) {
        nowNs += milliseconds * 1_000_000;
    }

    void run(long milliseconds) {
        for (final long endNs = nowNs + milliseconds * 1_000_000; nowNs < endNs; nowNs += TURN_NS) {
            out.deliver(nowNs);
            back.deliver(nowNs);
            for (int i = 0; i < senders.size(); i++) {
                senders.get((int) ((i + nowNs / TURN_NS) % senders.size())).turn();
            }
        }
    }

    final class Sender {
        final RoundTrip roundTrip = new RoundTrip(nowNs);
        final LossRepair repair;
        private final ReceiveFlow receiver = new ReceiveFlow(null, 0, 0, null, false, null, 0, 0, nowNs);
        private final BitSet arrived = new BitSet();
        /** Which datagrams are lost on purpose, by their numbers. */
        LongPredicate loses = number -> false;
        /** In datagrams, like the next two. */
        int offered;
        int delivered;
        private int sent;

        Sender(int floor) {
            repair = new LossRepair(roundTrip, new CongestionWindow(roundTrip, floor, nowNs),
                (position, length) -> send((int) (position / DATAGRAM)));
        }

        /** Returns the milliseconds until so many more datagrams have arrived, 10,000 at most. */
        int transfer(int datagrams) {
            offered += datagrams;
            int milliseconds = 0;
            for (; delivered < offered && milliseconds < 10_000; milliseconds++) {
                run(1);
            }
            return milliseconds;
        }

        private void turn() {
            repair.repair(nowNs);
            while (sent < offered && repair.requestSend(nowNs)) {
                send(sent++);
            }
            report();
            report(); // a turn that receives is followed by another
        }

        private void send(int index) {
            final long number = repair.nextNumber();
            repair.onSent((long) index * DATAGRAM, DATAGRAM, nowNs);
            if (!loses.test(number)) {
                out.send(DATAGRAM, nowNs, () -> {
                    arrived.set(index);
                    delivered = arrived.nextClearBit(delivered);
                    receiver.onDatagram(number, nowNs);
                });
            }
        }

        private void report() {
            if (CongestionControl.shouldForceStatusMessage(
                receiver.onTrackRebuild(nowNs, 0, 0, 0, 0, (long) delivered * DATAGRAM, false))) {
                final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Report.LENGTH]);
                receiver.writeReport(bytes, 0, 0, nowNs);
                back.send(Report.LENGTH, nowNs, () -> {
                    final Report report = new Report();
                    report.read(bytes, 0);
                    repair.onReport(report, nowNs);
                });
            }
        }
    }
}
