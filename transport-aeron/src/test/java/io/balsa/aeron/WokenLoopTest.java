package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;

import io.aeron.protocol.DataHeaderFlyweight;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the first turns after a sleep. A thread that loses its core after the sleep rightly takes a full turn, so each
 * test holds for both kinds, and repeats its case to meet short ones.
 */
@Tag("system")
class WokenLoopTest {
    private static final int ROUNDS = 60;
    private static final int FRAME_BYTES = 64;
    /** After this long, Aeron owes the sender a status message. */
    private static final long PAUSE_NS = 250_000_000;
    private static final long WAIT_NS = 1_000_000;

    @TempDir
    private Path directory;

    @Test
    void aRingPutsOffAeronsTimersOnceOnly() throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, false)) {
            final AeronTransport member = pair.nodes.getLast();
            Poll.await("a woken loop puts its timers off", () -> {
                converse(pair);
                pair.nowNs += PAUSE_NS;
                pair.relay.replies = 0;
                final int work = ringAndTurn(pair, member);
                final boolean wasShort = pair.relay.replies == 0;
                assertTrue(!wasShort || work > 0, "another cycle must follow");
                ringAndTurn(pair, member);
                assertTrue(pair.relay.replies > 0, "the status messages were put off twice");
                return wasShort;
            });
        }
    }

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void aFrameIsDeliveredBeforeAeronsTimersRun(boolean isSealed) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            Poll.await("a woken loop only reads", () -> {
                converse(pair);
                awaitReport(pair);
                send(pair, 0, Transport.APPEND);
                pair.nowNs += PAUSE_NS;
                pair.relay.replies = 0;
                final int frames = wakeAndPoll(pair, 1);
                return frames == 1 && pair.relay.replies == 0;
            });
        }
    }

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void theAnswerReportsTheFrameThatEndedTheSleep(boolean isSealed) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            converse(pair);
            pair.relay.replies = 0;
            for (int round = 0; round < ROUNDS; round++) {
                send(pair, 0, Transport.APPEND);
                awaitFrame(pair, 1);
                send(pair, 1, Transport.CONTROL);
                awaitFrame(pair, 0);
                assertEquals(0, pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND), "round " + round);
                pair.turn();
                pair.turn();
            }
            assertTrue(pair.relay.replies <= 2, pair.relay.replies + " status messages for two streams");
        }
    }

    @Test
    void aFrameBehindALostOneIsNotReportedAsDelivered() throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, false)) {
            for (int round = 0; round < ROUNDS; round++) {
                converseAfterAGap(pair);
                final Relay.Delivery sound = pair.relay.delivery;
                pair.relay.delivery = (socket, datagrams, to) -> {};
                send(pair, 0, Transport.APPEND);
                pair.relay.delivery = sound;
                send(pair, 0, Transport.APPEND);
                final long undelivered = pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND);

                assertEquals(0, wakeAndPoll(pair, 1));
                send(pair, 1, Transport.CONTROL);
                awaitFrame(pair, 0);
                assertEquals(undelivered, pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND));
                pair.next();
                pair.next();
            }
        }
    }

    @Test
    void anOldDatagramAtTheOffsetOfALostOneIsNotReportedAsDelivered() throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, false)) {
            Poll.await("a short turn reads the old datagram", () -> {
                converseAfterAGap(pair);
                awaitReport(pair);
                final Relay.Delivery sound = pair.relay.delivery;
                pair.relay.delivery = (socket, datagrams, to) -> sound.send(socket,
                    datagrams.stream().map(WokenLoopTest::oneTermEarlier).toList(), to);
                send(pair, 0, Transport.APPEND);
                pair.relay.delivery = sound;
                final long undelivered = pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND);
                assertTrue(undelivered > 0);
                pair.nowNs += PAUSE_NS;
                pair.relay.replies = 0;

                assertEquals(0, wakeAndPoll(pair, 1));
                final boolean wasShort = pair.relay.replies == 0;
                send(pair, 1, Transport.CONTROL);
                awaitFrame(pair, 0);
                assertEquals(undelivered, pair.nodes.getFirst().undeliveredBytes(1, Transport.APPEND));
                pair.next();
                return wasShort;
            });
        }
    }

    /** Returns a late datagram of the term before, with the same offset as the frame that ends {@code datagram}. */
    private static byte[] oneTermEarlier(byte[] datagram) {
        final int length = DataHeaderFlyweight.HEADER_LENGTH + FRAME_BYTES;
        final byte[] old = datagram.clone();
        final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(old, old.length - length, length));
        assertEquals(length, header.frameLength());
        header.termId(header.termId() - 1).reservedValue(1);
        return old;
    }

    private static int ringAndTurn(RelayedPair pair, AeronTransport member) {
        final Transport.Bell bell = member.bell().orElseThrow();
        bell.ring();
        bell.await(PAUSE_NS);
        final int work = member.doWork();
        pair.relay.turn();
        return work;
    }

    private static void send(RelayedPair pair, int from, int stream) {
        pair.offer(from, stream, new byte[FRAME_BYTES]);
        pair.nodes.get(from).sendOffered();
        pair.relay.turn();
    }

    /** One turn reads one datagram, and a heartbeat may lie before the frame. */
    private static void awaitFrame(RelayedPair pair, int id) {
        Poll.await("member " + id + " has a frame", () -> wakeAndPoll(pair, id) > 0);
    }

    /** Lets a member wait for a datagram and take one turn, and returns how many frames it then has. */
    private static int wakeAndPoll(RelayedPair pair, int id) {
        final AeronTransport member = pair.nodes.get(id);
        member.bell().orElseThrow().await(WAIT_NS);
        member.doWork();
        pair.relay.turn();
        return member.poll((buffer, offset, length) -> {}, Integer.MAX_VALUE);
    }

    /** An unreported answer of member 1 would be due for repair after a pause, which rightly takes a full turn. */
    private static void awaitReport(RelayedPair pair) {
        Group.turnUntil("the last answer is reported",
            () -> pair.nodes.getLast().undeliveredBytes(0, Transport.CONTROL) == 0, pair::turn);
    }

    private static void converseAfterAGap(RelayedPair pair) {
        converse(pair);
        ringAndTurn(pair, pair.nodes.getLast()); // the last round's gap makes the bell skip one wait
        pair.turn();
    }

    /** Makes answers prompt, and leaves the sockets empty. */
    private static void converse(RelayedPair pair) {
        for (int i = 0; i < ROUNDS; i++) {
            pair.transfer(0, Transport.APPEND, new byte[64]);
            pair.transfer(1, Transport.CONTROL, new byte[8]);
        }
        pair.turn();
        pair.turn();
        pair.received.clear();
    }
}
