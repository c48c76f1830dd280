package io.balsa.aeron;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.SocketBuffers;
import io.balsa.aeron.internal.seal.Envelopes;
import io.balsa.aeron.internal.seal.Gates;
import io.balsa.aeron.internal.seal.PortName;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs real transports and links with right, wrong and no keys on loopback. */
class SealedPeersTest {
    private static final String TEXT = "a private entry";
    private static final UnsafeBuffer FRAME = new UnsafeBuffer(TEXT.repeat(4).getBytes(UTF_8));

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"none|none,OLD", "none,OLD|OLD,none", "OLD,none|OLD", "OLD|OLD,NEW",
        "OLD,NEW|NEW,OLD", "NEW,OLD|NEW"})
    @Tag("system")
    void neighbouringStepsOfAChangeOfKeyHearEachOther(String before, String after) {
        try (Group group = start(before, after)) {
            group.connect();
            for (final AeronTransport node : group.nodes) {
                assertEquals(node.sealStatus().stale(), node.sealStatus().dropped(), node.sealStatus().describe());
            }
        }
    }

    @Test
    @Tag("system")
    void strangersAreCountedAndMembersAreServed() {
        try (Group group = start("OLD", "OLD", "NEW", "none")) {
            group.turnUntil("the strangers are noticed, and notice it", () -> {
                for (int stranger = 2; stranger <= 3; stranger++) {
                    assertEquals(Transport.NOT_CONNECTED, offer(group, stranger, 0));
                    assertEquals(Transport.NOT_CONNECTED, offer(group, 0, stranger));
                }
                offer(group, 0, 1);
                final SealStatus member = group.node(0).sealStatus();
                return group.heard[1] > 0 && member.wrongKey() > 2 && member.unsealed() > 2
                    && group.node(3).sealStatus().wrongKey() > 0;
            });
            assertEquals(0, group.heard[0] + group.heard[2] + group.heard[3]);
        }
    }

    @Test
    @Tag("system")
    void aFloodOfCopiesAndFragmentsDeliversNothingAndOthersAreServed() throws IOException {
        try (Group group = start("OLD", "OLD"); Relay relay = new Relay(group.members.get(1))) {
            final List<byte[]> recording = recordOneFrame(group, relay);
            assertFalse(recording.stream().anyMatch(sent -> new String(sent, ISO_8859_1).contains(TEXT)));
            final SplittableRandom random = new SplittableRandom(1);
            for (int round = 0; round < 100; round++) {
                for (int i = 0; i < 50; i++) {
                    final byte[] copy = recording.get(random.nextInt(recording.size()));
                    relay.inject(random.nextBoolean() ? copy : Arrays.copyOf(copy, random.nextInt(copy.length)));
                }
                carry(group, relay);
            }
            assertEquals(101, group.heard[1]);
            assertTrue(group.node(1).sealStatus().dropped() > 2_000, group.node(1).sealStatus().describe());
            assertEquals(0, group.node(1).counters().errors());
        }
    }

    @Test
    @Tag("system")
    void aRestartedNodeRefusesARecordingOfItsFormerRun() throws IOException {
        try (Group group = start("OLD", "OLD"); Relay relay = new Relay(group.members.get(1))) {
            final List<byte[]> recording = recordOneFrame(group, relay);
            group.node(1).close();
            group.nodes.set(1, AeronTransport.open(with("OLD", Loopback.config(1, group.members, dir))));
            for (final byte[] datagram : recording) {
                relay.inject(datagram);
            }
            final long refused = recording.stream().filter(sent -> !Envelopes.isHello(sent)).count();
            group.turnUntil("all is refused", () -> group.node(1).sealStatus().stale() >= refused);
            assertEquals(1, group.heard[1]);
        }
    }

    @ParameterizedTest
    @CsvSource({"2,0", "1,1"})
    @Tag("system")
    void trafficThatIsLedToAnotherNodeOrPortIsNotSent(int node, int nextPort) throws IOException {
        try (Group group = start("OLD", "OLD", "OLD");
             Relay relay = new Relay(new Endpoint("127.0.0.1", group.members.get(node).port() + nextPort))) {
            group.node(0).locate(1, relay.address());
            group.turnUntil("the sender notices", () -> {
                relay.turn();
                assertEquals(Transport.NOT_CONNECTED, offer(group, 0, 1));
                return group.node(0).sealStatus().misdirected() > 2;
            });
            assertTrue(relay.recorded.stream().allMatch(Envelopes::isHello));
        }
    }

    @Test
    @Tag("system")
    void aLateAnswerOfAForgottenPeerIsStale() throws IOException {
        try (Group group = start("OLD", "OLD"); Relay relay = new Relay(group.members.get(1))) {
            final AeronTransport node = group.node(0);
            node.locate(1, relay.address());
            group.turnUntil("the handshake begins", () -> {
                relay.turn();
                return !relay.recorded.isEmpty();
            });
            final long before = node.sealStatus().stale();
            node.forget(1);
            group.turnUntil("the answer is dropped", () -> {
                relay.turn();
                return node.sealStatus().stale() + node.sealStatus().misdirected() > before;
            });
            assertEquals(0, node.sealStatus().misdirected());
        }
    }

    @Test
    void sealedDatagramsAreNoLongerOnTheNetworkThanUnsealedOnes() {
        final BufferPlan far = BufferPlan.of(Profile.SMALL, 2, new SocketBuffers(1 << 20, 1 << 20), false);
        assertEquals(far, far.leavingRoomFor(overhead("none")));
        assertEquals(far.appendMtu(), far.leavingRoomFor(overhead("OLD")).appendMtu() + Envelopes.OVERHEAD);
    }

    private static int overhead(String key) {
        return new Gates(key(key), PortName.Directory.OF_LINKS, TransportThreads.UNNAMED::warn).overhead();
    }

    @Test
    @Tag("system")
    void aLinkAnswersOnlyHoldersOfItsKey() {
        final byte[] question = new byte[100_000];
        new SplittableRandom(1).nextBytes(question);
        try (RequestLink server = link("OLD"); RequestLink member = link("OLD"); RequestLink wrong = link("NEW");
             RequestLink keyless = link("none")) {
            final CompletableFuture<?> anyStranger = CompletableFuture.anyOf(
                wrong.ask(server.address(), question, Poll.NEVER),
                keyless.ask(server.address(), question, Poll.NEVER));
            Poll.await("the strangers are counted", () -> {
                assertArrayEquals(question, member.ask(server.address(), question, Poll.PATIENCE).join());
                assertFalse(anyStranger.isDone());
                return server.sealStatus().wrongKey() >= 3 && server.sealStatus().unsealed() >= 3;
            });
        }
    }

    @Test
    @Tag("system")
    void aClientKeyIsRefusedAtTheRaftPortEvenWithTheBytesOfTheClusterKey() {
        try (Group group = start("OLD", "OLD"); RequestLink client =
            RequestLink.openAsClient("127.0.0.1", dir, Optional.of(ClientKey.parse(ClusterKeyTest.OLD)))) {
            final CompletableFuture<byte[]> answer =
                client.ask(group.members.get(0), TEXT.getBytes(UTF_8), Poll.NEVER);
            group.turnUntil("the handshake is refused", () -> group.node(0).sealStatus().wrongKey() > 2);
            assertEquals(0, group.heard[0]);
            assertFalse(answer.isDone());
        }
    }

    private RequestLink link(String key) {
        return RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, dir, key(key), InetAddress::getByName,
            new PatientLinks(), (asked, reply) -> reply.send(asked));
    }

    private static List<byte[]> recordOneFrame(Group group, Relay relay) {
        group.node(0).locate(1, relay.address());
        carry(group, relay);
        return List.copyOf(relay.recorded);
    }

    private static void carry(Group group, Relay relay) {
        final long before = group.heard[1];
        group.turnUntil("the frame is accepted", () -> {
            relay.turn();
            return offer(group, 0, 1) == Transport.ACCEPTED;
        });
        group.turnUntil("the frame arrives", () -> {
            relay.turn();
            return group.heard[1] > before;
        });
    }

    private static int offer(Group group, int from, int to) {
        return group.node(from).offer(to, Transport.CONTROL, FRAME, 0, FRAME.capacity());
    }

    private Group start(String... keys) {
        return Group.start(keys.length, dir, config -> with(keys[config.nodeId()], config));
    }

    private static AeronConfig with(String key, AeronConfig config) {
        final AeronConfig.Builder builder = config.toBuilder().profile(Profile.SMALL);
        key(key).ifPresent(builder::clusterKey);
        return builder.build();
    }

    private static Optional<ClusterKey> key(String text) {
        return text.equals("none") ? Optional.empty()
            : Optional.of(ClusterKey.parse(text.replace("OLD", ClusterKeyTest.OLD).replace("NEW", ClusterKeyTest.NEW)));
    }
}
