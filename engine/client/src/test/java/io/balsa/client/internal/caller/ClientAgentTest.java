package io.balsa.client.internal.caller;

import static io.balsa.client.internal.port.ScriptedMember.TIMEOUT_NS;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.internal.Schedule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plays a client against the ports a, b and c in virtual time. At first a leads, and the others name it. */
@SuppressWarnings("FutureReturnValueIgnored") // a later outcome, or what the ports saw, tells of the earlier ones
class ClientAgentTest {
    private static final long HOP_NS = 1_000_000;
    private static final long LONG_NS = 20 * TIMEOUT_NS;
    private static final long CLUSTER = 5;

    private final Schedule schedule = new Schedule();
    /** A port that is missing here is silent. */
    private final Map<String, ScriptedMember> ports = new HashMap<>();
    private final ScriptedMember a = start("a", CLUSTER);
    private final ScriptedMember b = start("b", CLUSTER);
    private final ScriptedMember c = start("c", CLUSTER);
    private final List<String> asked = new ArrayList<>();
    private String transferring = "";
    /** How long the answers of the port {@code transferring} wait behind its long messages. */
    private long queuedNs;
    private String blocked = "";
    private ClientAgent agent = client("a", "b", "c");

    ClientAgentTest() {
        b.follow("a:1");
        c.follow("a:1");
    }

    private ScriptedMember start(String host, long clusterId) {
        ports.put(host, new ScriptedMember(clusterId, Codec.of(Codec.STRING::encode, bytes -> {
            final String command = Codec.STRING.decode(bytes);
            return command.equals("bad") ? null : command;
        })));
        return ports.get(host);
    }

