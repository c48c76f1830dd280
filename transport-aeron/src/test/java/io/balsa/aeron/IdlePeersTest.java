package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the datagrams of two idle members, and the time that the first frame takes afterwards. */
@Tag("system")
class IdlePeersTest {
    private static final long MILLI_NS = 1_000_000;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void statusMessagesThinOutAndHeartbeatsGoOn(boolean isSealed) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            connectAndRest(pair);
            pair.relay.replies = 0;
            pair.relay.recorded.clear();

            rest(pair, 1000);

            assertEquals(14, pair.relay.replies, 1);
            assertEquals(19, pair.relay.recorded.size(), 1);
            assertEquals(List.of(isSealed ? 64 : 32),
                pair.relay.recorded.stream().map(datagram -> datagram.length).distinct().toList(), "no handshake");
        }
    }

    @ParameterizedTest(name = "the datagram is lost: {0}")
    @ValueSource(booleans = {false, true})
    void theFirstFrameAfterARestIsSettledInTime(boolean isLost) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, true)) {
            connectAndRest(pair);
            final AeronTransport sender = pair.nodes.getFirst();
            final Relay.Delivery sound = pair.relay.delivery;
            final long dueNs = pair.nowNs + (isLost ? 3 : 1) * MILLI_NS;

            assertEquals(Transport.ACCEPTED, sender.offer(1, Transport.APPEND, new UnsafeBuffer(new byte[8]), 0, 8));
            pair.relay.delivery = isLost ? (socket, datagrams, to) -> {} : sound;
            pair.turn();
            assertEquals(isLost, pair.received.isEmpty());
            pair.relay.delivery = sound;
            Group.turnUntil("the report comes", () -> sender.undeliveredBytes(1, Transport.APPEND) == 0, pair::turn);

            assertTrue(pair.nowNs - dueNs < 0, pair.nowNs - dueNs + " ns late");
        }
    }

    private static void connectAndRest(RelayedPair pair) {
        for (int i = 0; i < 100; i++) { // gives the sender its round trip
            pair.transfer(0, i % 2 == 0 ? Transport.CONTROL : Transport.APPEND, new byte[8]);
        }
        for (int i = 0; i < 30; i++) {
            pair.turn();
        }
        rest(pair, 2500);
    }

    private static void rest(RelayedPair pair, int milliseconds) {
        for (int i = 0; i < milliseconds; i++) {
            pair.nowNs += MILLI_NS - RelayedPair.TURN_NS;
            pair.turn();
        }
    }
}
