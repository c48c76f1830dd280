package io.balsa.aeron.internal.seal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.SealStatus;
import io.balsa.aeron.internal.driver.QuietWire;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays, cuts, alters and loses the datagrams between two gates. */
class GatesTest {
    private static final String OLD = GatePair.OLD;
    private static final String NEW = GatePair.NEW;
    private static final int DATAGRAMS_PER_KEY = 64;

    private final GatePair pair = new GatePair((long) DATAGRAMS_PER_KEY * Session.MIN_CHARGE);

    /** Session id, direction and counter select key and nonce. */
    @AfterEach
    void noNonceWasUsedTwiceAndNoKeyTooOften() {
        final Set<ByteBuffer> headers = new HashSet<>();
        for (final byte[] datagram : pair.recorded) {
            if (GatePair.kind(datagram) >= Envelope.DATA) {
                assertTrue(headers.add(ByteBuffer.wrap(datagram, 0, Envelope.HEADER)), "a nonce was repeated");
                assertTrue(Envelope.counter(ByteBuffer.wrap(datagram)) <= DATAGRAMS_PER_KEY, "a key was overused");
            }
        }
    }

    @Test
    void equalTextsNeverLookEqual() {
        final String text = "the same text";
        for (int run = 0; run < 2; run++) {
            pair.restartInitiator(OLD);
            for (int i = 0; i < 3; i++) {
                pair.send(text);
                pair.settle();
                pair.responder.send(UTF_8.encode(text), GatePair.SENDER);
            }
        }
        assertEquals(12, pair.recorded.stream().filter(sent -> sent.length == text.length() + Envelope.OVERHEAD)
            .map(sent -> ByteBuffer.wrap(sent, Envelope.HEADER, text.length())).distinct().count());
    }

    @Test
    void aRecordingIsRefusedByBothEnds() {
        pair.exchange("a");
        replayAll();
        pair.exchange("b");
        assertEquals(List.of("a", "re a", "b", "re b"), pair.delivered);
    }

    /** A restarted port and another port with the same name and key are the same case. */
    @Test
    void aRecordingIsRefusedAfterARestart() {
        pair.exchange("a");
        pair.restartResponder(OLD, PortName.LINK);
        pair.restartInitiator(OLD);
        pair.send("lost");
        pair.inFlight.clear();
        List.copyOf(pair.recorded).forEach(pair::injectAtBothEnds);
        assertEquals(List.of("a", "re a"), pair.delivered);
        assertEquals(0, pair.responder.sessions());
    }

    @Test
    void aRecordingIsRefusedBeforeAndAfterItsSessionIsForgotten() {
        pair.exchange("a");
        final List<byte[]> recording = List.copyOf(pair.recorded);
        while (pair.clock.nanoTime() < 2 * Responder.IDLE_NS) {
            pair.clock.advance(TimeUnit.MILLISECONDS.toNanos(500));
            recording.forEach(pair::deliver);
        }
        assertEquals(List.of("a", "re a"), pair.delivered);
        assertEquals(0, pair.responder.sessions());
    }

    @Test
    void aCopyFromAnotherAddressDoesNotDisplaceTheOriginal() {
        pair.exchange("a");
        pair.send("b");
        pair.inject(pair.responder, pair.inFlight.element(), GatePair.PORT);
        assertEquals(List.of("a", "re a"), pair.delivered);
        pair.settle();
        assertEquals(List.of("a", "re a", "b"), pair.delivered);
    }

    @Test
    void aConfirmationCountsOnlyFromTheAddressThatWasChallenged() {
        pair.send("a");
        pair.deliver(pair.inFlight.remove());
        pair.deliver(pair.inFlight.remove());
        assertEquals(Envelope.CONFIRM, GatePair.kind(pair.inFlight.element()));
        pair.inject(pair.responder, pair.inFlight.element(), GatePair.PORT);
        assertEquals(0, pair.responder.sessions());
        pair.settle();
        assertEquals(List.of("a"), pair.delivered);
    }

    @Test
    @Tag("slow")
    void aKeyThatHasRefusedTooManyTagsIsReplaced() {
        pair.exchange("a");
        pair.send("b");
        final byte[] damaged = pair.inFlight.element().clone();
        damaged[damaged.length - 1] ^= 1;
        for (int i = 0; i < DATAGRAMS_PER_KEY * Session.MIN_CHARGE / Session.BYTES_PER_FAILED_TAG; i++) {
            pair.deliver(damaged);
        }
        pair.settle();
        assertEquals(List.of("a", "re a"), pair.delivered);
        assertRecovers();
    }

