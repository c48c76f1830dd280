package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.contract.TransportContract;
import io.balsa.raft.testkit.internal.Faults;
import io.balsa.raft.testkit.internal.Schedule;
import io.balsa.raft.testkit.internal.SimNetwork;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Without faults, the simulated network keeps the contract of the real one. */
class SimNetworkTest extends TransportContract {
    private static final long TURN_NS = 100_000;
    private static final long MAX_TRAVEL_NS = 1_000_000_000;

    private final Schedule schedule = new Schedule();
    private final SimNetwork wires = new SimNetwork(3, new int[] {4 << 10, 32 << 10, 32 << 10},
        new int[] {16 << 10, 256 << 10, 256 << 10}, schedule, new SplittableRandom(1), Faults.none().network(),
        SimNetwork.Observer.NONE);

    @Override
    protected Network network() {
        return new Network() {
            @Override
            public Transport start(int node) {
                return wires.connect(node);
            }

            @Override
            public Optional<String> move(int node) {
                return Optional.of(wires.move(node));
            }

            @Override
            public void onTurn() {
                letFramesArrive(TURN_NS);
            }

            @Override
            public void close() {
                for (int node = 0; node < 3; node++) {
                    wires.disconnect(node);
                }
            }
        };
    }

    @Test
    void aFrameIsLostWhoseReceiverMovesMeanwhile() {
        final Transport sender = wires.connect(0);
        final Transport receiver = wires.connect(1);
        assertEquals("n1/1", sender.addressOf(1));
        assertEquals(Transport.ACCEPTED, offer(sender, 7));
        assertEquals("n1/2", wires.move(1));
        assertEquals(Transport.NOT_CONNECTED, offer(sender, 8));
        assertEquals("n1/1", sender.addressOf(1), "nobody has told the sender");
        assertEquals(List.of(), heard(receiver));

        assertTrue(sender.locate(1, wires.addressOf(1)));
        offer(sender, 9);
        assertEquals(List.of(9), heard(receiver));
        assertEquals("n1/2", receiver.addressOf(1), "a node knows where it is");
    }

    @Test
    void aProcessKnowsWhereAllAreWhenItConnects() {
        final Transport receiver = wires.connect(1);
        wires.move(1);
        final Transport sender = wires.connect(0);
        offer(sender, 7);
        assertEquals(List.of(7), heard(receiver));
    }

    @Test
    void aForgottenPeerIsOutOfReachUntilItIsLocated() {
        final Transport receiver = wires.connect(1);
        final Transport sender = wires.connect(0);
        sender.forget(1);
        assertEquals("", sender.addressOf(1));
        assertEquals(Transport.NOT_CONNECTED, offer(sender, 6));

        sender.locate(1, "n1/1");
        offer(sender, 7);
        assertEquals(List.of(7), heard(receiver));
    }

    @Test
    void refusesWhatIsNoAddress() {
        final Transport sender = wires.connect(0);
        for (final String address : List.of("", "n1", "n3/1", "127.0.0.1:7000")) {
            assertThrows(IllegalArgumentException.class, () -> sender.locate(1, address), address);
        }
        assertThrows(IllegalArgumentException.class, () -> sender.locate(0, "n0/1"), "a node is not its own peer");
    }

    private static int offer(Transport sender, int number) {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[16]);
        frame.putInt(0, number);
        return sender.offer(1, Transport.CONTROL, frame, 0, 16);
    }

    private void letFramesArrive(long forNs) {
        final long end = schedule.now() + forNs;
        while (schedule.runNext(end)) {
            // each run is an arrival
        }
    }

    private List<Integer> heard(Transport receiver) {
        letFramesArrive(MAX_TRAVEL_NS);
        final List<Integer> numbers = new ArrayList<>();
        receiver.poll((buffer, offset, length) -> numbers.add(buffer.getInt(offset)), 16);
        return numbers;
    }
}
