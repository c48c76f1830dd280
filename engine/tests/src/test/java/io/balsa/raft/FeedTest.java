package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import io.balsa.raft.Feed.Position;
import io.balsa.raft.shared.Foundings;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StateMachine;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The feed, one situation a test. Node 1 leads, and a snapshot empties the log. */
class FeedTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final int MUCH = 1 << 20;
    private static final byte[] COMMAND = {1, 2, 3};

    private final Map<Integer, Ledger> ledgers = new HashMap<>();
    private final AgentGroup group =
        new AgentGroup(3, 256, 16 << 10, 1 << 20, this::ledger, AgentGroup.MANUAL_SNAPSHOTS);

    private Ledger ledger(int id) {
        ledgers.put(id, new Ledger(0));
        return ledgers.get(id);
    }

    private StateMachine<Long> withSessions(int id) {
        return ExactlyOnce.of(ledger(id), Codec.LONG);
    }

    private void start(IntFunction<StateMachine<Long>> machine) {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine.apply(id), MemoryStorage::foundedToday);
        }
        group.elect(1);
        group.runsFor(200);
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private void commit(int commands, int bytes) {
        AgentGroup.offer(group.agent(1), commands, bytes);
        group.runsFor(100);
    }

    private Feed.Batch<byte[]> batch(int id, Position from, int maxBytes) {
        final Feed<byte[]> answer = await(group.agent(id).feed(from, maxBytes, Duration.ZERO));
        if (answer instanceof Feed.Batch<byte[]> batch) {
            return batch;
        }
        throw new AssertionError(answer);
    }

    private static List<Long> indexes(Feed.Batch<byte[]> batch) {
        return batch.entries().stream().map(Feed.Entry::index).toList();
    }

    private void assertGone(String words, int id, Position from) {
        final String reason = assertInstanceOf(Feed.Gone.class, await(group.agent(id).feed(from, MUCH, LONG))).reason();
        assertTrue(reason.contains(words), reason);
    }

    private void assertRefused(String words, CompletableFuture<Feed<byte[]>> answer) {
        group.runsUntil(answer::isDone, "a refusal");
        assertTrue(answer.exceptionNow().getMessage().contains(words), answer.exceptionNow().getMessage());
    }

    private long founding(int id) {
        return group.agent(id).status().members().membership().founding();
    }

    /** Starts a group one level below that of the founding's id, and then programs that know it. */
    private void startBelowFounding() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, ledger(id), storage -> storage.reopenedAtLevel(Levels.FOUNDING - 1));
        }
        group.elect(1);
        group.runsFor(200);
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.upgrade())));
        commit(3, 1);
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, ledger(id), storage -> storage.reopenedAtLevel(Levels.FOUNDING));
        }
        group.elect(1);
        group.runsFor(200);
    }

    @Test
    void aPositionOfAnEarlierFoundingIsGone() {
        start(this::ledger);
        commit(3, 1);
        final Position first = batch(1, Position.START, 1).next();
        assertNotEquals(MemoryStorage.CLUSTER, first.clusterId(), "the earliest position names the founding");
        final long earlier = Foundings.idOf(MemoryStorage.CLUSTER, ~first.clusterId());
        assertGone("founded anew", 2, new Position(earlier, first.index(), first.term()));
    }

    @Test
    void aGroupWithoutAnIdRefusesThatOfAnEarlierFounding() {
        startBelowFounding();
        assertGone("founded anew", 1, new Position(Foundings.idOf(MemoryStorage.CLUSTER, 7), 1, 1));
        assertGone("founded anew", 2, new Position(Foundings.idOf(MemoryStorage.CLUSTER, 8), 1_000, 9));
    }

    @Test
    void aStoredPositionOutlivesTheUpgradeAndTheIdOutlivesChangesAndRestarts() {
        startBelowFounding();
        final Position stored = batch(2, Position.START, MUCH).next();
        assertEquals(MemoryStorage.CLUSTER, stored.clusterId());
        await(group.agent(1).change(Change.upgrade()));
        commit(1, 1);
        final Feed.Batch<byte[]> next = batch(3, stored, MUCH);
        assertEquals(List.of(ledgers.get(1).entries().getLast()), indexes(next));
        assertNotEquals(MemoryStorage.CLUSTER, next.next().clusterId());
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).setLease(Duration.ofMillis(1))));
        group.runsFor(100);
        await(group.agent(3).takeSnapshot());
        group.restarts(3, ledger(3));
        assertEquals(next.next().clusterId(), founding(3));
    }

    @Test
    void aMemberThatHasNotLearntTheIdKeepsASoundPositionWaiting() {
        startBelowFounding();
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.upgrade())));
        final Position early = batch(1, Position.START, 1).next();
        assertEquals(List.of(founding(1), Membership.NO_FOUNDING), List.of(early.clusterId(), founding(3)));
        assertEquals(new Feed.Batch<>(List.of(), early),
            await(group.agent(3).feed(early, MUCH, Duration.ofSeconds(1))));
        final CompletableFuture<Feed<byte[]>> waiting = group.agent(3).feed(early, MUCH, LONG);
        group.network.heal();
        assertInstanceOf(Feed.Batch.class, await(waiting));
        assertEquals(indexes(batch(1, early, MUCH)), indexes((Feed.Batch<byte[]>) waiting.join()));
    }

    @Test
    void aPositionOfOneMemberIsValidAtTheOthers() {
        start(this::ledger);
        commit(5, 1_000);
        final Feed.Batch<byte[]> first = batch(1, Position.START, 2_500);
        final Feed.Batch<byte[]> second = batch(2, first.next(), 1);
        final Feed.Batch<byte[]> third = batch(3, second.next(), MUCH);
        final List<Long> all = ledgers.get(1).entries();
        assertEquals(List.of(all.subList(0, 2), all.subList(2, 3), all.subList(3, 5)),
            List.of(indexes(first), indexes(second), indexes(third)));
        assertEquals(new Position(founding(1), all.getLast(), group.agent(1).status().term()), third.next());
    }

    @Test
    void aConsumerWaitsForTheNextCommandOrForItsTime() {
        start(this::ledger);
        final Position end = batch(2, Position.START, MUCH).next();
        final CompletableFuture<Feed<byte[]>> brief = group.agent(2).feed(end, MUCH, Duration.ofMillis(50));
        final CompletableFuture<Feed<byte[]>> ahead = group.agent(2).feed(Position.after(end.index() + 1), MUCH, LONG);
        group.runsFor(49);
        assertFalse(brief.isDone());
        group.runsFor(2);
        assertEquals(new Feed.Batch<byte[]>(List.of(), end), brief.getNow(null));
        commit(2, 1);
        assertEquals(List.of(end.index() + 2), indexes((Feed.Batch<byte[]>) ahead.getNow(null)));
    }

    @Test
    void anEntryThatIsNotCommittedStaysOut() {
        start(this::ledger);
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        commit(1, 1);
        assertEquals(group.agent(1).status().appliedIndex() + 1, group.log(1).lastIndex());
        assertEquals(List.of(), batch(1, Position.START, MUCH).entries());
    }

    @Test
    void consumersTakeTurnsWithinTheBytesOfACycle() {
        start(this::ledger);
        commit(40, 16 << 10);
        final CompletableFuture<Feed<byte[]>> large = group.agent(1).feed(Position.START, MUCH, LONG);
        final CompletableFuture<Feed<byte[]>> small = group.agent(1).feed(Position.START, 20_000, LONG);
        group.cycle();
        group.cycle();
        assertTrue(small.isDone());
        for (int cycles = 2; cycles < 9; cycles++) {
            group.cycle();
        }
        assertFalse(large.isDone());
        assertEquals(ledgers.get(1).entries(), indexes((Feed.Batch<byte[]>) await(large)));
    }

    @Test
    void aPositionBelowTheLogIsGoneAtThatMemberOnly() {
        start(this::ledger);
        commit(3, 1);
        final long base = await(group.agent(1).takeSnapshot());
        commit(1, 1);
        assertGone("log begins at " + (base + 1), 1, Position.after(base - 1));
        assertEquals(List.of(base + 1), indexes(batch(1, Position.after(base), MUCH)));
        assertEquals(List.of(base, base + 1), indexes(batch(2, Position.after(base - 1), MUCH)));
    }

    @Test
    void aPositionOfAnotherClusterOrHistoryIsGone() {
        start(this::ledger);
        final Position end = batch(1, Position.START, MUCH).next();
        assertGone("is of cluster", 1, new Position(~end.clusterId(), end.index(), end.term()));
        assertGone("history lacks", 1, new Position(end.clusterId(), end.index(), end.term() + 1));
        group.elect(2);
        assertGone("history lacks", 2, new Position(end.clusterId(), end.index() + 100, end.term()));
    }

    @Test
    void eachEntryHasItsOwnTermSoThatAPositionWithinABatchIsChecked() {
        start(this::ledger);
        commit(1, 1);
        final long before = group.agent(1).status().term();
        group.elect(2);
        AgentGroup.offer(group.agent(2), 1, 1);
        group.runsFor(100);
        final Feed.Batch<byte[]> batch = batch(3, Position.START, MUCH);
        assertEquals(List.of(before, group.agent(2).status().term()),
            batch.entries().stream().map(Feed.Entry::term).toList());
        final Feed.Entry<byte[]> first = batch.entries().getFirst();
        assertEquals(indexes(batch).subList(1, 2),
            indexes(batch(1, new Position(batch.next().clusterId(), first.index(), first.term()), MUCH)));
    }

    @Test
    void commandsOfSessionsAreKnownFromEnableFeedOn() {
        start(this::withSessions);
        commit(1, 1);
        await(group.agent(1).submit(COMMAND, LONG)).orElseThrow();
        final Feed.Batch<byte[]> before = batch(1, Position.START, MUCH);
        assertEquals(ledgers.get(1).entries().subList(0, 1), indexes(before));
        assertGone("call enableFeed", 1, before.next());
        final long knownFrom = await(group.agent(2).enableFeed(LONG)).orElseThrow();
        assertEquals(knownFrom, await(group.agent(3).enableFeed(LONG)).orElseThrow());
        await(group.agent(1).submit(COMMAND, LONG)).orElseThrow();
        assertGone("call enableFeed", 1, before.next());
        assertEquals(ledgers.get(1).entries().subList(2, 3), indexes(batch(1, Position.after(knownFrom), MUCH)));
    }

    @Test
    void repeatedExpiredAndOvertakingCommandsStayOutAlsoAfterARestart() {
        start(this::withSessions);
        await(group.agent(1).enableFeed(LONG)).orElseThrow();
        final long session = await(group.agent(1).openSession(LONG)).orElseThrow();
        final long base = await(group.agent(1).takeSnapshot());
        for (final CommandId id : List.of(new CommandId(session, 1), new CommandId(session, 1),
            new CommandId(session, 3, 1), new CommandId(session, 2), new CommandId(session + 2, 1),
            new CommandId(session, 1), new CommandId(session, 3))) {
            await(group.access(1).submitInOrder(id, COMMAND, LONG));
        }
        assertEquals(List.of(base + 1, base + 4, base + 7), indexes(batch(1, Position.after(base), MUCH)));
        group.restarts(1, withSessions(1));
        group.runsUntil(() -> ledgers.get(1).entries().size() == 3, "node 1 replays its log");
        assertEquals(ledgers.get(1).entries(), indexes(batch(1, Position.after(base), MUCH)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyOfATimedMachineReachesTheSameState(boolean countsLifetimes) {
        final List<Alarms> members = Stream.generate(() -> new Alarms(countsLifetimes)).limit(3).toList();
        members.forEach(member -> member.setClock(1_000_000));
        start(id -> members.get(id - 1));
        for (int step = 1; step <= 5; step++) {
            final long clockMs = 1_000_000 + 5_000L * step;
            members.forEach(member -> member.setClock(clockMs));
            group.agent(1).offer(new UnsafeBuffer(new byte[] {(byte) (25 * step)}), 0, 1, new AgentGroup.Answers());
            group.runsFor(100);
        }
        group.runsFor(500);
        final Alarms copy = new Alarms(countsLifetimes);
        final Feed<byte[]> mapped = batch(2, Position.START, MUCH).map(byte[]::clone);
        for (final Feed.Entry<byte[]> entry : ((Feed.Batch<byte[]>) mapped).entries()) {
            switch (entry) {
                case Feed.Time<byte[]> time -> time.tell(copy);
                case Feed.Command<byte[]>(long index, long term, byte[] bytes) ->
                    copy.apply(index, term, new UnsafeBuffer(bytes), 0, bytes.length);
            }
        }
        assertTrue(copy.rung() >= 4);
        assertEquals(List.of(members.get(1).now(), members.get(1).stateHash()), List.of(copy.now(), copy.stateHash()));
    }

    @Test
    void aMemberThatCannotServeSaysWhy() {
        start(this::ledger);
        final Position far = Position.after(1_000);
        final List<CompletableFuture<Feed<byte[]>>> waiting =
            Stream.generate(() -> group.agent(2).feed(far, MUCH, LONG)).limit(1024).toList();
        assertRefused("1024 requests wait", group.agent(2).feed(far, MUCH, LONG));
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(3))));
        group.runsUntil(() -> group.agent(3).status().removed(), "node 3 knows of its removal");
        assertRefused("was removed", group.agent(3).feed(far, MUCH, LONG));
        group.agent(2).close();
        assertRefused("has stopped", waiting.getFirst());
        assertRefused("has stopped", group.agent(2).feed(far, MUCH, LONG));
    }

    @Test
    void wrongArgumentsAreRefusedInOneLine() {
        assertEquals("maxBytes: at least 1, such as 1 << 20, not 0", assertThrows(IllegalArgumentException.class,
            () -> group.agent(1).feed(Position.START, 0, LONG)).getMessage());
        assertThrows(IllegalArgumentException.class, () -> Position.after(-1));
    }
}
