package io.balsa.aeron;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.internal.Timeouts;
import io.balsa.aeron.internal.flow.Bottleneck;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows the answers of links on loopback, where a relay stands for a NAT and its network. */
@OwnThread
@Tag("system")
final class ReturnPathTest {
    private static final String HOST = "127.0.0.1";
    private static final Poll TURNS = new Poll(Duration.ofMillis(1), () -> "");
    private static final Bottleneck.Shape LOSSY = new Bottleneck.Shape(50, 2, 32, 2);
    private static final Bottleneck.Shape CLEAN = new Bottleneck.Shape(1_000, 0, 1_024, 0);
    private static final Bottleneck.Shape CUT = new Bottleneck.Shape(1_000, 0, 1_024, 100);
    private static final RequestHandler ECHO = (request, reply) -> reply.send(request);

    @TempDir
    private Path dir;
    private final List<RequestLink> links = new ArrayList<>();
    private final CompletableFuture<RequestHandler.Reply> owed = new CompletableFuture<>();
    private final RequestHandler later = (request, reply) -> owed.complete(reply);
    private final byte[] message = new byte[300_000];

    private static class Distant extends PatientLinks {
        @Override
        public boolean isOnThisHost(InetAddress address) {
            return false;
        }
    }

    ReturnPathTest() {
        new SplittableRandom(1).nextBytes(message);
    }

    @AfterEach
    void closeLinks() {
        links.forEach(RequestLink::close);
        links.forEach(link -> assertEquals(Optional.empty(), link.failure()));
    }

    @Test
    void aLongAnswerOutlastsLossAndANewMappingWithoutFloodingThePath() throws IOException {
        final RequestLink port = answering(LinkKind.CLIENT_KEY, new Distant(), (request, reply) -> reply.send(message));
        final RequestLink client = keep(LinkKind.CLIENT_KEY.asking(HOST, dir, new Distant()));
        try (ShapedRelay nat = new ShapedRelay(port.address(), LOSSY)) {
            final CompletableFuture<byte[]> answer = client.ask(nat.address, new byte[1], PATIENCE);
            turn(nat, () -> answer.isDone() || nat.back.offeredBytes > message.length / 3);
            nat.rebind();
            turn(nat, answer::isDone);
            assertArrayEquals(message, answer.join());
            assertTrue(nat.back.offeredBytes > message.length && nat.back.offeredBytes < 2L * message.length,
                nat.back.offeredBytes + " bytes");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT_KEY", "NO_KEY"})
    void aNewAddressGetsThreeTimesItsBytesUntilItHasProvedItself(LinkKind kind) throws IOException {
        final RequestLink port = answering(kind, new Distant(), later);
        final RequestLink client = keep(kind.asking(HOST, dir, new Distant()));
        try (ShapedRelay nat = new ShapedRelay(port.address(), CLEAN)) {
            final CompletableFuture<byte[]> answer = client.ask(nat.address, new byte[1], PATIENCE);
            turn(nat, owed::isDone);
            nat.out.deliver(Long.MAX_VALUE);
            nat.rebind();
            nat.back.shape = CUT;
            nat.out.offeredBytes = 0;
            nat.back.offeredBytes = 0;
            owed.join().send(message);
            turn(nat, () -> nat.back.offeredBytes > (kind == LinkKind.NO_KEY ? 250 : 0));
            assertTrue(nat.back.offeredBytes <= 3 * nat.out.offeredBytes,
                nat.back.offeredBytes + " bytes for " + nat.out.offeredBytes);

            nat.back.shape = CLEAN;
            turn(nat, answer::isDone);
            assertArrayEquals(message, answer.join());
        }
    }

    @Test
    void anIdleConnectionStaysWhileItsAnswerIsOwed() {
        final RequestLink slow = answering(LinkKind.NO_KEY, new PatientLinks(), later);
        final RequestLink quick = answering(LinkKind.NO_KEY, new PatientLinks(), ECHO);
        final Path own = dir.resolve("own");
        final RequestLink client = keep(LinkKind.NO_KEY.asking(HOST, own, new PatientLinks() {
            @Override
            public long restNs() {
                return TimeUnit.MILLISECONDS.toNanos(10);
            }
        }));
        final CompletableFuture<byte[]> answer = client.ask(slow.address(), new byte[1], PATIENCE);
        final RequestHandler.Reply reply = owed.join();
        client.ask(quick.address(), new byte[1], PATIENCE).join();
        Poll.await("a connection is closed", () -> Stream.of(own.toFile().listFiles())
            .flatMap(link -> Stream.ofNullable(link.toPath().resolve("driver/publications").toFile().list()))
            .allMatch(logs -> logs.length < 2));
        reply.send(message);
        assertArrayEquals(message, answer.join());
    }

    @Test
    void aLateRequestToConnectDeliversNoQuestionAgain() throws IOException {
        final List<Integer> heard = new CopyOnWriteArrayList<>();
        final RequestLink port = answering(LinkKind.NO_KEY, new Distant() {
            @Override
            public void apply(MediaDriver.Context driver, Aeron.Context client) {
                super.apply(driver, client);
                driver.imageLivenessTimeoutNs(Timeouts.IMAGE_NS);
            }
        }, (request, reply) -> {
            heard.add(request.length);
            reply.send(request);
        });
        final RequestLink client = keep(LinkKind.NO_KEY.asking(HOST, dir, new Distant()));
        try (ShapedRelay nat = new ShapedRelay(port.address(), CLEAN)) {
            final CompletableFuture<byte[]> answer = client.ask(nat.address, new byte[1], PATIENCE);
            turn(nat, () -> answer.isDone() && port.peerCount() == 1);
            nat.out.shape = CUT;
            turn(nat, () -> port.peerCount() == 0);
            nat.repeatFirst();
            nat.out.shape = CLEAN;
            turn(nat, client.ask(nat.address, new byte[2], PATIENCE)::isDone);
            assertEquals(List.of(1, 2), heard);
        }
    }

    private static void turn(ShapedRelay nat, BooleanSupplier until) {
        TURNS.until(() -> {
            nat.turn(System.nanoTime());
            return until.getAsBoolean();
        }, PATIENCE, "the links make no progress");
    }

    private RequestLink answering(LinkKind kind, PatientLinks tuning, RequestHandler handler) {
        return keep(kind.answering(HOST, RequestLink.ANY_PORT, dir, tuning, handler));
    }

    private RequestLink keep(RequestLink link) {
        links.add(link);
        return link;
    }
}
