package io.balsa.client.internal.caller;

import static io.balsa.client.internal.port.ScriptedMember.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortList;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.client.shared.HostAddresses;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.internal.Schedule;
import org.junit.jupiter.api.Test;

/** Plays a client that knows few of the ports a, b and c, in virtual time. At first a leads. */
class FindingPortsTest {
    private static final long HOP_NS = 1_000_000;

    private final Schedule schedule = new Schedule();
    /** A port that is missing here is silent. */
    private final Map<String, ScriptedMember> ports = new HashMap<>();
    private final Map<String, List<Endpoint>> names = new HashMap<>();
    private final ScriptedMember a = start("a");
    private final ScriptedMember b = start("b");
    private final ScriptedMember c = start("c");
    private ClientAgent agent = client("a");
    private int lists;
    private int watches;
    private int endedWatches;
    private boolean losesWatches;

    FindingPortsTest() {
        b.follow("a:1");
        c.follow("a:1");
    }

    private ScriptedMember start(String host) {
        ports.put(host, new ScriptedMember(5, Codec.STRING));
        return ports.get(host);
    }

    private void advertise() {
        ports.values().forEach(member -> member.advertise("a:1", "b:1", "c:1"));
    }

    private static List<Endpoint> at(String... hosts) {
        return Stream.of(hosts).map(host -> new Endpoint(host, 1)).toList();
    }

    private ClientAgent client(String... hosts) {
        return new ClientAgent(at(hosts), ScriptedMember.GROUP, new Wire() {
            @Override
            public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
                final boolean isWatch = PortRequest.decode(request).operation() == PortOperation.CLOSE_WATCH;
                watches += isWatch ? 1 : 0;
                if (!isWatch || !losesWatches) {
                    schedule.after(HOP_NS, () -> deliver(addressesOf(port).getFirst(), request, onAnswer));
                }
                return () -> endedWatches += isWatch ? 1 : 0;
            }

            @Override
            public List<Endpoint> addressesOf(Endpoint port) {
                return names.getOrDefault(port.host(), List.of(port));
            }

            @Override
            public boolean isTransferring(Endpoint port) {
                return false;
            }
        }, schedule::now, new SplittableRandom(1));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action passes the answer on
    private void deliver(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
        if (ports.containsKey(port.host())) {
            ports.get(port.host()).ask(ClientGrant.WITHOUT_KEYS, request).thenAccept(answer -> {
                lists += PortAnswer.decode(answer).ports().isPresent() ? 1 : 0;
                onAnswer.accept(answer);
            });
        }
    }

    private CompletableFuture<?> ask() {
        return agent.query("echo", new byte[0], Reading.STALE, 20 * TIMEOUT_NS);
    }

    private void pass(long timeNs) {
        final long endNs = schedule.now() + timeNs;
        for (agent.doWork(); schedule.now() < endNs; agent.doWork()) {
            schedule.runNext(Math.min(endNs, agent.dueNs()));
        }
    }

    private void assertServed(CompletableFuture<?> answer, int silences) {
        pass(silences * TIMEOUT_NS + 3 * HOP_NS);
        assertEquals(Future.State.SUCCESS, answer.state());
    }

    @Test
    void theFirstAnswerOfAnyMemberNamesAllPorts() {
        advertise();
        for (final String first : List.of("b", "a")) {
            agent = client(first);
            assertServed(ask(), 0);
            assertEquals(Set.copyOf(at("a", "b", "c")), Set.copyOf(agent.requester().ports()));
        }
        ports.remove("a");
        assertServed(ask(), 1);
    }

    @Test
    void aListComesOncePerChangeAndLeavesTheGivenPorts() {
        advertise();
        agent = client("a", "given");
        assertServed(ask(), 0);
        assertServed(ask(), 0);
        a.advertise("c:1", "d:1", "http://web:80", "0.0.0.0:1", "[::]:1", "x:1\ny:1", "text");
        assertServed(ask(), 0);
        assertServed(ask(), 0);
        assertEquals(at("a", "given", "c", "d"), agent.requester().ports());
        assertEquals(2, lists);
        assertEquals(1, watches);
    }

    @Test
    void followersOnlyAddPortsUpToABoundAndTheSameListOfALeaderPrunes() {
        b.follow("b:1");
        agent = client("b");
        for (int number = 1; number <= 100; number++) {
            b.advertise("n" + number + ":1");
            assertServed(ask(), 0);
            assertEquals(1 + Math.min(number, PortAddresses.MAX_LEARNED), agent.requester().ports().size());
        }
        b.leadership = a.leadership;
        assertServed(ask(), 0);
        assertEquals(at("b", "n100"), agent.requester().ports());
    }

