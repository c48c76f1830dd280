package io.balsa.client;

import static io.balsa.client.Tally.CODECS;
import static io.balsa.client.Tally.COMMANDS;
import static io.balsa.client.Tally.REPLIES;
import static io.balsa.client.Tally.SUM;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.client.Tally.Add;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.MachineCodecs;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Clients and three typed members, over UDP on loopback. Each test adds to a name of its own. */
@Tag("system")
class RemoteTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;
    private static final Map<String, ClientKey> KEYS = Stream.of("query", "submit", "feed", "query,submit,feed")
        .collect(Collectors.toMap(Function.identity(), rights -> ClientKey.generate()));

    @TempDir
    private static Path dir;
    private static List<String> addresses;
    private static LocalGroup<Member> group;
    private static BalsaClient client;
    /** The member that starts next. */
    private static int starting;

    private record Member(TypedNode<Add, Long> node, ClientPort port) implements AutoCloseable {
        /** Stops without a hand-over. */
        @Override
        public void close() {
            port.close();
            node.raft().close();
        }
    }

    @BeforeAll
    static void start() throws IOException {
        writeKeys("");
        final Path keyFile = dir.resolve("trader.key");
        KEYS.get("query,submit,feed").write(keyFile);
        addresses = Stream.generate(() -> "127.0.0.1:" + FreePorts.neighbours(1)).limit(3).toList();
        group = LocalGroup.start(3, dir, member -> serve(member, addresses.get(starting++)));
        group.member(0).node.enableFeed(TIMEOUT).orElseThrow();
        client = BalsaClient.of(addresses).cluster("tally").key(ClientKey.read(keyFile)).open();
    }

    private static Member serve(BalsaNode member, String address) {
        final Path keysFile = dir.resolve("clients");
        final Tally tally = new Tally();
        final TypedNode<Add, Long> node =
            TypedNode.start(member.cluster("tally").raft(raft -> raft.advertise(address)), tally);
        final ClientPort port = ClientPort.on(address).keys(ClientKeys.read(keysFile))
            .serve(node)
            .answer(node, SUM, name -> tally.sums.get(name))
            .start();
        return new Member(node, port);
    }

    private static BalsaClient open(ClientKey key) {
        return BalsaClient.of(addresses).cluster("tally").key(key).open();
    }

    private static void writeKeys(String more) throws IOException {
        final Path next = Files.createTempFile(dir, "clients", ""); // for its owner alone
        Files.writeString(next, more + KEYS.entrySet().stream()
            .map(key -> "\n" + key.getKey().replace(',', '-') + " " + key.getValue().text() + " " + key.getKey())
            .collect(Collectors.joining()));
        Files.move(next, dir.resolve("clients"), StandardCopyOption.ATOMIC_MOVE);
    }

    @AfterAll
    static void stop() {
        try (LocalGroup<Member> members = group; BalsaClient shared = client) {
            for (int id = 0; shared != null && id < 3; id++) {
                assertEquals(Optional.empty(), members.member(id).port.failure());
                assertEquals(Optional.empty(), members.member(id).node.raft().status().failure());
            }
        }
    }

    private static void assertFails(String words, Executable call) {
        final String message = assertThrows(RaftException.class, call).getMessage();
        assertTrue(message.contains(words) && message.lines().count() == 1, message);
    }

    @Test
    void eachMemberOfAWorkingGroupHearsFromALeaderAgainAndAgain() {
        for (int id = 0; id < 3; id++) {
            final long startNs = System.nanoTime();
            final TypedNode<Add, Long> node = group.member(id).node;
            Poll.await("member " + id + " hears from a leader", () -> {
                final long passedNs = System.nanoTime() - startNs;
                return NodeAccess.of(node.raft()).leaderSilenceNs() < passedNs;
            });
        }
    }

    @Test
    void closingAClientWaitsForItsCommands() {
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes;
        try (BalsaClient brief = open(KEYS.get("submit"))) {
            final CommandStream<Add, Long> stream = brief.stream(COMMANDS, REPLIES, TIMEOUT);
            outcomes = Stream.generate(() -> stream.submitAsync(new Add("brief", 1), TIMEOUT)).limit(50).toList();
        }
        assertEquals(50, outcomes.getLast().resultNow().orElseThrow());
    }

    @Test
    void aSessionOutlivesItsClient() {
        final Add add = new Add("again", 5);
        final CommandId id;
        final CompletableFuture<SubmitOutcome<Long>> first;
        try (BalsaClient brief = open(KEYS.get("submit"))) {
            id = new CommandId(brief.openSession(TIMEOUT).orElseThrow(), 7, 1);
            first = brief.submitAsync(id, add, CODECS, TIMEOUT);
        }
        assertEquals(5, first.join().orElseThrow());
        assertEquals(first.join(), client.submit(id, add, CODECS, TIMEOUT));
        assertEquals(first.join(), group.member(1).node.submit(id, add, TIMEOUT));
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE),
            client.submit(id, new Add("again", 6), CODECS, TIMEOUT));
        Thread.currentThread().interrupt();
        final SubmitOutcome<Long> interrupted = client.submit(new CommandId(id.session(), 8), add, CODECS, TIMEOUT);
        assertTrue(Thread.interrupted());
        assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.INTERRUPTED), interrupted);
        // On a slow computer the client sends a second copy, and the refusal of the first leaves the outcome unknown.
        Poll.await("the node's guard refuses a command", () -> client
            .submitAsync(new CommandId(id.session(), 8), "bad", new MachineCodecs<>(Codec.STRING, REPLIES), TIMEOUT)
            .handle((outcome, thrown) -> String.valueOf(thrown).contains("a command cannot be read")).join());
        assertEquals(id.session(), client.closeSession(id.session(), TIMEOUT).orElseThrow());
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.SESSION_EXPIRED),
            client.submit(id, add, CODECS, TIMEOUT));
        assertEquals(5, client.query(SUM, "again", Reading.STALE, TIMEOUT));
    }

    @Test
    void actionsThatBlockHoldUpNoOtherFuture() {
        final Semaphore gate = new Semaphore(0);
        final int count = Runtime.getRuntime().availableProcessors() + 4;
        // The codec runs where a chained action does, and cannot come too late for that.
        final Query<String, Long> blocking = new Query<>(SUM.name(), SUM.questions(), Codec.of(REPLIES::encode, any -> {
            gate.acquireUninterruptibly();
            return 0L;
        }));
        group.member(0).node.submit(new Add("blocked", 3), TIMEOUT).orElseThrow();
        final List<CompletableFuture<Long>> blocked = Stream
            .generate(() -> client.queryAsync(blocking, "blocked", Reading.LEADER, TIMEOUT)).limit(count).toList();
        try {
            Poll.await("all actions have begun", () -> gate.getQueueLength() == count);
            assertEquals(3, client.queryAsync(SUM, "blocked", Reading.LEADER, TIMEOUT).join());
        } finally {
            gate.release(count);
        }
        blocked.forEach(sum -> assertEquals(0, sum.join()));
    }

    @Test
    void closingAClientWaitsForItsQueries() {
        group.member(0).node.submit(new Add("asked", 3), TIMEOUT).orElseThrow();
        final List<CompletableFuture<Long>> sums;
        try (BalsaClient brief = open(KEYS.get("query"))) {
            sums = Stream.generate(() -> brief.queryAsync(SUM, "asked", Reading.LEADER, TIMEOUT)).limit(50).toList();
        }
        sums.forEach(sum -> assertEquals(3, sum.resultNow()));
    }

    @Test
    @SuppressWarnings("try") // the early close is what is tested
    void aClientClosesFromACodecAndFromAnInterruptedThread() {
        try (BalsaClient brief = open(KEYS.get("submit"))) {
            final CommandStream<Add, Long> stream = brief.stream(COMMANDS, Codec.of(REPLIES::encode, bytes -> {
                brief.close();
                return REPLIES.decode(bytes);
            }), TIMEOUT);
            assertEquals(1, stream.submitAsync(new Add("codec", 1), TIMEOUT).join().orElseThrow());
        }
        final BalsaClient other = open(KEYS.get("submit"));
        final CompletableFuture<SubmitOutcome<Long>> outcome =
            other.stream(COMMANDS, REPLIES, TIMEOUT).submitAsync(new Add("interrupted", 1), TIMEOUT);
        Thread.currentThread().interrupt();
        other.close();
        assertTrue(Thread.interrupted());
        assertNotEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.TIMEOUT), outcome.join());
    }

    private static List<Add> feedAfter(BalsaClient client, long index, int count) {
        final List<Add> sink = new ArrayList<>();
        Feed.Position position = Feed.Position.after(index);
        while (sink.size() < count) {
            final Feed<Add> feed = client.feed(position, 1 << 20, TIMEOUT).map(CODECS.commands()::decode);
            final Feed.Batch<Add> batch = (Feed.Batch<Add>) feed;
            batch.entries().forEach(entry -> sink.add(((Feed.Command<Add>) entry).command()));
            position = batch.next();
        }
        return sink;
    }

    @Test
    void aClientSubmitsAndEveryReadingShowsIt() {
        assertNull(client.query(SUM, "ada", Reading.STALE, TIMEOUT));
        try (CommandStream<Add, Long> stream = client.stream(CODECS, TIMEOUT)) {
            final CompletableFuture<SubmitOutcome<Long>> first = stream.submitAsync(new Add("ada", 5), TIMEOUT);
            final CompletableFuture<SubmitOutcome<Long>> second = stream.submitAsync(new Add("ada", 2), TIMEOUT);
            assertEquals(5, first.join().orElseThrow());
            assertEquals(7, second.join().orElseThrow());
        }
        final Long sum = client.query(SUM, "ada", Reading.ANYWHERE, TIMEOUT);
        assertEquals(7, sum);
        for (final Reading reading : List.of(Reading.LEADER, Reading.LEASE, Reading.atMost(TIMEOUT), Reading.STALE)) {
            assertEquals(7, client.queryAsync(SUM, "ada", reading, TIMEOUT).join());
        }
    }

    @Test
    void aStreamKeepsItsOrderWhileItsLeaderStops() {
        final int count = 3000;
        final LookOutcome.Seen<Long> before = client.look(SUM, "bo", Reading.ANYWHERE, TIMEOUT);
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = new ArrayList<>();
        final List<Add> commands = new ArrayList<>();
        final int stopped = group.leaderId();
        try (CommandStream<Add, Long> stream = client.stream(COMMANDS, REPLIES, TIMEOUT)) {
            for (int amount = 1; amount <= count; amount++) {
                commands.add(new Add("bo", amount));
                outcomes.add(stream.submitAsync(commands.getLast(), TIMEOUT));
                if (amount == count / 2) {
                    group.stop(stopped);
                }
            }
            for (int amount = 1; amount <= count; amount++) {
                assertEquals(amount * (amount + 1L) / 2, outcomes.get(amount - 1).join().orElseThrow());
            }
            assertEquals(commands, feedAfter(client, before.index(), count));
        } finally {
            starting = stopped;
            group.restart(stopped);
        }
    }

    @Test
    void aClientOfTheLeaderAloneOutlastsIt() {
        final int stopped = group.leaderId();
        Poll.await("each member knows all ports", () -> IntStream.range(0, 3)
            .allMatch(id -> NodeAccess.of(group.member(id).node.raft()).advertised().equals(addresses)));
        group.member(stopped).node.submit(new Add("alone", 4), TIMEOUT).orElseThrow();
        try (BalsaClient narrow =
            BalsaClient.of(List.of(addresses.get(stopped))).cluster("tally").key(KEYS.get("query")).open()) {
            assertEquals(4, narrow.query(SUM, "alone", Reading.LEADER, TIMEOUT));
            group.stop(stopped);
            try {
                assertEquals(4, narrow.query(SUM, "alone", Reading.LEADER, TIMEOUT));
            } finally {
                starting = stopped;
                group.restart(stopped);
            }
        }
    }

    @Test
    void theLongestCommandGetsThroughAStreamAndTheFeed() {
        final int most = group.member(0).node.raft().config().maxCommandBytes() - ExactlyOnce.HEADER_BYTES;
        final int beside = COMMANDS.encode(new Add("x".repeat(1 << 17), 1)).length - (1 << 17);
        final Add longest = new Add("x".repeat(most - beside), 1);
        final long before = client.look(SUM, "", Reading.ANYWHERE, TIMEOUT).index();
        try (CommandStream<Add, Long> stream = client.stream(COMMANDS, REPLIES, TIMEOUT)) {
            assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.TOO_LARGE),
                stream.submitAsync(new Add(longest.name() + "x", 1), TIMEOUT).join());
            assertEquals(1, stream.submitAsync(longest, TIMEOUT).join().orElseThrow());
        }
        assertTrue(List.of(longest).equals(feedAfter(client, before, 1)));
    }

    @Test
    void bytesThatWouldStopTheMembersEndTheStream() {
        final Codec<byte[]> raw = Codec.of(Function.identity(), Function.identity());
        final byte[] mark = {COMMANDS.encode(new Add("", 0))[0]};
        final byte[] ofNull = {mark[0], (byte) 0xf6};
        final byte[] withoutName = {mark[0], (byte) 0xa0};
        for (final byte[] bytes : List.of(new byte[0], mark, ofNull, withoutName)) {
            try (CommandStream<byte[], Long> stream = client.stream(raw, REPLIES, TIMEOUT)) {
                assertInstanceOf(SubmitOutcome.Unknown.class, stream.submitAsync(bytes, TIMEOUT).join());
                assertTrue(stream.failure().orElseThrow().contains("a command cannot be read"));
            }
        }
        assertNull(client.query(SUM, "none", Reading.LEADER, TIMEOUT));
    }

    @Test
    void eachKeyHasItsOwnRightAlone() {
        final Map<String, Function<BalsaClient, Executable>> uses = Map.of(
            "query", own -> () -> own.query(SUM, "cy", Reading.STALE, TIMEOUT),
            "submit", own -> () -> own.stream(COMMANDS, REPLIES, TIMEOUT).close(),
            "feed", own -> () -> own.feed(Feed.Position.START, 1, TIMEOUT));
        for (final String key : uses.keySet()) {
            try (BalsaClient own = open(KEYS.get(key))) {
                uses.forEach((right, use) -> {
                    if (right.equals(key)) {
                        assertDoesNotThrow(use.apply(own));
                    } else {
                        assertFails("key " + key + " lacks the right " + right, use.apply(own));
                    }
                });
            }
        }
    }

    @Test
    void aRemovedKeyGetsNoMoreAnswers() throws IOException {
        final ClientKey guest = ClientKey.generate();
        final ClientKey successor = ClientKey.generate();
        writeKeys("guest " + guest.text() + " query");
        try (BalsaClient removed = BalsaClient.of(addresses.subList(0, 1)).cluster("tally").key(guest).open()) {
            assertNull(removed.query(SUM, "di", Reading.STALE, TIMEOUT));
            writeKeys("successor " + successor.text() + " query");
            for (final String address : addresses) { // a port that admits the new key has dropped the old one
                try (BalsaClient added = BalsaClient.of(List.of(address)).cluster("tally").key(successor).open()) {
                    assertNull(added.query(SUM, "di", Reading.STALE, TIMEOUT));
                }
            }
            assertFails("know this client's key",
                () -> removed.query(SUM, "di", Reading.STALE, Duration.ofMillis(700)));
        }
    }

    @Test
    void aClientWithoutAKeyIsToldHowToGiveOne() {
        final String advice = "this client has no key, so a port with keys ignores it: give one with --key-file or"
            + " BalsaClient.Builder.key";
        final Duration brief = Duration.ofMillis(100);
        try (BalsaClient keyless = BalsaClient.of(addresses).cluster("tally").open()) {
            final ClientException query =
                assertThrows(ClientException.class, () -> keyless.query(SUM, "di", Reading.STALE, brief));
            assertEquals(ClientException.Kind.TIMEOUT, query.kind());
            assertTrue(query.getMessage().contains(advice), query.getMessage());
            assertFails(advice, () -> keyless.stream(COMMANDS, REPLIES, brief).close());
            assertFails(advice, () -> keyless.admin().status(addresses.getFirst(), brief));
            assertFails(advice, () -> keyless.admin().leaderStatus(brief));
        }
    }

    @Test
    void wrongUseIsToldInOneLine() {
        final BalsaClient other = BalsaClient.of(addresses).cluster("orders").key(KEYS.get("query")).open();
        try (other) {
            assertFails("serves no group orders", () -> other.query(SUM, "ada", Reading.STALE, TIMEOUT));
        }
        assertFails("closed", () -> other.query(SUM, "ada", Reading.STALE, TIMEOUT));
        assertInstanceOf(RaftException.class, assertThrows(CompletionException.class,
            other.queryAsync(SUM, "ada", Reading.STALE, TIMEOUT)::join).getCause());
        assertThrows(IllegalArgumentException.class, () -> BalsaClient.of(List.of()));
        assertThrows(IllegalArgumentException.class, () -> ClientPort.on(addresses.getFirst())
            .serve(group.member(0).node.raft()).serve(group.member(1).node.raft()).start());
    }

    /** Adds 3 to a name through a client of its own, and returns the sum. */
    public static final class Outside implements BiFunction<List<String>, String, Long> {
        @Override
        public Long apply(List<String> ports, String key) {
            final Duration patience = Poll.PATIENCE;
            try (BalsaClient own = BalsaClient.of(ports).cluster("tally").key(ClientKey.parse(key)).open();
                 CommandStream<Add, Long> stream = own.stream(COMMANDS, REPLIES, patience)) {
                stream.submitAsync(new Add("eve", 3), patience).join().orElseThrow();
                return own.query(SUM, "eve", Reading.LEASE, patience);
            }
        }
    }

    @Test
    @SuppressWarnings("unchecked") // it is the class above
    void aTypedClientNeedsNeitherAMemberNorChronicle() throws Exception {
        for (final String module : List.of("engine/client", "engine", "transport-aeron")) {
            final List<String> lines = Files.readAllLines(Path.of("../..", module, "pom.xml"));
            assertEquals(List.of(), lines.stream().filter(line -> !line.contains("<scope>test</scope>"))
                .filter(line -> line.matches(".*<dependency>.*(openhft|io.balsa).*"))
                .filter(line -> !line.matches(".*<artifactId>(engine|transport-aeron)<.*")).toList());
        }
        // One class of each library that remains when "node" is excluded from "typed".
        final List<URL> path = new ArrayList<>();
        for (final String name : List.of("io.balsa.client.Tally", Poll.class.getName(), "io.balsa.client.BalsaClient",
            "io.balsa.raft.Reading", "io.balsa.aeron.Endpoint", "io.balsa.typed.RecordCodec", "io.aeron.Aeron",
            "io.aeron.driver.MediaDriver", "org.agrona.DirectBuffer", "org.HdrHistogram.Histogram",
            "org.pcollections.TreePMap", "com.fasterxml.jackson.core.JsonParser",
            "com.fasterxml.jackson.annotation.JsonAlias", "com.fasterxml.jackson.databind.JavaType",
            "com.fasterxml.jackson.dataformat.cbor.CBORFactory", "com.fasterxml.jackson.datatype.jdk8.Jdk8Module",
            "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule")) {
            path.add(Class.forName(name, false, getClass().getClassLoader()).getProtectionDomain().getCodeSource()
                .getLocation());
        }
        try (URLClassLoader loader =
            new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (final String name : List.of("net.openhft.chronicle.queue.ChronicleQueue", BalsaNode.class.getName())) {
                assertThrows(ClassNotFoundException.class, () -> loader.loadClass(name));
            }
            final BiFunction<List<String>, String, Long> outside = (BiFunction<List<String>, String, Long>) loader
                .loadClass(Outside.class.getName()).getConstructor().newInstance();
            assertEquals(3, outside.apply(addresses, KEYS.get("query,submit,feed").text()));
        }
    }
}
