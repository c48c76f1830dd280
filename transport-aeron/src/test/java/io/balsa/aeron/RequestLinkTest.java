package io.balsa.aeron;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.TransportException;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
final class RequestLinkTest {
    private static final String HOST = "127.0.0.1";
    private static final String UNKNOWN = "unknown.test";
    private static final RequestHandler ECHO = (request, reply) -> reply.send(request);

    @TempDir
    private Path dir;

    @Test
    void questionsAreAnswered() throws Exception {
        try (RequestLink server = open(0, (request, reply) -> reply.send(bytes("re: " + text(request))));
             RequestLink client = open(0, RequestHandler.NONE)) {
            for (int i = 0; i < 100; i++) {
                assertEquals("re: " + i, text(ask(client, server.address(), bytes("" + i))));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void questionsOverIpv6AreAnswered(boolean sealed) throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null, "no IPv6 here");
        final Optional<ClusterKey> key = sealed ? Optional.of(ClusterKey.generate()) : Optional.empty();
        try (RequestLink server = open("::1", RequestLink.ANY_PORT, key, ECHO);
             RequestLink client = open("::1", RequestLink.ANY_PORT, key, RequestHandler.NONE)) {
            assertEquals("q", text(ask(client, server.address(), bytes("q"))));
        }
    }

    @Test
    void emptyAndLongMessagesArriveWhole() throws Exception {
        final byte[] longest = new byte[RequestLink.MAX_MESSAGE];
        new SplittableRandom(1).nextBytes(longest);
        try (RequestLink server = open(0, ECHO); RequestLink client = open(0, RequestHandler.NONE)) {
            assertArrayEquals(new byte[0], ask(client, server.address(), new byte[0]));
            assertArrayEquals(longest, ask(client, server.address(), longest));
            final byte[] tooLong = new byte[RequestLink.MAX_MESSAGE + 1];
            assertThrows(IllegalArgumentException.class, () -> client.ask(server.address(), tooLong, PATIENCE));
        }
    }

    @Test
    void manyAskOneAtOnceAndEachGetsItsOwnAnswer() throws Exception {
        try (RequestLink server = open(0, ECHO); RequestLink one = open(0, RequestHandler.NONE);
             RequestLink other = open(0, RequestHandler.NONE)) {
            final List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                answers.add((i % 2 == 0 ? one : other).ask(server.address(), bytes("q" + i), PATIENCE));
            }
            for (int i = 0; i < 200; i++) {
                assertEquals("q" + i, text(answers.get(i).get()));
            }
        }
    }

    @Test
    void anAnswerMayComeLaterAndFromAnyThread() throws Exception {
        final CountDownLatch told = new CountDownLatch(1);
        try (RequestLink server = open(0, (request, reply) -> Thread.ofPlatform().start(() -> {
            await(told);
            reply.send(bytes("late"));
        }));
             RequestLink client = open(0, RequestHandler.NONE)) {
            final Future<byte[]> answer = client.ask(server.address(), bytes("?"), PATIENCE);
            assertFalse(answer.isDone());
            told.countDown();
            assertEquals("late", text(answer.get()));
        }
    }

    @Test
    void whoAsksNobodyIsToldInTime() {
        try (RequestLink client = open(0, RequestHandler.NONE)) {
            final Endpoint nobody = Loopback.members(1).get(0);
            final ExecutionException failure = assertThrows(ExecutionException.class,
                () -> client.ask(nobody, bytes("?"), Duration.ofMillis(50)).get());
            assertInstanceOf(TimeoutException.class, failure.getCause());
            assertTrue(failure.getMessage().contains(nobody.toString()), failure.getMessage());
        }
    }

    @Test
    void anEndlessTimeoutDelaysNoOther() throws Exception {
        try (RequestLink client = open(0, RequestHandler.NONE)) {
            final Endpoint nobody = Loopback.members(1).get(0);
            final Future<byte[]> brief = client.ask(nobody, bytes("?"), Duration.ofMillis(50));
            final Future<byte[]> endless = client.ask(nobody, bytes("?"), ChronoUnit.FOREVER.getDuration());
            assertInstanceOf(TimeoutException.class, assertThrows(ExecutionException.class, brief::get).getCause());
            assertFalse(endless.isDone());
        }
    }

