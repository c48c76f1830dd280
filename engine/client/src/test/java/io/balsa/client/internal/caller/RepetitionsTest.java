package io.balsa.client.internal.caller;

import static io.balsa.client.internal.port.ScriptedMember.TIMEOUT_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.QueryMessages;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.Ticket;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.internal.Schedule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays a client against three slow members in virtual time, and counts their work. Member 0 leads. */
@SuppressWarnings("FutureReturnValueIgnored") // the members' counts tell of the outcomes
class RepetitionsTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;

    private final Schedule schedule = new Schedule();
    private final List<ScriptedMember> members =
        IntStream.range(0, 3).mapToObj(id -> new ScriptedMember(5, Codec.STRING, StreamAgent.WINDOW, schedule::now))
            .toList();
    private final ScriptedMember leader = members.getFirst();
    private final List<SlowLooks> looks = members.stream().map(member -> new SlowLooks(member, schedule)).toList();
    private final Set<Integer> unreachable = new HashSet<>();
    private final List<Sent> requests = new ArrayList<>();
    private final List<Sent> keepAlives = new ArrayList<>();
    private final ClientAgent agent = new ClientAgent(
        IntStream.range(0, 3).mapToObj(id -> new Endpoint("n", 1 + id)).toList(), ScriptedMember.GROUP, new Network(),
        schedule::now, new SplittableRandom(1));
    /** Takes the tickets off all requests, so that no port watches them. */
    private boolean dropsTickets;
    private int requestsToLose;
    private int answersToLose;
    /** The number of a request that no port ever reads, and how often it was sent. */
    private long unreadNumber = -1;
    private int unreadCopies;
    private int answered;
    /** Where this is above zero, requests leave for a port one after another, and take so long for each byte. */
    private final long[] byteNs = new long[3];
    private final long[] busyUntilNs = new long[3];

    private record Sent(int member, long atNs, int bytes) {
    }

    private final class Network implements Wire {
        @Override
        public Attempt send(Endpoint port, byte[] bytes, Consumer<byte[]> onAnswer) {
            final int id = port.port() - 1;
            return byteNs[id] == 0 ? carry(id, bytes, onAnswer) : new Queued(id, bytes, onAnswer);
        }

        /** Takes its turn on a slow path, also after the client has given it up. */
        private final class Queued implements Attempt {
            private final long leavesNs;
            private boolean isOpen = true;

            Queued(int id, byte[] bytes, Consumer<byte[]> onAnswer) {
                leavesNs = Math.max(busyUntilNs[id], schedule.now()) + bytes.length * byteNs[id];
                busyUntilNs[id] = leavesNs;
                schedule.at(leavesNs, () -> carry(id, bytes, answer -> {
                    if (isOpen) {
                        onAnswer.accept(answer);
                    }
                }));
            }

            @Override
            public void giveUp() {
                isOpen = false;
            }

            @Override
            public boolean isInTransit() {
                return isOpen && schedule.now() < leavesNs;
            }
        }

        private Attempt carry(int id, byte[] bytes, Consumer<byte[]> onAnswer) {
            final PortRequest request = PortRequest.decode(bytes);
            if (request.operation() == PortOperation.CLOSE_WATCH) { // no port closes here
                return () -> {};
            }
            final boolean isKeepAlive = request.operation() == KeepAlive.OPERATION;
            (isKeepAlive ? keepAlives : requests).add(new Sent(id, schedule.now(), bytes.length));
            if (request.ticket().number() == unreadNumber) {
                unreadCopies++;
                return () -> {};
            }
            final byte[] arriving = !dropsTickets ? bytes : new PortRequest(request.operation(), request.group(),
                request.clusterId(), request.seenIndex(), request.body()).encode();
            if (!unreachable.contains(id) && (isKeepAlive || requestsToLose-- <= 0)) {
                schedule.after(MS, () -> members.get(id).ask(ClientGrant.WITHOUT_KEYS, arriving).thenAccept(answer -> {
                    if (!unreachable.contains(id) && (isKeepAlive || answersToLose-- <= 0)) {
                        schedule.after(MS, () -> onAnswer.accept(answer));
                    }
                }));
            }
            return () -> {};
        }

        @Override
        public boolean isTransferring(Endpoint port) {
            return false;
        }
    }

    RepetitionsTest() {
        members.get(1).follow("n:1");
        members.get(2).follow("n:1");
        tick();
    }

    private void tick() {
        members.forEach(ScriptedMember::onTime);
        schedule.after(20 * MS, this::tick);
    }

    private void run(long forNs) {
        final long endNs = schedule.now() + forNs;
        for (agent.doWork(); schedule.now() < endNs; agent.doWork()) {
            schedule.runNext(Math.min(endNs, agent.dueNs()));
        }
    }

    private void queriesTake(long ns) {
        looks.forEach(slow -> slow.takeNs = ns);
    }

    private int begun() {
        return looks.stream().mapToInt(slow -> slow.begun).sum();
    }

    private CompletableFuture<?> query(Reading reading, long timeoutNs) {
        final CompletableFuture<?> outcome = agent.query("echo", new byte[] {'x'}, reading, timeoutNs);
        outcome.thenRun(() -> answered++);
        return outcome;
    }

    private void askWithoutWindow(Reading reading, long timeoutNs) {
        agent.requester().ask(PortOperation.QUERY,
            QueryMessages.query(new QueryMessages.Asked("echo", reading, new byte[] {'x'})), timeoutNs);
    }

    private List<Integer> asked() {
        return requests.stream().map(Sent::member).toList();
    }

    private static byte[] echo(String question, long client, long number) {
        return new PortRequest(PortOperation.QUERY.number(), ScriptedMember.GROUP, OptionalLong.of(5), 0,
            QueryMessages.query(new QueryMessages.Asked("echo", Reading.STALE, Codec.STRING.encode(question))),
            new Ticket(client, number, 10 * SECOND)).encode();
    }

    @Test
    void aSlowQueryRunsOnceInTheGroup() {
        queriesTake(5 * SECOND);
        query(Reading.ANYWHERE, 10 * SECOND);
        run(40 * SECOND); // the watch for the port's close ends 30 s after the answer
        assertEquals(1, answered);
        assertEquals(List.of(0), asked());
        assertEquals(Long.MAX_VALUE, agent.dueNs());
    }

    @Test
    void repetitionsBackOffWherePortsAnswerOtherRequests() {
        unreadNumber = 1;
        query(Reading.STALE, 10 * SECOND);
        for (int i = 0; i < 100; i++) {
            query(Reading.STALE, SECOND);
            run(100 * MS);
        }
        assertEquals(100, answered);
        assertTrue(unreadCopies < 33 / 2, unreadCopies + " copies in 33 election timeouts");
    }

    @Test
    void aSlowBatchIsSubmittedOnce() {
        final CompletableFuture<StreamAgent<String>> stream = agent.openStream(Codec.STRING, SECOND);
        run(10 * MS);
        leader.commandsHang = true;
        stream.join().submit(new byte[] {'x'}, Duration.ofSeconds(10));
        run(5 * SECOND);
        assertEquals(List.of(1, 0, 0), members.stream().map(member -> member.submitted.size()).toList());
    }

    /** The command needs 15 s, which is longer than its 32 attempts would stay open. */
    @Test
    void aCommandOnASlowPathIsSentOnceToEachPortAndLeavesThePathFree() {
        final CompletableFuture<StreamAgent<String>> stream = agent.openStream(Codec.STRING, SECOND);
        run(10 * MS);
        final int length = 150_000;
        Arrays.fill(byteNs, 15 * SECOND / length);
        final CompletableFuture<SubmitOutcome<String>> outcome =
            stream.join().submit("x".repeat(length).getBytes(UTF_8), Duration.ofSeconds(60));
        run(30 * SECOND);
        leader.index = assertInstanceOf(SubmitOutcome.Applied.class, outcome.getNow(null)).index();
        assertEquals(List.of(0, 1, 2),
            requests.stream().filter(sent -> sent.bytes() > length).map(Sent::member).sorted().toList());

        query(Reading.LEADER, SECOND);
        run(SECOND);
        assertEquals(1, answered);
    }

    @Test
    void quickRefusalsOfOthersEndNoAttemptOnTheSlowPathToTheLeader() {
        final int length = 150_000;
        byteNs[0] = 15 * SECOND / length;
        queriesTake(SECOND);
        final CompletableFuture<?> outcome = agent.query("echo", new byte[length], Reading.LEADER, 60 * SECOND);
        run(20 * SECOND);
        assertTrue(asked().size() > 32, asked()::toString);
        assertTrue(outcome.isDone() && !outcome.isCompletedExceptionally(), outcome::toString);
        assertEquals(1, begun());
    }

    @Test
    void aSessionThatASilentMemberMayCloseIsNotUsedAgain() {
        final CompletableFuture<StreamAgent<String>> stream = agent.openStream(Codec.STRING, SECOND);
        run(10 * MS);
        stream.join().submit(new byte[] {'x'}, Duration.ofSeconds(10));
        run(10 * MS);
        unreachable.addAll(List.of(0, 2));
        final ScriptedMember lagging = members.get(1);
        lagging.leadership = new Leadership(0, 1, 1, "n:1", Levels.CLOSED_SESSIONS - 1);
        lagging.opening = CompletableFuture.completedFuture(new SubmitOutcome.Applied<>(200, 78L));
        run(3 * SECOND);
        stream.join().submit(new byte[] {'y'}, Duration.ofSeconds(10));
        run(3 * SECOND);
        assertEquals(List.of(new CommandId(78, 2, 2)), lagging.submitted);
    }

    @Test
    void promptAnswersAndAnIdleFeedCauseNoKeepAlive() {
        leader.feeds = position -> {
            final CompletableFuture<Feed<byte[]>> batch = new CompletableFuture<>();
            schedule.after(TIMEOUT_NS / 2, () -> batch.complete(new Feed.Batch<>(List.of(), position)));
            return batch;
        };
        agent.feed(Feed.Position.START, 100, 10 * SECOND);
        for (int i = 0; i < 500; i++) {
            query(Reading.LEADER, SECOND);
            run(5 * MS);
        }
        assertEquals(500, answered);
        assertEquals(List.of(), keepAlives);
    }

    @Test
    void thousandsOfWaitingRequestsShareFewAndShortKeepAlives() {
        leader.readsHang = true;
        IntStream.range(0, 4000).forEach(i -> askWithoutWindow(Reading.LEADER, 10 * SECOND));
        run(10 * TIMEOUT_NS);
        assertEquals(4000, requests.size());
        assertEquals(40, keepAlives.size());
        assertTrue(keepAlives.getLast().bytes < 4200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead", "leaderless", "out of touch"})
    void aMemberThatFailsInTheMiddleIsLeftWithinATimeout(String failure) {
        leader.readsHang = true;
        query(Reading.ANYWHERE, 10 * SECOND);
        run(SECOND);
        final long failedNs = schedule.now();
        switch (failure) {
            case "dead" -> unreachable.add(0);
            case "leaderless" -> leader.leadership = new Leadership(0, 1, -1, "", Levels.newest());
            default -> leader.leaderSilenceNs = () -> schedule.now() - failedNs;
        }
        run(TIMEOUT_NS + 5 * MS);
        assertEquals(1, answered);
        assertEquals(List.of(0, 1), asked());
    }

    @Test
    void aMemberWhoseMachineHangsIsLeftInTheEnd() {
        leader.readsHang = true;
        query(Reading.ANYWHERE, 60 * SECOND);
        run(101 * TIMEOUT_NS);
        assertEquals(1, answered);
    }

    @Test
    void aMemberWhoseMachineHangsIsLeftWithinTheCallersTime() {
        leader.readsHang = true;
        query(Reading.ANYWHERE, 2 * SECOND);
        run(2 * SECOND);
        assertEquals(1, answered);
        assertEquals(List.of(0, 1), asked());
    }

    @Test
    void aBatchLeavesAMemberWhoseMachineHangs() {
        final CompletableFuture<StreamAgent<String>> stream = agent.openStream(Codec.STRING, SECOND);
        run(10 * MS);
        leader.commandsHang = true;
        final CompletableFuture<SubmitOutcome<String>> outcome =
            stream.join().submit(new byte[] {'x'}, Duration.ofSeconds(10));
        run(21 * TIMEOUT_NS);
        assertEquals(new SubmitOutcome.Applied<>(101, "x"), outcome.getNow(null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"batch", "command", "query", "opening"})
    void aHungMemberThatDoesNotLeadIsLeftAfterTheStallTimeout(String kind) {
        final CompletableFuture<StreamAgent<String>> stream = agent.openStream(Codec.STRING, SECOND);
        run(10 * MS);
        leader.commandsHang = true;
        leader.readsHang = true;
        leader.opening = new CompletableFuture<>();
        leader.follow("n:2");
        final CompletableFuture<?> outcome = switch (kind) {
            case "batch" -> stream.join().submit(new byte[] {'x'}, Duration.ofSeconds(60));
            case "command" -> submitOnce();
            case "query" -> query(Reading.ANYWHERE, 60 * SECOND);
            default -> agent.openSession(60 * SECOND);
        };
        run(leader.config().diskStallTimeout().toNanos());
        assertFalse(outcome.isDone());
        run(2 * TIMEOUT_NS);
        final Class<?> served = kind.equals("query") ? LookOutcome.Seen.class : SubmitOutcome.Applied.class;
        assertInstanceOf(served, outcome.getNow(null));
    }

    private CompletableFuture<SubmitOutcome<String>> submitOnce() {
        return agent.submit(new CommandId(77, 1, 1), new byte[] {'x'}, Codec.STRING, 60 * SECOND);
    }

    @Test
    void aLeaderThatServesNothingKeepsItsCallersUntilItHandsOver() {
        leader.commandsHang = true;
        final CompletableFuture<SubmitOutcome<String>> outcome = submitOnce();
        run(20 * SECOND);
        assertEquals(List.of(0), asked());
        leader.follow("n:2");
        run(TIMEOUT_NS + 5 * MS);
        assertEquals(new SubmitOutcome.Applied<>(101, "x"), outcome.getNow(null));
    }

    @Test
    void aFollowerThatWorksOffABacklogKeepsItsCallers() {
        leader.follow("n:2");
        queriesTake(4 * SECOND);
        IntStream.range(0, 4).forEach(i -> askWithoutWindow(Reading.ANYWHERE, 60 * SECOND));
        run(20 * SECOND);
        assertEquals(List.of(0, 0, 0, 0), asked());
    }

    @Test
    void aQueryThatStallsAFollowerStaysThereWhileACommandLeaves() {
        leader.follow("n:2");
        leader.commandsHang = true;
        queriesTake(MS);
        leader.queries.add("slow", Codec.STRING, Codec.STRING, text -> {
            run(20 * SECOND);
            return text;
        });
        agent.query("slow", new byte[] {'x'}, Reading.ANYWHERE, 60 * SECOND);
        final CompletableFuture<SubmitOutcome<String>> outcome = submitOnce();
        run(21 * SECOND);
        assertEquals(new SubmitOutcome.Applied<>(101, "x"), outcome.getNow(null));
        assertEquals(List.of(0, 0, 1), asked());
    }

    @Test
    void aLostRequestAndALostAnswerAreRepeated() {
        requestsToLose = 1;
        answersToLose = 1;
        query(Reading.ANYWHERE, 10 * SECOND);
        run(2 * TIMEOUT_NS + 5 * MS);
        assertEquals(1, answered);
    }

    @Test
    void aCopyJoinsByKeyClientAndNumberWhileItsOriginalIsUnderWay() {
        queriesTake(MS);
        final ClientGrant other = new ClientGrant("other", Set.of(ClientGrant.Right.QUERY), "");
        leader.ask(ClientGrant.WITHOUT_KEYS, echo("mine", 7, 1));
        final CompletableFuture<byte[]> copy = leader.ask(ClientGrant.WITHOUT_KEYS, echo("mine", 7, 1));
        assertEquals(1, leader.readings.size());
        leader.ask(ClientGrant.WITHOUT_KEYS, echo("mine", 7, 2));
        leader.ask(ClientGrant.WITHOUT_KEYS, echo("mine", 9, 1));
        final CompletableFuture<byte[]> foreign = leader.ask(other, echo("theirs", 7, 1));
        run(10 * MS);
        leader.ask(ClientGrant.WITHOUT_KEYS, echo("mine", 7, 1));
        assertEquals(5, leader.readings.size());
        assertEquals(List.of("mine", "theirs"), List.of(copy, foreign).stream().map(answer -> Codec.STRING
            .decode(QueryMessages.readResult(PortAnswer.decode(answer.resultNow()).result().body()))).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancels", "times out", "closes", "falls silent"})
    void nothingIsBegunForACallerThatHasLeft(String way) {
        queriesTake(2 * SECOND);
        query(Reading.LEADER, 10 * SECOND);
        final CompletableFuture<?> second = query(Reading.LEADER, way.equals("times out") ? SECOND : 10 * SECOND);
        run(10 * MS);
        switch (way) {
            case "cancels" -> second.cancel(false);
            case "closes" -> agent.end("closed");
            case "falls silent" -> unreachable.addAll(List.of(0, 1, 2));
            default -> unreachable.clear();
        }
        run(20 * SECOND);
        assertEquals(1, begun());
    }

    @Test
    void anAnswerFromAnotherMemberCancelsTheRequestForTheFeed() {
        final CompletableFuture<Feed<byte[]>> gathering = new CompletableFuture<>();
        leader.feeds = position -> gathering;
        leader.leaderSilenceNs = () -> SECOND;
        agent.feed(Feed.Position.START, 100, 0);
        run(TIMEOUT_NS + 20 * MS);
        assertTrue(gathering.isCancelled());
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 32})
    void callersThatWaitInTurnAreAllAnswered(int callers) {
        queriesTake(50 * MS);
        IntStream.range(0, callers).forEach(i -> keepAsking());
        run(25 * SECOND);
        assertEquals(List.of(answered, answered), List.of(requests.size(), begun()));
        assertTrue(answered >= 400, answered + " were answered");
    }

    private void keepAsking() {
        if (schedule.now() < 20 * SECOND) {
            query(Reading.LEADER, 5 * SECOND).thenRun(this::keepAsking);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10})
    void overloadLeavesTheRateLevelAndEndsWithTheLoad(int times) {
        queriesTake(50 * MS);
        final List<CompletableFuture<?>> outcomes = new ArrayList<>();
        while (schedule.now() < 10 * SECOND) {
            outcomes.add(query(Reading.LEADER, SECOND));
            run(50 * MS / times);
        }
        assertTrue(answered >= 195, answered + " of 200 were answered");
        run(SECOND);
        assertFalse(looks.getFirst().isBusy);
        assertTrue(begun() - answered < 5, "only those taken before the first measurement may end too late");
        assertTrue(requests.size() < 10 * outcomes.size(), requests.size() + " requests");
        outcomes.stream().filter(CompletableFuture::isCompletedExceptionally)
            .map(outcome -> outcome.exceptionNow().getMessage())
            .forEach(line -> assertTrue(line.contains("it is overloaded") && line.lines().count() == 1, line));
    }

    @Test
    void refusedCallersComeBackApartAndEverMoreSlowly() {
        members.forEach(member -> member.readsHang = true);
        members.forEach(member -> LongStream.rangeClosed(1, 4096).forEach(number -> member.ask(
            ClientGrant.WITHOUT_KEYS, new PortRequest(1, ScriptedMember.GROUP, OptionalLong.of(5), 0,
                PortRequest.decode(echo("x", 7, number)).body()).encode())));
        IntStream.range(0, 100).forEach(i -> askWithoutWindow(Reading.ANYWHERE, 60 * SECOND));
        run(20 * TIMEOUT_NS);
        assertEquals(requests.size() - 99, requests.stream().map(Sent::atNs).distinct().count());
        assertTrue(requests.size() < 100 * 18, requests.size() + " requests");
    }

    @Test
    void unwatchedRepetitionsBackOffWhileThePortLives() {
        dropsTickets = true;
        leader.readsHang = true;
        query(Reading.LEADER, 60 * SECOND);
        run(30 * TIMEOUT_NS);
        assertTrue(leader.readings.size() <= 4, leader.readings.size() + " copies");
        unreachable.add(0);
        run(2 * TIMEOUT_NS);
        unreachable.clear();
        leader.readsHang = false;
        run(3 * TIMEOUT_NS);
        assertEquals(1, answered);
    }

    @Test
    void copiesWithoutTicketsAreDroppedOnceTheyHaveWaited() {
        queriesTake(2 * SECOND);
        final byte[] copy = new PortRequest(1, ScriptedMember.GROUP, OptionalLong.of(5), 0,
            PortRequest.decode(echo("x", 7, 1)).body()).encode();
        final List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            answers.add(leader.ask(ClientGrant.WITHOUT_KEYS, copy));
            run(TIMEOUT_NS);
        }
        run(20 * SECOND);
        assertEquals(1, answers.stream()
            .filter(answer -> PortAnswer.decode(answer.resultNow()).result().status() == Result.Status.DONE).count());
    }

    @Test
    @Tag("fuzz")
    void malformedKeepAlivesAreRefused() {
        final byte[] sample = KeepAlive.of(3, List.of(1L, 2L, 300L, Long.MAX_VALUE)).encode();
        assertTrue(KeepAlive.decode(sample).has(300) && KeepAlive.decode(sample).has(Long.MAX_VALUE));
        assertFalse(KeepAlive.decode(sample).has(3));
        Fuzzer.of("roll-calls", input -> KeepAlive.decode(input) != null).refusal(MalformedException.class)
            .run(List.of(sample), 5_000);
    }
}
