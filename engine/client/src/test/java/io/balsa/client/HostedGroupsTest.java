package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.client.Tally.Add;
import io.balsa.harness.Poll;
import io.balsa.monitor.Access;
import io.balsa.monitor.HttpSettings;
import io.balsa.monitor.Monitor;
import io.balsa.monitor.MonitorServer;
import io.balsa.node.BalsaHost;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.MachineCodecs;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.Since;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One port and one client for the groups of a host. */
@Tag("system")
final class HostedGroupsTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;
    private static final Query<String, Long> SUM = Tally.SUM;
    private static final Poll POLL = new Poll(Duration.ofMillis(20), () -> "");

    private BalsaHost host;
    private ClientPort port;
    private BalsaClient client;

    @BeforeEach
    void open(@TempDir Path dir) {
        final int first = FreePorts.neighbours(3);
        host = BalsaHost.of(0, Map.of(0, "127.0.0.1:" + first), dir).open();
        port = ClientPort.on("127.0.0.1:" + (first + 2)).start();
        client = BalsaClient.of(List.of("127.0.0.1:" + (first + 2))).open();
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(client, port, host);
    }

    private TypedNode<Add, Long> start(String group, boolean firstStart) {
        final Tally tally = new Tally();
        final TypedNode<Add, Long> node = TypedNode.start(host.group(group).bootstrap(firstStart)
            .raft(raft -> raft.electionTimeout(Duration.ofMillis(300)).heartbeatInterval(Duration.ofMillis(50))),
            tally);
        port.add(more -> more.serve(node).answer(node, SUM, whose -> tally.sums.get(whose)));
        return node;
    }

    private static Long sum(BalsaClient of) {
        return of.query(SUM, "ada", Reading.ANYWHERE, TIMEOUT);
    }

    private static void assertFails(String words, Runnable call) {
        final String line = assertThrows(RuntimeException.class, call::run).getMessage();
        assertTrue(line.contains(words), line);
    }

    @Test
    void aStreamGoesOnAtTheSuccessorAndTheEndedMemberIsLetGo() {
        assertFails("serves no group a", () -> sum(client.group("a")));
        final WeakReference<RaftNode<Long>> first = new WeakReference<>(start("a", true).raft());
        final CommandStream<Add, Long> stream = client.group("a").stream(Tally.CODECS, TIMEOUT);
        assertEquals(5, stream.submitAsync(new Add("ada", 5), TIMEOUT).join().orElseThrow());
        first.get().close();
        POLL.until(() -> {
            System.gc();
            return first.refersTo(null);
        }, TIMEOUT, "the ended member is still held");
        final CompletableFuture<SubmitOutcome<Long>> waiting = stream.submitAsync(new Add("ada", 2), TIMEOUT);
        POLL.until(() -> assertThrows(RaftException.class,
            () -> client.group("a").query(SUM, "ada", Reading.STALE, Duration.ofMillis(100))).getMessage()
            .contains("its member of group a has stopped"), TIMEOUT, "the port does not say why");
        start("a", false);
        assertEquals(7, waiting.join().orElseThrow());
    }

    record Tip(long cents, @Since(1) boolean isDoubled) {
    }

    private static final class Jar implements TypedMachine<Tip, Long, Long>, Versioned {
        private long sum;

        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public void onVersion(int from, int to) {
        }

        @Override
        public Long apply(Tip tip) {
            sum += tip.isDoubled() ? 2 * tip.cents() : tip.cents();
            return sum;
        }

        @Override
        public Long snapshot() {
            return sum;
        }

        @Override
        public void restore(Long state) {
            sum = state;
        }
    }

    @Test
    void aMarkedCommandIsRejectedOnEachPathUntilTheRaise() {
        final TypedNode<Tip, Long> node = TypedNode.start(host.group("a").bootstrap(true).raft(raft -> raft
            .foundingVersion(0).electionTimeout(Duration.ofMillis(300)).heartbeatInterval(Duration.ofMillis(50))),
            new Jar());
        port.add(more -> more.serve(node));
        final MachineCodecs<Tip, Long> codecs = RecordCodec.ofMachine(Jar.class);
        final BalsaClient remote = client.group("a");
        final Tip marked = new Tip(10, true);
        final SubmitOutcome<Long> early = new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED);
        assertEquals(early, node.submit(marked, TIMEOUT));
        final CommandId id = new CommandId(node.openSession(TIMEOUT).orElseThrow(), 1);
        // A slow port gets a second copy, and the client cannot rule out that one.
        POLL.until(() -> remote.submit(id, marked, codecs, TIMEOUT).equals(early), TIMEOUT, "it is not rejected");
        for (final CommandStream<Tip, Long> stream : List.of(node.stream(), remote.stream(codecs, TIMEOUT))) {
            final CompletableFuture<SubmitOutcome<Long>> before = stream.submitAsync(new Tip(1, false), TIMEOUT);
            final CompletableFuture<SubmitOutcome<Long>> refused = stream.submitAsync(marked, TIMEOUT);
            assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.STOPPED),
                stream.submitAsync(new Tip(100, false), TIMEOUT).join());
            before.join().orElseThrow();
            assertEquals(early, refused.join());
            assertTrue(stream.failure().orElseThrow().contains("needs version 1 of the rules"));
        }
        POLL.until(() -> node.raft().raiseVersion(1, TIMEOUT) instanceof ChangeOutcome.Done, TIMEOUT, "no raise");
        assertEquals(22, remote.submit(id, marked, codecs, TIMEOUT).orElseThrow());
    }

    /** The members keep no replies, so a call fails if the port drops its answer. */
    @Test
    void aBurstOfRepliesBeyondThePortsLimitForAClientArrives() {
        final String reply = "x".repeat(1_000_000);
        final List<CommandStream<String, String>> streams = new ArrayList<>();
        for (final String group : List.of("a", "b")) {
            final RaftNode<String> node = host.group(group).bootstrap(true)
                .raft(raft -> raft.electionTimeout(TIMEOUT.dividedBy(10))) // a stall must not count as silence
                .start(ExactlyOnce.of((index, term, command, offset, length) -> reply, Codec.STRING,
                    SessionLimits.DEFAULT.withReplyBytes(0)));
            port.add(more -> more.serve(node, Codec.STRING, Codec.STRING));
            Stream.generate(() -> client.group(group).stream(Codec.STRING, Codec.STRING, TIMEOUT)).limit(20)
                .forEach(streams::add);
        }
        streams.stream().map(stream -> stream.submitAsync("c", TIMEOUT).thenApply(done -> done.orElseThrow().length()))
            .toList().forEach(length -> assertEquals(reply.length(), length.join()));
    }

    @Test
    void anIdleMemberLetsGoOfItsLastReply() {
        final RaftNode<String> node = host.group("a").bootstrap(true)
            .start(ExactlyOnce.of((index, term, command, offset, length) -> "x".repeat(length), Codec.STRING));
        final WeakReference<String> reply = new WeakReference<>(node.submit(new byte[100], TIMEOUT).orElseThrow());
        POLL.until(() -> {
            System.gc();
            return reply.refersTo(null);
        }, TIMEOUT, "the reply is still held");
    }

    @Test
    void aStreamIsToldWhichFounderIsMissing() {
        host.addHost(7, "127.0.0.1:" + FreePorts.neighbours(2));
        start("a", true);
        Poll.await("the port names the host", () -> assertThrows(RaftException.class,
            () -> client.group("a").stream(Tally.CODECS, Duration.ofMillis(300))).getMessage()
            .contains("lacks host 7"));
    }

    @Test
    void aGroupsClientClosesAloneAndTheFirstClientClosesAll() {
        start("a", true);
        start("b", true);
        final BalsaClient a = client.group("a");
        final BalsaClient b = client.group("b");
        assertSame(a, b.group("a"));
        final CommandStream<Add, Long> ofB = b.stream(Tally.CODECS, TIMEOUT);
        assertEquals(5, a.stream(Tally.CODECS, TIMEOUT).submitAsync(new Add("ada", 5), TIMEOUT).join().orElseThrow());
        a.close();
        assertFails("the client is closed", () -> sum(a));
        assertEquals(5, sum(client.group("a")));

        final CompletableFuture<SubmitOutcome<Long>> last = ofB.submitAsync(new Add("ada", 2), TIMEOUT);
        client.close();
        assertEquals(2, last.join().orElseThrow());
        assertFails("the client is closed", () -> sum(b));
        assertFails("the client is closed", () -> client.group("b"));
    }

    @Test
    void refusalsNameTheGroup() {
        final TypedNode<Add, Long> node = start("a", true);
        port.add(more -> more.serve(node));
        assertFails("no query sum for group a", () -> sum(client.group("a")));
        port.add(more -> more.answer(node, SUM, Long::valueOf));
        assertFails("refuses for group a: query sum threw", () -> sum(client.group("a")));
        assertFails("set them before it starts", () -> port.add(more -> more.maxBufferBytes(1)));
        port.close();
        assertFails("closed; start another for group a", () -> port.add(more -> more.serve(node)));
        assertFails("0 ms for group b", () -> client.group("b").query(SUM, "ada", Reading.STALE, Duration.ZERO));
    }

    @Test
    void aMonitorShowsTheRequestsOfItsGroupAndTheClientsOfThePort() throws IOException {
        final RaftNode<Long> node = start("a", true).raft();
        final RaftNode<Long> other = start("b", true).raft();
        sum(client.group("a"));
        Poll.await("the port counts its client", () -> port.metrics(other).clients() == 1);
        assertEquals(0, port.metrics(other).requests());
        try (Monitor monitor = Monitor.of(node).clientPort(() -> port.metrics(node)).start();
             MonitorServer http = MonitorServer.open(HttpSettings.onPort(0)).serve(monitor, Access.OPEN);
             InputStream page = URI.create(http.url() + "metrics").toURL().openStream()) {
            final String text = Codec.STRING.decode(page.readAllBytes());
            for (final String series : List.of("clients.group=.a.. 1", "requests_total.group=.a.. [1-9]",
                "queued_bytes.group=.a.", "refusals_total.group=.a.,reason=.forbidden.. 0")) {
                assertTrue(Pattern.compile("raft_port_" + series).matcher(text).find(), series + " in " + text);
            }
        }
        client.close();
        Poll.await("the port forgets its client", () -> port.metrics(node).clients() == 0);
    }
}
