package io.balsa.client.internal.caller;

import static io.balsa.client.internal.port.ScriptedMember.GROUP;
import static io.balsa.client.internal.port.ScriptedMember.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.port.Dispatcher;
import io.balsa.client.internal.port.QueryHandler;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.client.internal.port.ServedGroup;
import io.balsa.raft.CommandId;
import io.balsa.raft.Leadership;
import io.balsa.raft.Outcome;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.internal.Schedule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays the client of one group in virtual time, after another group has named the hosts a, b and c. */
class SeveralGroupsTest {
    private static final long HOP_NS = 1_000_000;
    /** Allows for one pause after a refusal, and for no silence. */
    private static final long PROMPT_NS = TIMEOUT_NS / 4;
    private static final long PATIENCE_NS = ScriptedPorts.PATIENCE_NS;

    private final Schedule schedule = new Schedule();
    private final SharedPorts shared = new SharedPorts(schedule::now);
    /** A port that is missing here is silent. */
    private final Map<String, Dispatcher> ports = new HashMap<>();
    private final List<String> asked = new ArrayList<>();
    private ClientAgent agent = client("other", "a");
    private long deletedId;

    SeveralGroupsTest() {
        for (final String host : List.of("a", "b", "c")) {
            final ScriptedMember member = new ScriptedMember(9, Codec.STRING);
            final ServedGroup other =
                new ServedGroup("other", 9, Duration.ofNanos(TIMEOUT_NS), member::leadership, true, () -> 0, () -> 0);
            other.listPorts(() -> List.of("a:1", "b:1", "c:1"));
            new QueryHandler(other, member, Runnable::run).add("echo", Codec.STRING, Codec.STRING, text -> text);
            ports.put(host, new Dispatcher(List.of(other)));
        }
        assertServed(query(), PROMPT_NS);
        agent = client(GROUP, "a");
    }