    private ClientAgent client(String... hosts) {
        return new ClientAgent(List.of(hosts).stream().map(host -> new Endpoint(host, 1)).toList(),
            ScriptedMember.GROUP, new Wire() {
                @Override
                public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
                    final int operation = PortRequest.decode(request).operation();
                    if (operation != KeepAlive.OPERATION && operation != PortOperation.CLOSE_WATCH) {
                        asked.add(port.host());
                    }
                    if (queuedNs > 0 && isTransferring(port)) {
                        final CompletableFuture<byte[]> arrival = new CompletableFuture<>();
                        arrival.thenAccept(onAnswer);
                        ports.get(port.host()).ask(ClientGrant.WITHOUT_KEYS, request)
                            .thenAccept(answer -> schedule.after(queuedNs, () -> arrival.complete(answer)));
                        return () -> arrival.cancel(false);
                    }
                    schedule.after(HOP_NS, () -> Optional.ofNullable(ports.get(port.host()))
                        .ifPresent(member -> member.ask(ClientGrant.WITHOUT_KEYS, request).thenAccept(onAnswer)));
                    return () -> {};
                }

                @Override
                public boolean isTransferring(Endpoint port) {
                    return port.host().equals(transferring);
                }

                @Override
                public Optional<String> unreachableReason(Endpoint port) {
                    return Optional.of(port + " is blocked").filter(why -> port.host().equals(blocked));
                }
            }, schedule::now, new SplittableRandom(1));
    }

    private <T> CompletableFuture<T> await(CompletableFuture<T> outcome) {
        final long endNs = schedule.now() + 10 * LONG_NS;
        for (agent.doWork(); !outcome.isDone(); agent.doWork()) {
            assertTrue(schedule.now() < endNs, "it hangs");
            schedule.runNext(Math.min(endNs, agent.dueNs()));
        }
        return outcome;
    }

    private CompletableFuture<LookOutcome.Seen<byte[]>> query(Reading reading) {
        asked.clear();
        return await(agent.query("echo", new byte[] {'x'}, reading, LONG_NS));
    }

    private StreamAgent<String> stream() {
        final StreamAgent<String> stream = await(agent.openStream(Codec.STRING, LONG_NS)).join();
        asked.clear();
        return stream;
    }

    /** Returns a stream that has seen a short reply, and so has its whole window. */
    private StreamAgent<String> usedStream() {
        final StreamAgent<String> stream = stream();
        await(submit(stream, "first"));
        asked.clear();
        return stream;
    }

    private CompletableFuture<SubmitOutcome<String>> submit(StreamAgent<String> stream, String command) {
        return stream.submit(Codec.STRING.encode(command), Duration.ofNanos(LONG_NS));
    }

    private static void assertFails(String words, CompletableFuture<?> outcome) {
        final String message = outcome.exceptionNow().getMessage();
        assertTrue(message.contains(words) && message.lines().count() == 1, message);
    }

    @Test
    void eachReadingReachesTheMember() {
        final List<Reading> all = List.of(Reading.LEADER, Reading.LEASE, Reading.ANYWHERE,
            Reading.atMost(Duration.ofMillis(7)), Reading.STALE);
        all.forEach(reading -> assertArrayEquals(new byte[] {'x'}, query(reading).join().value()));
        assertEquals(all, a.readings);
        assertNull(await(agent.query("echo", new byte[0], Reading.STALE, LONG_NS)).join().value());
    }

    @Test
    void aFollowerLeadsTheClientToAPortThatItWasNotGiven() {
        agent = client("b");
        query(Reading.LEADER).join();
        assertEquals(List.of("b", "a"), asked);
        assertEquals(2 * HOP_NS, schedule.now());
        query(Reading.STALE).join();
        assertEquals(List.of("a"), asked);
    }

    @Test
    void withoutAdvertisedPortsTheClientMovesOnUntilItMeetsTheLeader() {
        b.follow("");
        c.follow("");
        agent = client("b", "c", "a");
        for (final String expected : List.of("b", "c", "a", "a")) {
            query(Reading.ANYWHERE).join();
            assertEquals(List.of(expected), asked);
        }
    }

    @Test
    void aLeaderThatOnlyTheClientCannotReachCostsOneTimeout() {
        ports.remove("a");
        for (int i = 0; i < 10; i++) {
            query(Reading.ANYWHERE).join();
        }
        assertEquals(TIMEOUT_NS + 10 * HOP_NS, schedule.now());
    }

    @Test
    void theGapAfterTheLeadersDeathIsBelowThreeTimeouts() {
        query(Reading.LEADER).join();
        final long diedNs = schedule.now();
        ports.remove("a");
        schedule.after(2 * TIMEOUT_NS + 10 * HOP_NS, () -> { // a late election; until then both name the dead leader
            c.leadership = a.leadership;
            b.follow("c:1");
        });
        query(Reading.LEADER).join();
        assertTrue(schedule.now() - diedNs < 2.5 * TIMEOUT_NS, asked + " took " + (schedule.now() - diedNs));
    }

    @Test
    void aLongAnswerOnItsWayIsWaitedFor() {
        ports.remove("a");
        transferring = "a";
        schedule.after(5 * TIMEOUT_NS - HOP_NS, () -> transferring = "");
        query(Reading.ANYWHERE).join();
        assertEquals(List.of("a", "b"), asked);
        assertEquals(5 * TIMEOUT_NS + HOP_NS, schedule.now());
    }

    @Test
    void aStaleQueryPassesOverAMemberThatIsBehindAnEarlierAnswer() {
        await(submit(stream(), "one"));
        ports.remove("a");
        b.index = 100;
        c.index = 101;
        assertEquals(101, query(Reading.STALE).join().index());
    }

    @Test
    void aRestoredGroupRefusesBeforeItSubmits() {
        final StreamAgent<String> stream = stream();
        final List<ScriptedMember> restored = List.of(start("a", 6), start("b", 6), start("c", 6));
        assertEquals(new SubmitOutcome.Unknown<>(Cause.STOPPED), await(submit(stream, "one")).join());
        assertTrue(stream.failure().orElseThrow().contains("has cluster id 6, and this client began with 5"));
        restored.forEach(member -> assertEquals(List.of(), member.submitted));
    }

    @Test
    void aLateAnswerOfAnotherClusterCountsForNothing() {
        final CompletableFuture<Feed<byte[]>> late = new CompletableFuture<>();
        start("a", 6).feeds = position -> late;
        b.feeds = position -> new CompletableFuture<>();
        c.feeds = b.feeds;
        final CompletableFuture<Feed<byte[]>> feed = agent.feed(Feed.Position.START, 100, 0);
        await(agent.requester().askOnly(new Endpoint("b", 1), PortOperation.OPEN_STREAM, new byte[0], LONG_NS));
        late.complete(new Feed.Batch<>(List.of(), new Feed.Position(6, 3, 1)));
        assertFalse(feed.isDone());
    }

    @Test
    void anEmptyMemberWithoutALeaderPinsNoId() {
        start("a", 6).leadership = new Leadership(0, 0, -1, "", Levels.FIRST);
        stream();
        assertEquals(CLUSTER, agent.requester().clusterId().orElseThrow());
    }

    @Test
    void aMemberWithoutALeaderPinsItsIdByShowingState() {
        a.leadership = new Leadership(0, 1, -1, "", Levels.newest());
        query(Reading.STALE).join();
        assertEquals(CLUSTER, agent.requester().clusterId().orElseThrow());
    }

    @Test
    void aMemberThatKnowsOfARivalShowsNewClientsNoState() {
        final ScriptedMember wrong = start("a", 6);
        wrong.leadership = new Leadership(0, 1, -1, "", Levels.newest());
        wrong.group.setFate(new GroupFate() {
            @Override
            public Optional<String> rival() {
                return Optional.of("the others have cluster id 5");
            }
        });
        query(Reading.STALE).join();
        assertEquals(CLUSTER, agent.requester().clusterId().orElseThrow());
    }

    @Test
    void aGroupThatLacksWhatTheClientHasSeenGivesItNoSession() {
        a.index = 53;
        query(Reading.ANYWHERE).join();
        final ScriptedMember foundedAgain = start("a", CLUSTER);
        assertFails("at entry 10, and this client has seen 53", await(agent.openStream(Codec.STRING, LONG_NS)));
        assertEquals(List.of(77L), foundedAgain.closed);
    }

    @Test
    void onePortOfAnotherGroupEndsNothing() {
        final StreamAgent<String> stream = stream();
        start("a", 6);
        assertEquals("one", await(submit(stream, "one")).join().orElseThrow());
    }

    @Test
    void whatCannotBeServedSaysWhy() {
        assertFails("answers no query sum", await(agent.query("sum", new byte[0], Reading.STALE, LONG_NS)));
        assertTrue(schedule.now() < TIMEOUT_NS);
        assertFails("cannot be read", await(agent.query("repeat", new byte[0], Reading.STALE, LONG_NS)));
        assertFails("query repeat threw", await(agent.query("repeat", Codec.LONG.encode(-1L), Reading.STALE, LONG_NS)));
        assertFails("ask for less", await(agent.query("repeat", Codec.LONG.encode(5L << 20), Reading.STALE, LONG_NS)));
        assertFails("is too long", await(agent.query("echo", new byte[5 << 20], Reading.STALE, LONG_NS)));
        ports.values().forEach(member -> member.leadership = new Leadership(0, 1, 0, "", Levels.EXACT_RECORDS));
        assertFails("start all its founders", await(agent.openStream(Codec.STRING, LONG_NS)));
        ports.clear();
        assertFails("no port of [a:1, b:1, c:1] answered within 6000 ms", query(Reading.STALE));
        blocked = "b";
        assertFails("; b:1 is blocked", query(Reading.STALE));
        agent.end("the client is closed");
        assertFails("the client is closed", query(Reading.STALE));
    }

    @Test
    void aPortThatKnowsTooLowALevelSendsAStreamOnAtOnce() {
        b.leadership = new Leadership(0, 1, 1, "a:1", Levels.FIRST);
        agent = client("b", "a");
        await(agent.openStream(Codec.STRING, LONG_NS)).join();
        assertEquals(List.of("b", "a"), asked);
        assertTrue(schedule.now() < TIMEOUT_NS);
    }

    @Test
    void aStreamOpensAfterAnUpgradeWithinItsTimeout() {
        ports.values().forEach(member -> member.leadership = new Leadership(0, 1, 0, "", Levels.EXACT_RECORDS));
        schedule.after(LONG_NS * 3 / 4, () -> a.leadership = new Leadership(0, 1, 0, "", Levels.newest()));
        stream();
        assertTrue(schedule.now() >= LONG_NS * 3 / 4);
    }

    @Test
    void aFullWindowLeavesInFewRequests() {
        final StreamAgent<String> stream = usedStream();
        final List<CompletableFuture<SubmitOutcome<String>>> outcomes = new ArrayList<>();
        for (int i = 0; i < StreamAgent.WINDOW; i++) {
            outcomes.add(submit(stream, "c" + i));
            agent.doWork();
        }
        await(outcomes.getLast());
        assertEquals(8, asked.size()); // four single commands, three batches of 256, and the rest
        assertEquals(LongStream.rangeClosed(1, 1 + StreamAgent.WINDOW).boxed().toList(),
            a.submitted.stream().map(CommandId::sequence).toList());
        IntStream.range(0, outcomes.size()).forEach(i -> assertEquals("c" + i, outcomes.get(i).join().orElseThrow()));
    }

    @Test
    void aMembersRejectionOnlyMeansTryElsewhere() {
        final StreamAgent<String> stream = stream();
        a.outcomes = (id, command) -> new SubmitOutcome.Rejected<>(Reason.STOPPED);
        assertEquals(new SubmitOutcome.Applied<>(101, "one"), await(submit(stream, "one")).join());
        assertEquals(List.of("a", "b"), asked);
    }

    @Test
    void commandsBehindTheAnsweredOnesAreSentAgain() {
        final StreamAgent<String> stream = stream();
        a.outcomes = (id, command) -> a.submitted.size() == 2 ? new SubmitOutcome.Rejected<>(Reason.OVERLOADED)
            : b.outcomes.apply(id, command);
        submit(stream, "one");
        final CompletableFuture<SubmitOutcome<String>> two = submit(stream, "two");
        await(submit(stream, "three"));
        assertEquals("two", two.join().orElseThrow());
        assertEquals(List.of(1L, 2L, 2L, 3L), a.submitted.stream().map(CommandId::sequence).toList());
    }

    @Test
    void aRepetitionLeavesOutWhatIsAnsweredAndKeepsTheSequences() {
        final StreamAgent<String> stream = usedStream();
        final List<String> names = List.of("first", "1", "2", "3", "4", "5", "6");
        ports.clear();
        submit(stream, "1");
        submit(stream, "2");
        submit(stream, "3");
        submit(stream, "4");
        agent.doWork(); // this batch is lost
        schedule.runNext(schedule.now() + HOP_NS);
        ports.put("a", a);
        await(submit(stream, "5")); // answered, as if a copy of the first batch had been applied
        a.outcomes = (id, command) -> a.submitted.size() == 3 ? new SubmitOutcome.Unknown<>(Cause.TIMEOUT)
            : b.outcomes.apply(id, command);
        assertEquals(new SubmitOutcome.Applied<>(107, "6"), await(submit(stream, "6")).join());
        for (int i = 0; i < a.submitted.size(); i++) {
            assertEquals(names.get((int) a.submitted.get(i).sequence() - 1), Codec.STRING.decode(a.commands.get(i)));
        }
    }

    /** A port that has seen no reply of a session takes only the first eight commands that are unanswered. */
    @Test
    void aPortThatTakesNoneOfABatchGetsAllUnansweredCommandsUnderTheirSequences() {
        final StreamAgent<String> stream = usedStream();
        ports.clear();
        for (int sequence = 2; sequence <= 9; sequence++) {
            submit(stream, "#" + sequence);
        }
        agent.doWork(); // this batch is lost
        schedule.runNext(schedule.now() + HOP_NS);
        ports.put("a", a);
        await(submit(stream, "#10")); // answered, as if a copy of the lost batch had been applied
        final ScriptedMember restarted = start("a", CLUSTER);

        assertEquals(new SubmitOutcome.Applied<>(111, "#11"), await(submit(stream, "#11")).join());
        assertEquals(List.of(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 11L),
            restarted.submitted.stream().map(CommandId::sequence).toList());
        assertEquals(restarted.submitted.stream().map(id -> "#" + id.sequence()).toList(),
            restarted.commands.stream().map(Codec.STRING::decode).toList());
    }

    @Test
    void manyCommandsLeaveWithoutWaitingForTheAnswersToAFew() {
        final StreamAgent<String> stream = usedStream();
        for (int i = 0; i < 4 + 255; i++) {
            submit(stream, "one");
            agent.doWork();
        }
        assertEquals(4, asked.size());
        final CompletableFuture<SubmitOutcome<String>> last = submit(stream, "last");
        agent.doWork();
        assertEquals(5, asked.size());
        assertEquals("last", await(last).join().orElseThrow());
    }

    @Test
    void anExpiredSessionEndsTheStream() {
        final StreamAgent<String> stream = stream();
        a.outcomes = (id, command) -> new SubmitOutcome.Unknown<>(Cause.SESSION_EXPIRED);
        submit(stream, "one");
        assertEquals(new SubmitOutcome.Unknown<>(Cause.SESSION_EXPIRED), await(submit(stream, "two")).join());
        assertTrue(stream.hasEnded());
    }

    @Test
    void aCommandThatThePortCannotReadEndsTheStreamAndReachesNoLog() {
        final StreamAgent<String> stream = stream();
        final CompletableFuture<SubmitOutcome<String>> before = submit(stream, "one");
        assertEquals(new SubmitOutcome.Unknown<>(Cause.STOPPED), await(submit(stream, "bad")).join());
        assertEquals(new SubmitOutcome.Unknown<>(Cause.STOPPED), before.join());
        assertTrue(stream.failure().orElseThrow().contains("a command cannot be read"));
        assertEquals(List.of(), a.submitted);
    }

    @Test
    void repliesThatFillSeveralMessagesArriveAndOneThatFitsNoneIsGone() {
        final StreamAgent<String> stream = stream();
        a.outcomes = (id, command) -> new SubmitOutcome.Applied<>(id.sequence(),
            command.length == 0 ? null : "x".repeat((command[0] - '0') << 20));
        final List<CompletableFuture<SubmitOutcome<String>>> outcomes =
            List.of(submit(stream, "3"), submit(stream, "2"), submit(stream, "5"), submit(stream, ""));
        assertEquals(new SubmitOutcome.Applied<>(4, null), await(outcomes.getLast()).join());
        assertEquals(3 << 20, outcomes.get(0).join().orElseThrow().length());
        assertEquals(2 << 20, outcomes.get(1).join().orElseThrow().length());
        assertEquals(new SubmitOutcome.Unknown<>(Cause.REPLY_GONE), outcomes.get(2).join());
    }

    @Test
    void largeRepliesNarrowTheWindowAndNoCommandIsSentTwice() {
        final StreamAgent<String> stream = stream();
        final String reply = "x".repeat(400_000);
        a.outcomes = (id, command) -> new SubmitOutcome.Applied<>(id.sequence(), reply);
        await(IntStream.range(0, 60).mapToObj(i -> submit(stream, "c")).toList().getLast()).join().orElseThrow();
        assertEquals(60, a.submitted.size());
        assertEquals(9, a.submitted.stream().mapToLong(id -> id.sequence() - id.firstUnanswered()).max().orElseThrow());
    }

    @Test
    void repliesThatTripleStillFitTheirAnswersAndNoCommandIsSentTwice() {
        final StreamAgent<String> stream = stream();
        a.outcomes = (id, command) -> new SubmitOutcome.Applied<>(1, "x".repeat(command.length * 400_000));
        await(submit(stream, "c"));
        await(IntStream.range(0, 6).mapToObj(i -> submit(stream, "ccc")).toList().getLast()).join().orElseThrow();
        assertEquals(7, a.submitted.size());
    }

    /** Submits a command whose answer a holds back during a transfer, and whose reply the other members lack. */
    private CompletableFuture<SubmitOutcome<String>> submitBehindATransfer(StreamAgent<String> stream) {
        a.commandsHang = true;
        transferring = "a";
        b.outcomes = (id, command) -> new SubmitOutcome.Unknown<>(Cause.REPLY_GONE);
        c.outcomes = b.outcomes;
        return stream.submit(new byte[1], Duration.ofHours(1));
    }

    @ParameterizedTest
    @CsvSource({"5, a", "25, ab"})
    void aReplyIsAwaitedFromThePortThatIsSendingEvenIfItIsGoneElsewhere(int timeouts, String askedPorts) {
        final CompletableFuture<SubmitOutcome<String>> outcome = submitBehindATransfer(stream());
        schedule.after(2 * HOP_NS, () -> ports.remove("a")); // its keep-alives are queued too
        schedule.after(timeouts * TIMEOUT_NS,
            () -> a.futures.getFirst().complete(new SubmitOutcome.Applied<>(1, "late")));
        assertEquals("late", await(outcome).join().orElseThrow());
        assertEquals(askedPorts, String.join("", asked));
    }

    @Test
    void aPortThatSendsWithoutEndIsAwaitedForFortyTimeouts() {
        final CompletableFuture<SubmitOutcome<String>> outcome = submitBehindATransfer(stream());
        ports.remove("a");
        assertEquals(new SubmitOutcome.Unknown<>(Cause.REPLY_GONE), await(outcome).join());
        assertEquals(20 + 20, schedule.now() / TIMEOUT_NS);
    }

    @Test
    void aBatchThatASendingPortHasMissedIsRepeatedAfterOneTimeout() {
        final CompletableFuture<SubmitOutcome<String>> outcome = submitBehindATransfer(stream());
        b.outcomes = a.outcomes;
        ports.remove("a");
        schedule.after(2 * HOP_NS, () -> ports.put("a", a));
        await(outcome).join().orElseThrow();
        assertEquals(1, schedule.now() / TIMEOUT_NS);
    }

    @Test
    void aSendingPortWithoutALeaderIsLeftAfterOneTimeoutAndStillSuppliesALostReply() {
        a.leaderSilenceNs = () -> TIMEOUT_NS;
        final CompletableFuture<SubmitOutcome<String>> outcome = submitBehindATransfer(stream());
        schedule.after(2 * TIMEOUT_NS, () -> assertEquals(List.of("a", "b"), asked));
        schedule.after(5 * TIMEOUT_NS, () -> a.futures.getFirst().complete(new SubmitOutcome.Applied<>(1, "late")));
        assertEquals("late", await(outcome).join().orElseThrow());
    }

    @ParameterizedTest
    @CsvSource({"1, 4, 4", "300000, 0, 1", "300000, 4, 5"})
    void aSendingPortIsLeftOnceTheClientHearsThatItLacksALeader(int commandBytes, int queuedTimeouts, int timeouts) {
        final StreamAgent<String> stream = stream();
        a.leaderSilenceNs = () -> TIMEOUT_NS;
        a.commandsHang = true;
        transferring = "a";
        queuedNs = queuedTimeouts * TIMEOUT_NS;
        await(stream.submit(new byte[commandBytes], Duration.ofHours(1))).join().orElseThrow();
        assertEquals(timeouts, schedule.now() / TIMEOUT_NS);
    }

    @Test
    void anEmptyAnswerCancelsNoEarlierBatchAtAPortThatIsSending() {
        final StreamAgent<String> stream = stream();
        final CompletableFuture<SubmitOutcome<String>> first = submitBehindATransfer(stream);
        agent.doWork();
        submit(stream, "second");
        schedule.after(2 * HOP_NS, () -> a.futures.get(1).complete(new SubmitOutcome.Unknown<>(Cause.TIMEOUT)));
        schedule.after(TIMEOUT_NS, () -> a.futures.getFirst().complete(new SubmitOutcome.Applied<>(1, "late")));
        assertEquals("late", await(first).join().orElseThrow());
    }

    @Test
    void theRestOfAPartlyAnsweredBatchLeavesAtOnceAndTogether() {
        final StreamAgent<String> stream = usedStream();
        final long startNs = schedule.now();
        a.outcomes = (id, command) -> a.submitted.size() == 10 ? new SubmitOutcome.Rejected<>(Reason.OVERLOADED)
            : b.outcomes.apply(id, command);
        await(IntStream.range(0, 100).mapToObj(i -> submit(stream, "c")).toList().getLast()).join().orElseThrow();
        assertEquals(List.of("a", "a"), asked);
        assertEquals(2 * HOP_NS, schedule.now() - startNs);
    }

    @Test
    void aClosingClientFinishesItsCommandsAndClosesTheSessionsAlsoOfAnUnusedStream() {
        final StreamAgent<String> unused = stream();
        final StreamAgent<String> stream = stream();
        final CompletableFuture<SubmitOutcome<String>> last = submit(stream, "last");
        await(agent.closeStreams("the client is closed").left());
        assertEquals("last", last.join().orElseThrow());
        assertEquals(List.of(77L, 77L), a.closed);
        assertEquals(Optional.of("the client is closed"), unused.failure());
    }

    @Test
    void aClosingClientFinishesItsQueriesAndBeginsNoMore() {
        ports.remove("a");
        final CompletableFuture<LookOutcome.Seen<byte[]>> early =
            agent.query("echo", new byte[] {'x'}, Reading.STALE, LONG_NS);
        final ClientAgent.Closing closing = agent.closeStreams("closed");
        assertTrue(agent.query("echo", new byte[] {'y'}, Reading.STALE, LONG_NS).isCompletedExceptionally());
        await(closing.answered());
        assertEquals(Future.State.SUCCESS, early.state());
    }

    @Test
    void aClosingClientGivesBackTheSessionOfAStreamThatWasOpening() {
        agent.openStream(Codec.STRING, LONG_NS);
        await(agent.closeStreams("closed").left());
        assertEquals(List.of(77L), a.closed);
    }

    @Test
    void aSessionIsClosedElsewhereWhenItsMemberIsSilent() {
        usedStream();
        ports.remove("a");
        await(agent.closeStreams("closed").left());
        assertEquals(List.of(77L), b.closed);
    }

    @Test
    void belowLevelEightAClosedStreamGivesUpItsReplies() {
        a.leadership = new Leadership(0, 1, 0, "", Levels.CLOSED_SESSIONS - 1);
        final StreamAgent<String> stream = stream();
        submit(stream, "one");
        submit(stream, "two");
        await(agent.closeStreams("closed").left());
        assertEquals(new CommandId(77, 2, 2), a.submitted.getLast());
        assertEquals(List.of("a", "a", "a"), asked);
    }

    @Test
    void anIdleStreamGivesItsSessionBackAndGoesOn() {
        final StreamAgent<String> stream = usedStream();
        final CompletableFuture<Boolean> later = new CompletableFuture<>();
        schedule.after(LONG_NS, () -> later.complete(true));
        await(later);
        assertEquals(List.of(77L), a.closed);
        a.opening = CompletableFuture.completedFuture(new SubmitOutcome.Applied<>(1_000, 77L));
        assertEquals("second", await(submit(stream, "second")).join().orElseThrow());
        assertEquals(List.of("a", "a", "a"), asked); // to close, to open, and the command
    }

    @Test
    void theFeedIsGoneOnlyWhereNoMemberHasIt() {
        final Feed.Batch<byte[]> batch =
            new Feed.Batch<>(List.of(new Feed.Time<>(3, 7, 1, 2, 4)), new Feed.Position(CLUSTER, 3, 1));
        a.feeds = position -> completedFuture(new Feed.Gone<>("compacted"));
        b.feeds = a.feeds;
        c.feeds = position -> completedFuture(batch);
        assertEquals(batch, await(agent.feed(Feed.Position.START, 100, LONG_NS)).join());
        c.feeds = a.feeds;
        assertEquals(new Feed.Gone<>("compacted"), await(agent.feed(Feed.Position.START, 100, LONG_NS)).join());
        assertTrue(schedule.now() < 2 * TIMEOUT_NS);
        ports.remove("c");
        assertEquals(new Feed.Gone<>("compacted"), await(agent.feed(Feed.Position.START, 100, 0)).join());
    }

    @Test
    void aConsumerThatIsAheadWaitsAndHoldsNoQueryUp() {
        final Feed.Position ahead = Feed.Position.after(1000);
        assertEquals(new Feed.Batch<>(List.of(), ahead), await(agent.feed(ahead, 100, TIMEOUT_NS)).join());
        assertEquals(TIMEOUT_NS, schedule.now());
        assertEquals(10, query(Reading.STALE).join().index());
    }

    @Test
    void aTransferWithAnotherMemberDelaysNoFailover() {
        ports.remove("a");
        transferring = "b";
        query(Reading.ANYWHERE).join();
        assertEquals(TIMEOUT_NS + HOP_NS, schedule.now());
    }

    @Test
    void aBurstOfQueriesEndsNoStream() {
        final StreamAgent<String> stream = stream();
        for (int i = 0; i < OpenCalls.MAX_CALLS; i++) {
            agent.query("echo", new byte[0], Reading.STALE, LONG_NS);
        }
        assertFails("are under way", agent.query("echo", new byte[0], Reading.STALE, LONG_NS));
        assertEquals(new SubmitOutcome.Applied<>(101, "one"), await(submit(stream, "one")).join());
    }

    @Test
    void aCancelledCallIsNotRepeated() {
        ports.clear();
        agent.query("echo", new byte[0], Reading.STALE, LONG_NS).cancel(false);
        agent.openStream(Codec.STRING, LONG_NS).cancel(false);
        agent.feed(Feed.Position.START, 100, LONG_NS).cancel(false);
        schedule.after(2 * TIMEOUT_NS, agent::doWork);
        while (schedule.now() < 2 * TIMEOUT_NS) {
            schedule.runNext(2 * TIMEOUT_NS);
        }
        agent.doWork();
        assertEquals(List.of("a", "a", "a"), asked);
    }

    @Test
    void aStreamLearnsOfARestoreThoughOnePortIsSilent() {
        final StreamAgent<String> stream = stream();
        start("a", 6);
        start("b", 6);
        ports.remove("c");
        assertEquals(new SubmitOutcome.Unknown<>(Cause.STOPPED),
            await(stream.submit(new byte[1], Duration.ofHours(1))).join());
        assertTrue(stream.failure().orElseThrow().contains("has cluster id 6"));
        assertTrue(schedule.now() > 30 * TIMEOUT_NS);
    }

    @Test
    void oneSilentMemberDoesNotHoldGoneBackUntilTheTimeout() {
        a.feeds = position -> completedFuture(new Feed.Gone<>("compacted"));
        b.feeds = a.feeds;
        ports.remove("c");
        assertEquals(new Feed.Gone<>("compacted"), await(agent.feed(Feed.Position.START, 100, 5 * LONG_NS)).join());
        assertTrue(schedule.now() < 12 * TIMEOUT_NS);
    }

    @Test
    void aQuerySeesACommandWhoseReplyIsGone() {
        final StreamAgent<String> stream = stream();
        a.outcomes = (id, command) -> new SubmitOutcome.Unknown<>(Cause.REPLY_GONE);
        a.index = 50;
        c.index = 50;
        assertEquals(new SubmitOutcome.Unknown<>(Cause.REPLY_GONE), await(submit(stream, "one")).join());
        ports.remove("a");
        assertEquals(50, query(Reading.STALE).join().index());
    }

    @Test
    void aStreamHasTheWindowThatItsMemberNames() {
        ports.put("a", new ScriptedMember(CLUSTER, Codec.STRING, 2));
        final StreamAgent<String> stream = stream();
        assertFalse(submit(stream, "one").isDone() || submit(stream, "two").isDone());
        assertEquals(new SubmitOutcome.Rejected<>(Reason.OVERLOADED), submit(stream, "three").resultNow());
    }
}
