package io.balsa.aeron;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.aeron.internal.KeyFile;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.driver.ConnectionCap;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.driver.Origin;
import io.balsa.aeron.internal.link.KeyWatch;
import io.balsa.aeron.internal.link.LinkFrame;
import io.balsa.aeron.internal.link.LinkLimits;
import io.balsa.aeron.internal.link.LinkRole;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.ClientHandler;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Launch;
import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Client ports and their clients, on loopback sockets. */
@OwnThread
@Tag("system")
final class ClientLinkTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration ATTEMPT = Duration.ofMillis(200);
    private static final Poll ATTEMPTS = new Poll(ATTEMPT, () -> "");
    private static final ClientKey ADA = ClientKey.parse("A".repeat(43) + "=");
    private static final ClientKey BOB = ClientKey.parse("Q".repeat(43) + "=");
    private static final String BOTH = line("ada", ADA, "query") + line("bob", BOB, "submit orders-");
    private static final ClientHandler ECHO = (grant, request, reply) -> reply.send(request);

    @TempDir
    private Path dir;
    private final List<RequestLink> links = new ArrayList<>();
    /** The key's name and the text of each request that {@link #tellGrant} saw. */
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    /** How far the clocks of the patient links are ahead. */
    private final AtomicLong skippedNs = new AtomicLong();

    /** Makes a link that loses nothing in a stall: its connections end only by {@link #endSilentConnections}. */
    private class Patient extends PatientLinks {
        @Override
        public void apply(MediaDriver.Context driver, Aeron.Context client) {
            super.apply(driver, client);
            driver.nanoClock(() -> System.nanoTime() + skippedNs.get());
        }
    }

    private final class PatientBetweenHosts extends Patient {
        @Override
        public boolean isOnThisHost(InetAddress address) {
            return false;
        }
    }

    @AfterEach
    void closeLinks() {
        links.forEach(RequestLink::close);
        links.forEach(link -> assertEquals(Optional.empty(), link.failure()));
    }

    @Test
    void theHandlerLearnsTheKeyOfEachRequest() {
        final RequestLink port = port(ClientKeys.parse(BOTH), this::tellGrant);
        final RequestLink ada = client(ADA);
        final RequestLink bob = client(BOB);
        assertEquals("ada [query] ", ask(ada, port, "1"));
        assertEquals("bob [submit] orders-", ask(bob, port, "2"));
        assertEquals("ada [query] ", ask(client(ADA), port, "3"));
        assertEquals(List.of("ada 1", "bob 2", "ada 3"), List.copyOf(heard));
    }

    @Test
    void theLastOfSixtyFourKeysCarriesTheLongestMessage() {
        final StringBuilder keys = new StringBuilder();
        for (int i = 1; i < ClientKeys.MAX_KEYS; i++) {
            keys.append(line("k" + i, ClientKeysTest.key(i), "query"));
        }
        final RequestLink port = port(ClientKeys.parse(keys + line("bob", BOB, "query")), ECHO);
        final byte[] longest = new byte[RequestLink.MAX_MESSAGE];
        new SplittableRandom(1).nextBytes(longest);
        assertArrayEquals(longest, client(BOB).ask(port.address(), longest, PATIENCE).join());
    }

    @Test
    void shortDatagramsAndGrowingTermsWorkUnderKeys() {
        final RequestLink port = open(LinkRole.port(watch(ClientKeys.parse(BOTH)), LinkLimits.OF_CLIENTS, ECHO),
            new PatientBetweenHosts());
        final RequestLink client = open(LinkRole.client(Optional.of(BOB.secret())), new PatientBetweenHosts());
        final byte[] message = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(message);
        for (int round = 0; round < 2; round++) {
            assertArrayEquals(message, client.ask(port.address(), message, PATIENCE).join());
        }
        assertEquals(0, port.sealStatus().damaged() + client.sealStatus().damaged());
    }

    @Test
    void anUnknownKeyAndNoKeyReachNoHandler() throws InterruptedException {
        final RequestLink port = port(ClientKeys.parse(line("ada", ADA, "query")), this::tellGrant);
        final CompletableFuture<byte[]> unknown = send(client(BOB), port, "unknown");
        final CompletableFuture<byte[]> keyless =
            send(keep(RequestLink.openAsClient(HOST, dir, Optional.empty())), port, "keyless");
        Poll.await("both are dropped", () -> port.sealStatus().wrongKey() > 0 && port.sealStatus().unsealed() > 0);
        ask(client(ADA), port, "known");
        assertEquals(List.of("ada known"), List.copyOf(heard));
        assertFalse(unknown.isDone() || keyless.isDone());
    }

    @Test
    void aKeyCannotUseTheStreamOfAnother() throws InterruptedException {
        final RequestLink port = port(ClientKeys.parse(BOTH), this::tellGrant);
        final LinkRole honest = LinkRole.client(Optional.of(ADA.secret()));
        honest.gates().admit(BOB.secret().stream(), ADA.secret().sealSecret());
        final RequestLink misled =
            open(new LinkRole(honest.gates(), BOB.secret().stream(), Optional.empty(), LinkLimits.NONE,
                honest.handler()));
        final CompletableFuture<byte[]> answer = send(misled, port, "as bob");
        Poll.await("the datagram is dropped", () -> port.sealStatus().damaged() > 0);
        ask(client(BOB), port, "himself");
        assertEquals(List.of("bob himself"), List.copyOf(heard));
        assertFalse(answer.isDone());
    }

    @Test
    void clientKeyAndClusterKeyRefuseEachOtherEvenWithTheSameBytes() throws InterruptedException {
        final Optional<ClusterKey> same = Optional.of(ClusterKey.parse(ADA.text()));
        final RequestLink inCluster = keep(RequestLink.open(HOST, RequestLink.ANY_PORT, dir, same,
            (request, reply) -> heard.add("in the cluster")));
        final RequestLink port = keep(RequestLink.openForClients(HOST, RequestLink.ANY_PORT, dir,
            Optional.of(ClientKeys.parse(BOTH)), this::tellGrant));
        final CompletableFuture<byte[]> ofClient = send(client(ADA), inCluster, "?");
        final CompletableFuture<byte[]> ofMember = send(inCluster, port, "?");
        Poll.await("both refuse", () -> inCluster.sealStatus().wrongKey() > 0 && port.sealStatus().wrongKey() > 0);
        assertEquals(List.of(), List.copyOf(heard));
        assertFalse(ofClient.isDone() || ofMember.isDone());
    }

    @Test
    void aChangedFileEndsTheSessionsOfARemovedKeyAndNoOthers() throws Exception {
        final RequestLink port = port(ClientKeys.read(keysFile(BOTH)), this::tellGrant);
        final RequestLink ada = client(ADA);
        final RequestLink bob = client(BOB);
        ask(ada, port, "before");
        ask(bob, port, "before");

        keysFile(line("bob", BOB, "admin"));
        Poll.await("the new keys hold", () -> ask(bob, port, "meanwhile").equals("bob [admin] "));
        heard.clear();
        final long wrongKeys = port.sealStatus().wrongKey();
        final CompletableFuture<byte[]> removed = send(ada, port, "removed");
        Poll.await("the removed key is refused", () -> port.sealStatus().wrongKey() > wrongKeys);
        ask(bob, port, "after");
        assertEquals(List.of("bob after"), List.copyOf(heard));
        assertFalse(removed.isDone());

        keysFile(line("back", ADA, "feed"));
        assertEquals("back [feed] ", askUntilAnswered(ada, port));
    }

    @Test
    void anAnswerForARemovedKeyIsDropped() throws Exception {
        final CompletableFuture<RequestHandler.Reply> late = new CompletableFuture<>();
        final RequestLink port = port(ClientKeys.read(keysFile(BOTH)), (grant, request, to) -> {
            if (!late.complete(to)) {
                tellGrant(grant, request, to);
            }
        });
        final RequestLink ada = client(ADA);
        final RequestLink bob = client(BOB);
        final CompletableFuture<byte[]> answer = send(ada, port, "?");
        final RequestHandler.Reply reply = late.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        keysFile(line("bob", BOB, "admin"));
        Poll.await("the new keys hold", () -> ask(bob, port, "meanwhile").equals("bob [admin] "));
        reply.send(new byte[1]);

        keysFile(BOTH);
        assertEquals("ada [query] ", askUntilAnswered(ada, port));
        assertFalse(answer.isDone());
    }

    @Test
    void aPortWithoutKeysServesThisHostOnly() throws InterruptedException {
        final RequestLink port =
            keep(RequestLink.openForClients(HOST, RequestLink.ANY_PORT, dir, Optional.empty(), this::tellGrant));
        askUntilAnswered(keep(RequestLink.openAsClient(HOST, dir, Optional.empty())), port);
        assertEquals(Set.of("loopback ?"), Set.copyOf(heard));
        assertEquals("the client port at 0.0.0.0 has no keys, so every host that reaches it could do all; give it "
            + "client keys, or bind 127.0.0.1",
            assertThrows(IllegalArgumentException.class,
                () -> RequestLink.openForClients("0.0.0.0", 9100, dir, Optional.empty(), ECHO)).getMessage());
        assertThrows(IllegalStateException.class, () -> send(port, port, "?"));
    }

    @Test
    void aClientTakesAboutThreeMebibytesAndCarriesTheLongestMessage() throws Exception {
        final RequestLink port = port(ClientKeys.parse(BOTH), ECHO);
        final Path own = dir.resolve("own");
        links.add(RequestLink.openAsClient(HOST, own, Optional.of(ADA), new Patient()));
        assertEquals(RequestLink.MAX_MESSAGE,
            links.getLast().ask(port.address(), new byte[RequestLink.MAX_MESSAGE], PATIENCE).join().length);
        final String kibibytes = Launch.of("du", "-sk", own).errorsApart().run().output().split("\\s", 2)[0];
        assertTrue(Integer.parseInt(kibibytes) < 3_500, kibibytes);
    }

    @Test
    void aQuestionThatIsCancelledInTheQueueIsNotSent() throws InterruptedException {
        final CompletableFuture<Void> goesOn = new CompletableFuture<>();
        final RequestLink port = port(ClientKeys.parse(BOTH), (grant, request, reply) -> {
            heard.add(request.length + " bytes");
            goesOn.join(); // the port reads nothing meanwhile
            if (request.length < RequestLink.MAX_MESSAGE) {
                reply.send(new byte[0]);
            }
        });
        final RequestLink client = client(ADA);
        final CompletableFuture<byte[]> longest;
        final CompletableFuture<byte[]> last;
        try {
            final CompletableFuture<byte[]> first = send(client, port, "?");
            assertEquals("1 bytes", heard.take());
            Poll.await("the first has left", () -> !client.isInTransit(first));
            assertFalse(first.isDone());

            longest = client.ask(port.address(), new byte[RequestLink.MAX_MESSAGE], PATIENCE);
            assertTrue(client.isInTransit(longest));
            final CompletableFuture<byte[]> unwanted = client.ask(port.address(), new byte[100_000], PATIENCE);
            unwanted.cancel(false);
            assertFalse(client.isInTransit(unwanted));
            send(client, port, "ok").cancel(false);
            last = send(client, port, "end");
        } finally {
            goesOn.complete(null);
        }
        last.join();
        Poll.await("the longest has left", () -> !client.isInTransit(longest));
        assertFalse(longest.isDone());
        assertEquals(List.of(RequestLink.MAX_MESSAGE + " bytes", "3 bytes"), List.copyOf(heard));
    }

    @Test
    void aQuestionThatNobodyTakesLeavesTheQueueAndMayBeRepeated() throws IOException, InterruptedException {
        final RequestLink client = keep(RequestLink.openAsClient(HOST, dir, Optional.empty(), new Patient() {
            @Override
            public long giveUpNs() {
                return ATTEMPT.toNanos();
            }
        }));
        try (DatagramChannel deaf = DatagramChannel.open().bind(new InetSocketAddress(HOST, 0))) {
            final CompletableFuture<byte[]> answer =
                client.ask(new Endpoint(HOST, deaf.socket().getLocalPort()), new byte[100_000], PATIENCE);
            Poll.await("the question is given up", () -> !client.isInTransit(answer));
            assertFalse(answer.isDone());
        }
    }

    @Test
    void aClientBeyondTheBytesIsServedOnceAnotherHasLeft() throws Exception {
        assertThrows(IllegalArgumentException.class, () -> LinkLimits.OF_CLIENTS.withBufferBytes(1000));
        assertServesOneAtATime(LinkLimits.OF_CLIENTS.withBufferBytes(3 * ConnectionCap.SHORTEST_LOG));
    }

    @Test
    void aClientBeyondTheCapIsServedOnceAnotherHasLeft() throws Exception {
        assertServesOneAtATime(new LinkLimits(1, 1 << 16, 1 << 16, 1 << 16));
    }

    private void assertServesOneAtATime(LinkLimits limits) throws Exception {
        final RequestLink port = limitedPort(limits, this::tellGrant);
        final RequestLink first = client(ADA);
        final RequestLink second = client(BOB);
        ask(first, port, "first");
        final CompletableFuture<byte[]> beyond = second.ask(port.address(), new byte[0], Duration.ofSeconds(1));
        Poll.await("the second times out", () -> ask(first, port, "again") != null && beyond.isDone());
        assertTrue(beyond.isCompletedExceptionally());
        first.close();
        assertEquals("bob [submit] orders-", askUntilAnswered(second, port));
    }

    @Test
    void aClientThatHasLeftCostsThePortNoBuffers() throws Exception {
        final RequestLink port = port(ClientKeys.parse(BOTH), ECHO);
        final RequestLink client = client(ADA);
        ask(client, port, "?");
        assertTrue(logs() > 0);
        client.close();
        ATTEMPTS.until(() -> {
            endSilentConnections();
            return logs() == 0;
        }, PATIENCE, "the logs are not freed");
    }

    @Test
    void answersBeyondTheBoundOfAClientAreDropped() {
        final List<RequestHandler.Reply> replies = new ArrayList<>();
        final RequestLink port = limitedPort(new LinkLimits(8, 1_000, 100_000, 1 << 20), (grant, request, reply) -> {
            replies.add(reply);
            if (replies.size() == 3) { // all are queued before the first leaves
                replies.get(0).send(new byte[60_000]);
                replies.get(1).send(new byte[60_000]);
                replies.get(2).send(new byte[1]);
            }
        });
        final RequestLink client = client(ADA);
        final List<CompletableFuture<byte[]>> answers = Stream.of("1", "2", "3").map(text -> send(client, port, text))
            .toList();
        assertEquals(1, answers.get(2).join().length);
        assertEquals(60_000, answers.get(0).join().length);
        assertFalse(answers.get(1).isDone());
    }

    @Test
    void answersWithTheReserveExceedTheBoundOfTheirClientAndLeaveOthersTheirRoom() {
        final List<RequestHandler.Reply> replies = new ArrayList<>();
        final RequestLink port = limitedPort(new LinkLimits(8, 1_000, 50_000, 100_000), (grant, request, reply) -> {
            replies.add(reply);
            if (replies.size() == 2) { // both are queued before the first leaves
                replies.get(0).withReserve().send(new byte[200_000]);
                replies.get(1).send(new byte[40_000]);
            }
        });
        final List<CompletableFuture<byte[]>> answers =
            Stream.of(ADA, BOB).map(key -> send(client(key), port, "?")).toList();
        assertEquals(240_000, answers.stream().mapToInt(answer -> answer.join().length).sum());
    }

    @Test
    void aLongRequestIsDroppedWhileMemoryIsShortAndShortOnesGoOn() {
        final RequestLink port = limitedPort(new LinkLimits(8, 20_000, 1 << 20, 50_000), ECHO);
        final RequestLink client = client(ADA);
        final CompletableFuture<byte[]> tooLong = client.ask(port.address(), new byte[100_000], PATIENCE);
        assertEquals(40_000, client.ask(port.address(), new byte[40_000], PATIENCE).join().length);
        assertFalse(tooLong.isDone());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 31, 1 << 20, 1 << 30, Integer.MAX_VALUE, -64})
    void aFrameOfImpossibleLengthLeavesOtherClientsServed(int length) throws Exception {
        final RequestLink port = open(LinkRole.port(Optional.empty(), new LinkLimits(8, 1 << 20, 1 << 20, 1 << 20),
            this::tellGrant));
        final int stream = LinkRole.client(Optional.empty()).stream();
        final DataHeaderFlyweight data = new DataHeaderFlyweight(ByteBuffer.allocate(64));
        data.sessionId(1).streamId(stream).headerType(HeaderFlyweight.HDR_TYPE_DATA)
            .flags(DataHeaderFlyweight.BEGIN_FLAG).frameLength(length);
        sendFrames(port, stream, 1, data.byteArray());
        final RequestLink client = keep(RequestLink.openAsClient(HOST, dir, Optional.empty(), new Patient()));
        final byte[] manyWindows = new byte[1 << 18];
        final CompletableFuture<byte[]> answer = client.ask(port.address(), manyWindows, PATIENCE);
        Poll.await("the port answers or stops", () -> answer.isDone() || port.failure().isPresent());
        assertEquals(Optional.empty(), port.failure());
        assertFalse(answer.isCompletedExceptionally());
        assertEquals(1, heard.size());
    }

    @Test
    void anAbandonedRequestDoesNotCountAgainstTheNext() throws IOException {
        final RequestLink port = open(LinkRole.port(Optional.empty(), new LinkLimits(8, 40, 40, 40),
            (grant, request, reply) -> heard.add(request.length + " bytes")));
        final int stream = LinkRole.client(Optional.empty()).stream();
        final int[][] idLengthAndStart = {{1, 48, 0}, {2, 32, 0}, {2, 32, 16}, {3, 16, 0}};
        final ByteBuffer frames = ByteBuffer.allocate(64 * idLengthAndStart.length);
        for (final int[] part : idLengthAndStart) {
            final DataHeaderFlyweight header = new DataHeaderFlyweight(ByteBuffer.allocate(32));
            header.sessionId(1).streamId(stream).termOffset(frames.position()).headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS).frameLength(64);
            frames.put(header.byteArray());
            frames.put(LinkFrame.part(part[0], 0, 1, new byte[part[1]], part[2], 16).byteArray());
        }
        sendFrames(port, stream, 1, frames.array());
        Poll.await("the last request arrives", () -> heard.contains("16 bytes"));
        assertEquals(List.of("32 bytes", "16 bytes"), List.copyOf(heard));
    }

    @Test
    void aQuestionWithoutAReturnPathIsIgnored() throws IOException {
        final RequestLink port = open(LinkRole.port(Optional.empty(), LinkLimits.OF_CLIENTS, this::tellGrant));
        final int stream = LinkRole.client(Optional.empty()).stream();
        final DataHeaderFlyweight header = new DataHeaderFlyweight(ByteBuffer.allocate(32));
        header.sessionId(1).streamId(stream).headerType(HeaderFlyweight.HDR_TYPE_DATA)
            .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS).frameLength(64);
        sendFrames(port, stream, Origin.NO_PATH, ByteBuffer.allocate(64).put(header.byteArray())
            .put(LinkFrame.part(1, 0, port.address().port(), new byte[16], 0, 16).byteArray()).array());
        askUntilAnswered(keep(RequestLink.openAsClient(HOST, dir, Optional.empty(), new Patient())), port);
        assertTrue(heard.stream().noneMatch(question -> question.endsWith("\0")), heard::toString);
    }

    /** Connects as session 1 of a stream, and sends one datagram. */
    private static void sendFrames(RequestLink port, int stream, long pathId, byte[] frames) throws IOException {
        final SetupFlyweight setup = new SetupFlyweight(ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH + Long.BYTES));
        setup.putLong(SetupFlyweight.HEADER_LENGTH, pathId, ByteOrder.LITTLE_ENDIAN);
        setup.sessionId(1).streamId(stream).termLength(BufferPlan.CONTROL_TERM).mtuLength(1024)
            .headerType(HeaderFlyweight.HDR_TYPE_SETUP).frameLength(SetupFlyweight.HEADER_LENGTH);
        try (DatagramChannel socket = DatagramChannel.open().bind(new InetSocketAddress(HOST, 0))) {
            final InetSocketAddress to = new InetSocketAddress(HOST, port.address().port());
            socket.configureBlocking(false);
            Poll.await("a status message shows the image", () -> {
                socket.send(ByteBuffer.wrap(setup.byteArray()), to);
                return socket.receive(ByteBuffer.allocate(1024)) != null;
            });
            socket.send(ByteBuffer.wrap(frames), to);
        }
    }

    private void tellGrant(ClientGrant grant, byte[] request, RequestHandler.Reply reply) {
        heard.add(grant.name() + " " + new String(request, UTF_8));
        reply.send((grant.name() + " " + grant.rights() + " " + grant.groupPrefix()).getBytes(UTF_8));
    }

    private RequestLink port(ClientKeys keys, ClientHandler handler) {
        return open(LinkRole.port(watch(keys), LinkLimits.OF_CLIENTS, handler));
    }

    private static Optional<KeyWatch> watch(ClientKeys keys) {
        return Optional.of(keys.watch(TransportThreads.UNNAMED::warn));
    }

    private RequestLink limitedPort(LinkLimits limits, ClientHandler handler) {
        return open(LinkRole.port(watch(ClientKeys.parse(BOTH)), limits, handler));
    }

    private RequestLink open(LinkRole role) {
        return open(role, new Patient());
    }

    private RequestLink open(LinkRole role, EmbeddedAeron.Tuning tuning) {
        return keep(RequestLink.open(HOST, RequestLink.ANY_PORT, dir, role, InetAddress::getByName, tuning));
    }

    private RequestLink client(ClientKey key) {
        return keep(RequestLink.openAsClient(HOST, dir, Optional.of(key), new Patient()));
    }

    private RequestLink keep(RequestLink link) {
        links.add(link);
        return link;
    }

    private Path keysFile(String text) throws IOException {
        KeyFile.CLIENTS.create(dir.resolve("next"), text);
        return Files.move(dir.resolve("next"), dir.resolve("keys"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Counts the logs of all open links. */
    private long logs() {
        return Stream.of(dir.toFile().listFiles()).flatMap(link -> Stream.of("driver/publications", "driver/images")
            .flatMap(kind -> Stream.ofNullable(link.toPath().resolve(kind).toFile().list())))
            .mapToLong(files -> files.length).sum();
    }

    private static String line(String name, ClientKey key, String rights) {
        return name + " " + key.text() + " " + rights + "\n";
    }

    private static CompletableFuture<byte[]> send(RequestLink client, RequestLink port, String text) {
        return client.ask(port.address(), text.getBytes(UTF_8), PATIENCE);
    }

    private static String ask(RequestLink client, RequestLink port, String text) {
        return new String(send(client, port, text).join(), UTF_8);
    }

    private void endSilentConnections() {
        skippedNs.addAndGet(2 * Poll.NEVER.toNanos());
    }

    /** A link loses questions while the port refuses it. */
    private String askUntilAnswered(RequestLink client, RequestLink port) {
        final CompletableFuture<byte[]> first = new CompletableFuture<>();
        ATTEMPTS.until(() -> {
            if (!first.isDone()) {
                endSilentConnections();
                final CompletableFuture<?> unused = send(client, port, "?").thenAccept(first::complete);
            }
            return first.isDone();
        }, PATIENCE, "no answer");
        return new String(first.join(), UTF_8);
    }
}
