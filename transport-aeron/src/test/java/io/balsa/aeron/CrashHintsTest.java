package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import io.aeron.protocol.RttMeasurementFlyweight;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Closes real ports, so that the system sends its ICMP errors. */
@Tag("system")
class CrashHintsTest {
    private static final int SEAL_BYTES = 32;
    /** Makes 150 ms, which include one of Aeron's heartbeats. */
    private static final int TURNS = 1500;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "sealed: {0}, watching: {1}")
    @CsvSource({"false, true", "true, true", "false, false"})
    void aWatchedPeerIsDownWhileItsPortIsClosed(boolean isSealed, boolean isWatching) throws IOException {
        try (RelayedPair pair = new RelayedPair(directory, isSealed)) {
            final AeronTransport own = pair.nodes.getFirst();
            if (isWatching) {
                own.watchPeers();
            }
            for (int i = 0; i < 10; i++) {
                pair.transfer(0, Transport.APPEND, new byte[64]);
            }
            pair.relay.recorded.clear();
            for (int i = 0; i < TURNS; i++) {
                pair.turn();
                assertFalse(own.isDown(1));
            }
            final int probeBytes = RttMeasurementFlyweight.HEADER_LENGTH + (isSealed ? SEAL_BYTES : 0);
            assertEquals(isWatching ? 1 : 0,
                pair.relay.recorded.stream().filter(datagram -> datagram.length == probeBytes).count(),
                "the answer to the first probe ends the search");

            pair.relay.close();
            final Runnable turn = () -> {
                pair.nowNs += RelayedPair.TURN_NS;
                pair.nodes.forEach(AeronTransport::doWork);
            };
            for (int i = 0; i < TURNS; i++) {
                turn.run();
            }
            assertEquals(isWatching, own.isDown(1));
            assertFalse(own.isDown(7));

            try (Relay again =
                new Relay(Endpoint.parse(own.addressOf(1)), Endpoint.parse(pair.nodes.getLast().addressOf(1)))) {
                Group.turnUntil("a reply withdraws the hint", () -> !own.isDown(1), () -> {
                    turn.run();
                    again.turn();
                });
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLinkReportsAClosedPortAndKeepsItsQuestions(LinkKind kind) {
        final CompletableFuture<Endpoint> closed = new CompletableFuture<>();
        try (RequestLink client = kind.asking("127.0.0.1", directory, new PatientLinks())) {
            client.whenPortCloses(closed::complete);
            final Endpoint address;
            try (RequestLink port = kind.answering("127.0.0.1", RequestLink.ANY_PORT, directory, new PatientLinks(),
                (request, reply) -> reply.send(request))) {
                address = port.address();
                client.ask(address, new byte[1], Poll.PATIENCE).join();
                assertFalse(closed.isDone());
            }
            final CompletableFuture<byte[]> question = client.ask(address, new byte[1], Poll.NEVER);
            Poll.await("the hint comes", closed::isDone);
            assertEquals(address, closed.join());
            assertTrue(question.cancel(false), "the question is still open");
        }
    }
}