    @Test
    void everyAddressOfANameIsTriedAlsoALaterOne() {
        names.put("all", at("dead", "a"));
        agent = client("all");
        assertServed(ask(), 1);
        ports.remove("a");
        start("d");
        names.put("all", at("a", "d"));
        assertServed(ask(), 1);
        assertEquals(2, watches, "each port that has served is watched");
    }

    @Test
    void aMemberCountsOnceAndItsOtherFamilyReturnsWhenAllAreSilent() {
        a.advertise("a:1");
        names.put("both", at("a", "::a"));
        agent = client("both");
        assertServed(ask(), 0);
        assertEquals(at("both"), agent.requester().ports());
        ports.put("::a", ports.remove("a"));
        assertServed(ask(), 2);
    }

    @Test
    void aClientBetweenTwoRequestsPassesOverAClosedPort() {
        advertise();
        assertServed(ask(), 0);
        ports.remove("a").closePort();
        assertServed(ask(), 0);
        assertServed(ask(), 0); // although the follower has named it as the leader
    }

    @Test
    void anIdleClientLeavesNoQuestionOpen() {
        advertise();
        assertServed(ask(), 0);
        pass(Duration.ofSeconds(30).toNanos());
        assertEquals(List.of(1, 1), List.of(watches, endedWatches));
        assertEquals(Long.MAX_VALUE, agent.dueNs());
    }

    @Test
    void aRequestOnItsWayToAClosingPortGoesOnAtOnce() {
        advertise();
        assertServed(ask(), 0);
        final CompletableFuture<?> answer = ask();
        ports.remove("a").closePort();
        assertServed(answer, 0);
    }

    @Test
    void aRequestAtAClosingPortGoesOnAtOnceWithoutTheNotice() {
        advertise();
        losesWatches = true;
        assertServed(ask(), 0);
        a.readsHang = true;
        final CompletableFuture<?> answer = ask();
        pass(2 * TIMEOUT_NS);
        assertFalse(answer.isDone());
        ports.remove("a").closePort();
        assertServed(answer, 0);
    }

    @Test
    void aCrashHintSendsRequestsOnAtOnce() {
        advertise();
        assertServed(ask(), 0);
        ports.remove("a");
        final CompletableFuture<?> answer = ask();
        agent.requester().onCrashHint(new Endpoint("a", 1));
        assertServed(answer, 0);
        assertServed(ask(), 0);
    }

    @Test
    void aFalseHintAboutTheOnlyPortDelaysNothing() {
        final CompletableFuture<?> answer = ask();
        agent.requester().onCrashHint(new Endpoint("a", 1));
        assertServed(answer, 0);
        assertServed(ask(), 0);
    }

    @Test
    void aListOnlyAddsBytesBehindTheFormerMessage() {
        final Result done = Result.done(1, new byte[] {2});
        final PortList list = new PortList(7, at("a", "::1"));
        final byte[] former = new PortAnswer(done, 3, 4, PortAnswer.Role.LEADS, "").encode();
        final byte[] now = new PortAnswer(done, 3, 4, PortAnswer.Role.LEADS, "", list).encode();
        assertEquals(HexFormat.of().formatHex(former) + "130000000700000000000000613a310a5b3a3a315d3a31",
            HexFormat.of().formatHex(now));
        assertEquals(list, PortAnswer.decode(now).ports());
        assertThrows(MalformedException.class, () -> PortAnswer.decode(Arrays.copyOf(now, now.length - 1)));
    }

    @Test
    void aNameHasOneLookUpAtATimeAndOutlastsItsServer() throws UnknownHostException {
        final Queue<InetAddress[]> answers = new ArrayDeque<>();
        answers.add(new InetAddress[] {InetAddress.getByAddress(new byte[] {127, 0, 0, 1}),
            InetAddress.getByAddress(new byte[] {127, 0, 0, 2})});
        final Queue<Runnable> lookUps = new ArrayDeque<>();
        final HostAddresses hosts = new HostAddresses(
            name -> Optional.ofNullable(answers.poll()).orElseThrow(UnknownHostException::new), lookUps::add,
            schedule::now);
        final Endpoint all = new Endpoint("all", 1);
        assertEquals(List.of(all), hosts.of(all));
        for (int round = 0; round < 2; round++) {
            hosts.of(all);
            lookUps.remove().run();
            assertEquals(at("127.0.0.1", "127.0.0.2"), hosts.of(all));
            assertTrue(lookUps.isEmpty());
            pass(HostAddresses.FRESH_NS);
        }
    }
}