    @Test
    @Tag("system")
    void aRecordedHelloWhoseSourceCannotBeAnsweredLeavesNoTrace() throws IOException {
        try (DatagramChannel socket = DatagramChannel.open()) {
            final InetSocketAddress portZero = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            socket.bind(portZero);
            pair.quietWire = QuietWire.of(socket);
            pair.restartResponder(OLD, PortName.LINK);
            pair.send("a");
            pair.inject(pair.responder, pair.inFlight.remove(), portZero);
            assertEquals(0, pair.inFlight.size(), "the challenge took the wire that reports errors");
            assertEquals(0, pair.responder.sessions());
            assertEquals(List.of(), pair.log);
        }
    }

    @Test
    void aHandshakeThatIsLedToAnotherPortFails() {
        pair.restartResponder(OLD, new PortName(1, 2, PortName.RAFT));
        pair.exchange("a");
        assertEquals(List.of(), pair.delivered);
        assertEquals(new SealStatus("test", 0, 0, 0, 0, 1), pair.drops.status());
    }

    @Test
    void aWrongKeyGetsNoAnswerAndIsLoggedOnce() {
        pair.restartInitiator(NEW);
        beat(100);
        assertTrue(pair.recorded.stream().allMatch(sent -> GatePair.kind(sent) == Envelope.HELLO));
        assertEquals(new SealStatus("test", 0, 100, 0, 0, 0), pair.drops.status());
        assertEquals(1, pair.log.size(), pair.log.toString());
    }