    @Test
    void aServiceThatComesBackAtItsAddressIsFoundAgain() throws Exception {
        try (RequestLink client = RequestLink.open(HOST, 0, dir, RequestHandler.NONE)) {
            final RequestLink first = open(FreePorts.neighbours(1), (request, reply) -> reply.send(bytes("first")));
            final Endpoint address = first.address();
            assertEquals("first", text(askUntilAnswered(client, address)));
            first.close();
            try (RequestLink second = open(address.port(), (request, reply) -> reply.send(bytes("second")))) {
                assertEquals(address, second.address());
                assertEquals("second", text(askUntilAnswered(client, address)));
            }
        }
    }

    @Test
    void askersThatAreGoneDoNotHoldUpOthers() throws Exception {
        try (RequestLink server = open(0, ECHO)) {
            for (int i = 0; i < 3; i++) {
                final RequestLink gone = open(0, RequestHandler.NONE);
                final Future<byte[]> unheard = gone.ask(server.address(), new byte[1 << 20], PATIENCE);
                gone.close();
                assertTrue(unheard.isDone(), "nobody waits on a link that is closed");
            }
            try (RequestLink client = open(0, RequestHandler.NONE)) {
                assertEquals("here", text(ask(client, server.address(), bytes("here"))));
            }
        }
    }

    @Test
    void whatWaitsWhenALinkIsClosedIsTold() {
        final RequestLink client = open(0, RequestHandler.NONE);
        final CompletableFuture<byte[]> answer = client.ask(Loopback.members(1).get(0), bytes("?"), PATIENCE);
        client.close();
        assertInstanceOf(TransportException.class, assertThrows(ExecutionException.class, answer::get).getCause());
        final CompletableFuture<byte[]> after = client.ask(client.address(), bytes("?"), PATIENCE);
        assertInstanceOf(TransportException.class, assertThrows(ExecutionException.class, after::get).getCause());
    }

    @Test
    void aPortInUseIsSaid() {
        try (RequestLink server = open(0, ECHO)) {
            final int port = server.address().port();
            final TransportException failure = assertThrows(TransportException.class, () -> open(port, ECHO));
            assertTrue(failure.getMessage().contains("in use"), failure.getMessage());
        }
    }

    @Test
    void nothingIsLeftBehindAndLeftoversOfTheDeadAreRemoved() throws Exception {
        final Path ofTheDead = Files.createDirectories(dir.resolve("balsa-link-999999999-7000"));
        final Path ofOthers = Files.createDirectories(dir.resolve("balsa-other"));
        open(0, RequestHandler.NONE).close();
        assertFalse(Files.exists(ofTheDead));
        try (Stream<Path> left = Files.list(dir)) {
            assertEquals(List.of(ofOthers), left.toList());
        }
    }

    @Test
    void aLeftoverOfOneThatWasKilledWhileItStartedHoldsNobodyUp() throws Exception {
        final Path halfMade = Files.createDirectories(dir.resolve("balsa-link-999999999-7001"));
        Files.write(halfMade.resolve("cnc.dat"), new byte[1 << 20]); // long enough, and no version in it as yet
        try (RequestLink server = open(0, ECHO); RequestLink client = open(0, RequestHandler.NONE)) {
            assertFalse(Files.exists(halfMade));
            assertEquals("?", text(ask(client, server.address(), bytes("?"))));
        }
    }

    @Test
    void aStoppedProcessKeepsItsFolderAndOneThatWasKilledDoesNot() throws Exception {
        try (OtherProcess other = new OtherProcess(dir)) {
            other.signal("STOP");
            open(0, RequestHandler.NONE).close();
            assertEquals(2, other.files(), "its folder and its lock");
            other.signal("CONT");
            try (RequestLink client = open(0, RequestHandler.NONE)) {
                assertEquals("?", text(ask(client, other.address(), bytes("?"))));
            }
            other.signal("KILL");
            other.awaitEnd();
            open(0, RequestHandler.NONE).close();
            assertEquals(0, other.files());
        }
    }