    private ClientAgent client(String group, String... hosts) {
        return new ClientAgent(Stream.of(hosts).map(host -> new Endpoint(host, 1)).toList(), shared, group, new Wire() {
            @Override
            public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
                asked.add(port.host());
                final Dispatcher live = ports.get(port.host());
                if (live != null) {
                    schedule.after(HOP_NS, () -> live.onRequest(ClientGrant.WITHOUT_KEYS, request, onAnswer::accept));
                }
                return () -> {};
            }

            @Override
            public boolean isTransferring(Endpoint port) {
                return false;
            }
        }, schedule::now, new SplittableRandom(schedule.now()));
    }

    private ScriptedMember start(String host, long clusterId) {
        final ScriptedMember member = new ScriptedMember(clusterId, Codec.STRING);
        member.group.setFate(new GroupFate() {
            @Override
            public boolean isDeleted() {
                return deletedId == clusterId;
            }

            @Override
            public boolean hasTombstone(String name, long id) {
                return deletedId == id;
            }
        });
        ports.get(host).add(member.group);
        return member;
    }

    private CompletableFuture<?> query() {
        return agent.query("echo", new byte[0], Reading.STALE, PATIENCE_NS);
    }

    private CompletableFuture<SubmitOutcome<String>> submit() {
        return agent.submit(new CommandId(7, 1), new byte[1], Codec.STRING, PATIENCE_NS);
    }

    /** Sends what a stream sends. A failure of this request ends the stream. */
    private CompletableFuture<?> batch() {
        final byte[] body = StreamMessages.batch(new StreamMessages.Batch(new CommandId(8, 1), List.of(new byte[1])));
        return agent.requester().ask(PortOperation.SUBMIT, body, Long.MAX_VALUE).thenApply(Response::orElseThrow);
    }

    private void pass(long timeNs) {
        final long endNs = schedule.now() + timeNs;
        for (agent.doWork(); schedule.now() < endNs; agent.doWork()) {
            schedule.runNext(Math.min(endNs, agent.dueNs()));
        }
    }

    private void assertServed(CompletableFuture<?> call, long withinNs) {
        pass(withinNs);
        assertEquals(Future.State.SUCCESS, call.state());
    }

    private void assertNotServed(CompletableFuture<?> call, long withinNs) {
        pass(withinNs);
        assertEquals(Kind.NOT_SERVED, assertInstanceOf(ClientException.class, call.exceptionNow()).kind());
    }

    @Test
    void aGroupIsFoundBesideASilentCandidateRightAfterItsFounding() {
        assertNotServed(query(), 3 * HOP_NS);
        ports.remove("b");
        start("c", 5);
        assertServed(query(), 4 * HOP_NS);
    }

    @Test
    void aClientOutlivesItsGivenHostAndLaterGroupsPassOverIt() {
        ports.remove("a");
        start("c", 5);
        assertServed(query(), 2 * TIMEOUT_NS + PROMPT_NS);
        agent = client(GROUP, "a", "c");
        assertServed(query(), PROMPT_NS);
    }

    @Test
    void aRefusalAdvisesTheAddressOfAnotherHost() {
        final CompletableFuture<?> call = query();
        assertNotServed(call, PROMPT_NS);
        assertTrue(call.exceptionNow().toString().contains("if it runs on other hosts, give the client the address"));
    }

    @Test
    void aTimeoutAtTheGivenHostSaysThatACandidateLacksTheGroup() {
        ports.keySet().retainAll(List.of("c"));
        final CompletableFuture<?> call = query();
        pass(2 * PATIENCE_NS);
        final ClientException failure = assertInstanceOf(ClientException.class, call.exceptionNow());
        assertEquals(Kind.TIMEOUT, failure.kind());
        assertTrue(failure.toString().contains("; c:1 answered that it lacks the group"), failure::toString);
    }

    @Test
    void silentCandidatesAreAwaitedOnceAndMakeNoCommandUnknown() {
        ports.keySet().retainAll(List.of("a"));
        assertNotServed(submit(), CandidateSearch.PATIENCE_NS + 2 * HOP_NS);
        agent = client("third", "a");
        assertNotServed(submit(), 2 * HOP_NS);
        pass(CandidateSearch.INTERVAL_NS);
        assertEquals(Long.MAX_VALUE, agent.dueNs());
    }

    @Test
    void aSilentCandidateDelaysNoRefusalOfAGroupThatWasReached() {
        start("a", 5);
        assertServed(query(), PROMPT_NS);
        ports.remove("b");
        start("a", 6);
        assertNotServed(query(), 2 * HOP_NS);
    }

    @Test
    void candidatesHaveTheirTurnWhileTheFormerMembersRefuse() {
        start("a", 5).advertise("a:1", "b:1");
        assertServed(query(), PROMPT_NS);
        ports.put("a", ports.get("b"));
        start("c", 5);
        assertServed(query(), 2 * PROMPT_NS);
    }

    @Test
    void aStreamAwaitsTheCandidatesBeforeItEnds() {
        start("a", 5);
        assertServed(batch(), PROMPT_NS);
        ports.put("a", ports.get("b"));
        start("c", 5);
        assertServed(batch(), PROMPT_NS);
    }

    @Test
    void aCandidateOfAnotherClusterGetsNoCommandWhileTheGivenPortAwaitsALeader() {
        final ScriptedMember own = start("a", 5);
        final Leadership elected = own.leadership;
        own.leadership = new Leadership(0, 0, Outcome.Rejected.NO_LEADER, "", 1);
        final ScriptedMember rival = start("b", 6);
        final CompletableFuture<?> waiting = submit();
        pass(3 * TIMEOUT_NS);
        own.leadership = elected;
        assertServed(waiting, PROMPT_NS);
        assertEquals(List.of(1, 0), List.of(own.submitted.size(), rival.submitted.size()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNamedPortOfAnotherClusterGetsNoCommand(boolean isNamedAsLeader) {
        final ScriptedMember own = start("a", 5);
        final Leadership elected = own.leadership;
        own.leadership = isNamedAsLeader ? new Leadership(0, 1, 1, "b:1", 1)
            : new Leadership(0, 0, Outcome.Rejected.NO_LEADER, "", 1);
        own.group.listPorts(() -> List.of("a:1", "b:1"));
        final ScriptedMember foreign = start("b", 6);
        final CompletableFuture<?> waiting = submit();
        pass(3 * TIMEOUT_NS);
        own.leadership = elected;
        assertServed(waiting, PROMPT_NS);
        assertEquals(List.of(1, 0), List.of(own.submitted.size(), foreign.submitted.size()));
    }

    @Test
    void aTimeoutDuringTheSearchKeepsTheRefusal() {
        ports.remove("b");
        assertNotServed(agent.query("echo", new byte[0], Reading.STALE, PROMPT_NS), PROMPT_NS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void aStreamOutlastsALongOutageBesideLiveHostsWithoutItsGroup(String given) {
        start("b", 5).advertise("b:1");
        agent = client(GROUP, given);
        assertServed(batch(), PROMPT_NS);
        final Dispatcher down = ports.remove("b");
        final CompletableFuture<?> waiting = batch();
        asked.clear();
        pass(200 * CandidateSearch.INTERVAL_NS);
        assertFalse(waiting.isDone());
        assertTrue(Collections.frequency(asked, "c") <= 200);
        ports.put("b", down);
        assertServed(waiting, 3 * TIMEOUT_NS);
    }

    @Test
    void aGroupThatHasMovedIsFoundBesideAnotherOfItsName() {
        start("a", 5);
        assertServed(query(), PROMPT_NS);
        assertFalse(asked.contains("b"));
        ports.remove("a");
        final ScriptedMember rival = start("b", 6);
        start("c", 5);
        assertServed(batch(), 6 * TIMEOUT_NS);
        assertEquals(List.of(), rival.submitted);
    }

    @Test
    void callsShorterThanATurnGetPastASilentPort() {
        start("b", 5);
        agent = client(GROUP, "dead", "b");
        for (int call = 0; call < 4; call++) {
            final CompletableFuture<?> brief = agent.query("echo", new byte[0], Reading.STALE, TIMEOUT_NS / 3);
            pass(TIMEOUT_NS / 3);
            assertEquals(call < 3 ? Future.State.FAILED : Future.State.SUCCESS, brief.state());
        }
    }

    @Test
    void aSilentHintStarvesNoGivenPort() {
        start("a", 5).follow("inner:1");
        start("b", 5).follow("inner:1");
        start("c", 5);
        agent = client(GROUP, "a", "dead", "b", "c");
        assertServed(agent.query("echo", new byte[0], Reading.LEADER, PATIENCE_NS), 3 * TIMEOUT_NS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneTombstoneEndsAllCallsUnderWay(boolean isNameUsedAgain) {
        final ScriptedMember member = start("a", 5);
        agent = client(GROUP, "a", "dead");
        assertServed(query(), PROMPT_NS);
        member.commandsHang = true;
        final CompletableFuture<SubmitOutcome<String>> accepted = submit();
        final CompletableFuture<?> streamed = batch();
        pass(2 * HOP_NS);
        deletedId = 5;
        ports.get("a").remove(member.group);
        if (isNameUsedAgain) {
            start("a", 6);
        }
        assertNotServed(query(), 2 * HOP_NS);
        assertNotServed(streamed, 0);
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.STOPPED), accepted.resultNow());
        assertNotServed(submit(), 2 * HOP_NS);
    }

    @Test
    void aTombstoneEndsAnIdleStream() {
        final ScriptedMember member = start("a", 5);
        final CompletableFuture<StreamAgent<String>> idle = agent.openStream(Codec.STRING, PATIENCE_NS);
        assertServed(idle, PROMPT_NS);
        deletedId = 5;
        ports.get("a").remove(member.group);
        assertNotServed(query(), 2 * HOP_NS);
        assertTrue(idle.resultNow().hasEnded());
    }

    @Test
    void aRestartedPortReportsTheTombstoneOfItsHost() {
        start("a", 5);
        agent = client(GROUP, "a", "dead");
        assertServed(query(), PROMPT_NS);
        deletedId = 5;
        ports.put("a", new Dispatcher(List.of()));
        start("a", 6);
        assertNotServed(query(), 2 * HOP_NS);
    }

    @Test
    void theTombstoneOfAnEarlierGenerationEndsNothing() {
        ports.get("a").remove(start("a", 5).group);
        deletedId = 5;
        start("b", 6);
        start("c", 6);
        agent = client(GROUP, "a", "b");
        assertServed(query(), PROMPT_NS);
        ports.remove("b");
        assertServed(batch(), 8 * TIMEOUT_NS);
    }

    @Test
    void aMemberWithoutStateSendsReadsAndCommandsOn() {
        final ScriptedMember empty = start("a", 5);
        empty.index = 0;
        empty.leadership = new Leadership(0, 0, Outcome.Rejected.NO_LEADER, "", 1);
        final ScriptedMember full = start("b", 5);
        agent = client(GROUP, "a", "b");
        assertServed(CompletableFuture.allOf(query(), submit(), batch(), agent.closeSession(3, PATIENCE_NS),
            agent.query("echo", new byte[0], Reading.ANYWHERE, PATIENCE_NS)), PROMPT_NS);
        assertEquals(List.of(2, 2, 1), List.of(full.readings.size(), full.submitted.size(), full.closed.size()));
        assertEquals(List.of(), empty.submitted);
    }
}
