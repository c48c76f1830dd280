package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;

import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the datagrams and the time that reports take while two members answer each other. */
@Tag("system")
class CarriedReportsTest {
    private static final int ROUNDS = 60;
    private static final long MILLI_NS = 1_000_000;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void promptAnswersCarryTheReports(boolean isSealed) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            converse(pair);
            pair.relay.replies = 0;
            converse(pair);
            assertEquals(0, pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND));
            assertTrue(pair.relay.replies <= 2, pair.relay.replies + " status messages for two streams");
        }
    }

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void aReportMakesNoDatagramTooLong(boolean isSealed) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            for (int length = 8; length < 2 * RelayedPair.MTU; length += 16) {
                pair.transfer(1, Transport.APPEND, new byte[8]);
                pair.transfer(1, Transport.CONTROL, new byte[8]);
                assertArrayEquals(new byte[length], pair.transfer(0, Transport.CONTROL, new byte[length]));
            }
            assertEquals(512, pair.relay.recorded.stream().mapToInt(datagram -> datagram.length).max().orElseThrow());
        }
    }

    @ParameterizedTest(name = "the datagram is lost: {0}")
    @ValueSource(booleans = {false, true})
    void aFrameWithoutAnAnswerIsSettledInTime(boolean isLost) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, false)) {
            converse(pair);
            final Relay.Delivery sound = pair.relay.delivery;
            final long beganNs = pair.nowNs;
            pair.relay.delivery = isLost ? (socket, datagrams, to) -> {} : sound;
            pair.offer(0, Transport.APPEND, new byte[64]);
            pair.turn();
            pair.relay.delivery = sound;
            Group.turnUntil("the frame is reported",
                () -> pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND) == 0, pair::turn);
            assertEquals(1, pair.received.size());
            assertTrue(pair.nowNs - beganNs < (isLost ? 3 : 2) * MILLI_NS, pair.nowNs - beganNs + " ns");
        }
    }

    @Test
    void aSenderThatHasPausedReadsAllReportsBeforeItRepeats() throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, false)) {
            converse(pair);
            final AeronTransport sender = pair.nodes.getFirst();
            final AeronTransport receiver = pair.nodes.getLast();
            pair.offer(1, Transport.CONTROL, new byte[8]);
            receiver.sendOffered(); // this datagram lies before the answer in the sender's socket
            pair.offer(0, Transport.APPEND, new byte[64]);
            sender.sendOffered();
            pair.relay.turn();
            receiver.doWork();
            pair.offer(1, Transport.CONTROL, new byte[8]);
            receiver.sendOffered();

            pair.relay.recorded.clear();
            pair.nowNs += 5 * MILLI_NS;
            sender.doWork();
            pair.relay.turn();
            assertEquals(0, pair.relay.recorded.stream().filter(datagram -> datagram.length > 64).count());
        }
    }

    /** One of these bursts ends in the turn of a status message, before Aeron has found how far the data is whole. */
    @Test
    void theEndOfEachBurstIsReportedAsDelivered() throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, false)) {
            converse(pair);
            for (int frames = 1; frames <= 40; frames++) {
                for (int i = 0; i < frames; i++) {
                    pair.transfer(0, Transport.APPEND, new byte[64]);
                }
                final long beganNs = pair.nowNs;
                Group.turnUntil("the burst is reported",
                    () -> pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND) == 0, pair::turn);
                assertTrue(pair.nowNs - beganNs < 2 * MILLI_NS, frames + " frames: " + (pair.nowNs - beganNs) + " ns");
            }
        }
    }

    private static void converse(RelayedPair pair) {
        for (int i = 0; i < ROUNDS; i++) {
            pair.transfer(0, Transport.APPEND, new byte[64]);
            pair.transfer(1, Transport.CONTROL, new byte[8]);
        }
    }
}
