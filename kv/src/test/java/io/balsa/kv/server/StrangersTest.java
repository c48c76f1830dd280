package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.KEY;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.resp.KeyProof;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Has clients without a password replay, flood and guess, while a user is served. */
@Tag("system")
class StrangersTest {
    @Test
    void aProofOfTheKeyCountsOnceAndOnlyWhereItWasAsked() throws IOException {
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP))) {
            nodes.lock();
            final RespSocket node = nodes.client(LEADER);
            final String recorded = proof(node, KEY, new byte[0]);
            assertEquals("+OK", node.ask("BALSA.KEY", recorded));
            assertEquals(1L, ask(node, "INCR k"));
            assertStarts("-WRONGPASS", node.ask("BALSA.KEY", recorded));

            final RespSocket stranger = nodes.client(LEADER);
            assertStarts("-WRONGPASS", stranger.ask("BALSA.KEY", recorded));
            stranger.ask("BALSA.KEY");
            assertStarts("-WRONGPASS", stranger.ask("BALSA.KEY", recorded));
            assertStarts("-WRONGPASS", stranger.ask("BALSA.KEY", proof(stranger, ClusterKey.generate(), new byte[0])));
            assertStarts("-WRONGPASS", stranger.ask("BALSA.KEY", proof(stranger, KEY, new byte[] {1})));
            assertStarts("-NOAUTH", ask(stranger, "INCR k"));
        }
    }

    private static String proof(RespSocket client, ClusterKey key, byte[] serverKey) throws IOException {
        return new String(KeyProof.of(key, client.ask("BALSA.KEY").toString().getBytes(US_ASCII), serverKey), US_ASCII);
    }

    @Test
    void moreConnectionsGiveNoMoreGuesses() throws IOException {
        final Duration pause = Duration.ofMillis(50);
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(new Protection.Costs(10, pause, TIMEOUT)))) {
            nodes.lock();
            final long startNs = System.nanoTime();
            for (final RespSocket guesser : guess(nodes, 12)) {
                assertStarts("-WRONGPASS", guesser.read());
            }
            assertTrue(System.nanoTime() - startNs >= 12 * pause.toNanos());
        }
    }

    @Test
    void usersAreServedWhileGuessesWait() throws IOException {
        final Duration beyondTheTest = TIMEOUT.multipliedBy(2);
        try (GuardedNodes nodes =
            new GuardedNodes(GuardedNodes.keyed(new Protection.Costs(10, beyondTheTest, beyondTheTest)))) {
            final RespSocket admin = nodes.lock();
            guess(nodes, 20);
            assertEquals(1L, ask(admin, "INCR k"));
            assertEquals(2L, ask(nodes.login(LEADER, "shop"), "INCR k"));
        }
    }

    private static List<RespSocket> guess(GuardedNodes nodes, int count) throws IOException {
        final List<RespSocket> guessers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            guessers.add(nodes.client(LEADER).add("AUTH", "admin", "guess-" + i));
            guessers.getLast().send();
        }
        return guessers;
    }

    @Test
    void aFloodOfConnectionsTakesNoPlaceFromUsers() throws IOException {
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP))) {
            final RespSocket admin = nodes.lock();
            final RespSocket first = nodes.client(LEADER);
            for (int i = 0; i < 4 * GuardedNodes.PLACES; i++) {
                assertStarts("-NOAUTH", ask(nodes.client(LEADER), "PING"));
            }
            assertEquals("closed", first.read());
            assertEquals(1L, ask(admin, "INCR k"));
            assertEquals(2L, ask(nodes.login(LEADER, "shop"), "INCR k"));
        }
    }

    @Test
    void aStrangerHasLittleTime() throws IOException {
        try (GuardedNodes nodes =
            new GuardedNodes(GuardedNodes.keyed(new Protection.Costs(10, Duration.ZERO, Duration.ofMillis(200))))) {
            final RespSocket admin = nodes.lock();
            assertEquals("closed", nodes.client(LEADER).read());
            assertEquals(1L, ask(admin, "INCR k"));
        }
    }

    @Test
    void aStrangerMaySendSmallRequestsOnly() throws IOException {
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP))) {
            nodes.lock();
            for (final String start : List.of("*11\r\n", "*1\r\n$1000000\r\n", "x".repeat(17_000))) {
                final RespSocket stranger = nodes.client(LEADER).add("AUTH", "shop", "wrong");
                stranger.raw("\n".repeat(100_000) + start).send();
                assertStarts("-WRONGPASS", stranger.read());
                assertStarts("-ERR Protocol error: unauthenticated", stranger.read());
                assertEquals("closed", stranger.read());
            }
        }
    }
}