    @Test
    void aNameThatNobodyKnowsCostsWhoAsksForItAndNobodyElse() throws Exception {
        try (RequestLink server = open(0, ECHO); RequestLink client = open(0, RequestHandler.NONE)) {
            final Future<byte[]> lost =
                client.ask(new Endpoint(UNKNOWN, 7000), bytes("?"), Duration.ofMillis(300));
            assertEquals("?", text(ask(client, server.address(), bytes("?"))));
            assertInstanceOf(TimeoutException.class, assertThrows(ExecutionException.class, lost::get).getCause());
            assertEquals("!", text(ask(client, server.address(), bytes("!"))));
            assertEquals(Optional.empty(), client.failure());
        }
    }

    @Test
    void aServiceThatMovesIsFoundWhereItsNameLeads() throws Exception {
        final AtomicReference<InetAddress> means = new AtomicReference<>(InetAddress.getByName(HOST));
        try (RequestLink client = RequestLink.open(HOST, 0, dir, Optional.empty(),
            host -> host.equals("service.test") ? means.get() : InetAddress.getByName(host), RequestHandler.NONE)) {
            final RequestLink first = open(FreePorts.neighbours(1), (request, reply) -> reply.send(bytes("first")));
            final Endpoint address = new Endpoint("service.test", first.address().port());
            assertEquals("first", text(askUntilAnswered(client, address)));
            first.close();
            means.set(InetAddress.getByName("127.0.0.3"));
            try (RequestLink second =
                RequestLink.open("127.0.0.3", address.port(), dir, (request, reply) -> reply.send(bytes("second")))) {
                assertEquals(address.port(), second.address().port());
                assertEquals("second", text(askUntilAnswered(client, address)));
            }
        }
    }

    /** In a container each process has the same id. */
    @Test
    void aLeftoverOfADeadProcessWithThisProcessIdIsRemoved() throws Exception {
        final Path ofTheDead =
            Files.createDirectories(dir.resolve("balsa-link-" + ProcessHandle.current().pid() + "-17abc"));
        Files.createFile(dir.resolve(ofTheDead.getFileName() + ".lock"));
        try (RequestLink own = open(0, ECHO); RequestLink client = open(0, RequestHandler.NONE)) {
            assertFalse(Files.exists(ofTheDead));
            assertEquals("?", text(ask(client, own.address(), bytes("?"))), "its own folders stay");
        }
        try (Stream<Path> left = Files.list(dir)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void aLinkWhoseHandlerThrowsStopsAndSaysWhy() throws Exception {
        try (RequestLink server = open(0, (request, reply) -> {
            throw new IllegalStateException("no idea");
        });
             RequestLink client = open(0, RequestHandler.NONE)) {
            final Future<byte[]> unanswered = client.ask(server.address(), bytes("?"), Poll.NEVER);
            Poll.await("the server stops", () -> server.failure().isPresent());
            assertFalse(unanswered.isDone());
            assertTrue(server.failure().orElseThrow().contains("no idea"), server.failure()::get);
        }
    }

    private RequestLink open(int port, RequestHandler handler) {
        return open(HOST, port, Optional.empty(), handler);
    }

    private RequestLink open(String host, int port, Optional<ClusterKey> key, RequestHandler handler) {
        return RequestLink.open(host, port, dir, key, name -> {
            if (name.equals(UNKNOWN)) {
                throw new UnknownHostException(name);
            }
            return InetAddress.getByName(name);
        }, new PatientLinks(), handler);
    }

    private static byte[] ask(RequestLink client, Endpoint whom, byte[] question) throws Exception {
        return client.ask(whom, question, PATIENCE).get();
    }

    /** As real askers do: what was sent to the one that is gone may be lost. */
    private static byte[] askUntilAnswered(RequestLink client, Endpoint whom) {
        final CompletableFuture<byte[]> first = new CompletableFuture<>();
        new Poll(Duration.ofMillis(200), () -> client.failure().orElse("")).until(() -> {
            final CompletableFuture<?> unused = client.ask(whom, bytes("?"), Poll.NEVER)
                .handle((answer, e) -> e == null ? first.complete(answer) : first.completeExceptionally(e));
            return first.isDone();
        }, PATIENCE, "no answer");
        return first.join();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