    @Test
    void manySourcesDoNotFloodTheLog() throws IOException {
        for (int host = 1; host <= 100; host++) {
            pair.inject(pair.responder, new byte[40],
                new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}), 1));
        }
        assertEquals(100, pair.drops.status().unsealed());
        assertEquals(Drops.HOSTS_LOGGED, pair.log.size());
    }

    @Test
    void aDatagramThatTheSocketRefusedUsesItsNonceUp() {
        pair.exchange("a");
        pair.socketTakes = datagram -> false;
        assertEquals(0, pair.send("b"));
        pair.socketTakes = datagram -> true;
        pair.exchange("c");
        assertEquals(List.of("a", "re a", "c", "re c"), pair.delivered);
    }

    @Test
    void keysAreRenewedWithoutALoss() {
        beat(10 * DATAGRAMS_PER_KEY);
        assertEquals(20 * DATAGRAMS_PER_KEY, pair.delivered.size());
        assertEquals(0, pair.drops.status().dropped());
    }

    @Test
    void keysAreRenewedInTimeWhenMostDatagramsReturn() {
        for (int i = 0; i < DATAGRAMS_PER_KEY; i++) {
            beat(1);
            for (int more = 0; more < 3; more++) {
                pair.responder.send(ByteBuffer.allocate(1), GatePair.SENDER);
            }
            pair.settle();
        }
        assertEquals(5 * DATAGRAMS_PER_KEY, pair.delivered.size());
    }

    @Test
    void aKeyThatCannotBeRenewedFallsSilent() {
        pair.exchange("a");
        pair.socketTakes = datagram -> GatePair.kind(datagram) != Envelope.HELLO;
        beat(2 * DATAGRAMS_PER_KEY);
        assertTrue(pair.delivered.size() <= 2 * DATAGRAMS_PER_KEY);
        assertRecovers();
    }

    @Test
    void overtakenDatagramsArriveOnceAlsoBeyondTheWindow() {
        final GatePair lasting = new GatePair(Session.KEY_BUDGET);
        lasting.exchange("a");
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < Session.WINDOW; i++) {
                lasting.send("b");
            }
            while (!lasting.inFlight.isEmpty()) {
                lasting.deliver(lasting.inFlight.removeLast());
            }
        }
        List.copyOf(lasting.recorded).forEach(lasting::deliver);
        assertEquals(2 + 3 * Session.WINDOW, lasting.delivered.size());
    }

    /** Each altered copy comes before its original, when the receiver would still take that. */
    @Test
    void everyCutAndEveryFlippedBitOfEveryKindIsRefused() {
        pair.send("a");
        while (!pair.inFlight.isEmpty()) {
            final byte[] original = pair.inFlight.remove();
            for (int bit = 0; bit < original.length * Byte.SIZE; bit++) {
                final byte[] flipped = original.clone();
                flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                assertDropped(flipped);
                assertDropped(Arrays.copyOf(original, bit / Byte.SIZE));
            }
            assertDropped(Arrays.copyOf(original, Envelope.MAX_LENGTH));
            pair.deliver(original);
        }
        assertEquals(List.of("a"), pair.delivered);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aHostileNetworkDeliversNothingForgedAndNothingTwice(long seed) {
        final SplittableRandom random = new SplittableRandom(seed);
        pair.socketTakes = datagram -> random.nextInt(5) > 0;
        for (int step = 0; step < 2_000; step++) {
            pair.clock.advance(random.nextLong(Initiator.RETRY_NS));
            pair.exchange(Integer.toString(step));
            pair.injectAtBothEnds(recent(random));
            pair.injectAtBothEnds(spliced(recent(random), recent(random), random));
            switch (random.nextInt(200)) {
                case 0 -> pair.restartInitiator(random.nextBoolean() ? OLD : NEW);
                case 1, 2 -> pair.restartResponder(NEW + "," + OLD, PortName.LINK);
                case 3 -> pair.clock.advance(random.nextLong(2 * Responder.IDLE_NS));
                default -> pair.settle();
            }
        }
        assertTrue(pair.delivered.size() > 1_000, pair.delivered.size() + " delivered");
        assertTrue(pair.delivered.stream().allMatch(text -> text.matches("(re )?\\d+")));
        assertEquals(pair.delivered.size(), new HashSet<>(pair.delivered).size());
        assertRecovers();
    }

    @Test
    void aPortBeyondLoopbackWarnsUnlessItDemandsAKey() {
        final InetSocketAddress anywhere = new InetSocketAddress(9000);
        assertTrue(gates(Optional.empty()).exposure(anywhere).orElseThrow().contains("SECURITY.md"));
        assertTrue(gates(Optional.of(OLD + ",none")).exposure(anywhere).orElseThrow().contains("Remove 'none'"));
        assertEquals(Optional.empty(), gates(Optional.of(OLD)).exposure(anywhere));
        assertEquals(Optional.empty(), gates(Optional.empty()).exposure(GatePair.PORT));
    }

    private static Gates gates(Optional<String> key) {
        return new Gates(key.map(ClusterKey::parse), PortName.Directory.OF_LINKS, Assertions::fail);
    }

    private byte[] recent(SplittableRandom random) {
        return pair.recorded.reversed().get(random.nextInt(Math.min(pair.recorded.size(), 1 << random.nextInt(10))));
    }

    /** Random bytes, overlaid with the beginning of one datagram and the end of another. */
    private static byte[] spliced(byte[] head, byte[] tail, SplittableRandom random) {
        final byte[] bytes = new byte[random.nextBoolean() ? tail.length : random.nextInt(200)];
        random.nextBytes(bytes);
        final int end = random.nextInt(Math.min(bytes.length, tail.length) + 1);
        System.arraycopy(tail, tail.length - end, bytes, bytes.length - end, end);
        System.arraycopy(head, 0, bytes, 0, random.nextInt(Math.min(bytes.length, head.length) + 1));
        return bytes;
    }

    private void assertDropped(byte[] datagram) {
        final long dropped = pair.drops.status().dropped();
        final int written = pair.recorded.size();
        pair.injectAtBothEnds(datagram);
        assertEquals(dropped + 2, pair.drops.status().dropped());
        assertEquals(written, pair.recorded.size(), "it was answered");
    }

    private void assertRecovers() {
        pair.socketTakes = datagram -> true;
        beat((int) ((Initiator.SILENCE_NS + Initiator.CONFIRM_TIMEOUT_NS) / Initiator.RETRY_NS));
        pair.exchange("healed");
        assertTrue(pair.delivered.containsAll(List.of("healed", "re healed")));
    }

    private void beat(int times) {
        for (int i = 0; i < times; i++) {
            pair.clock.advance(Initiator.RETRY_NS);
            pair.exchange("beat");
        }
    }

    private void replayAll() {
        List.copyOf(pair.recorded).forEach(pair::injectAtBothEnds);
        pair.settle();
    }
}
