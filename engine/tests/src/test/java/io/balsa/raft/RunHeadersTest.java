package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.balsa.raft.Feed.Position;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Test;

/** Where a leader leaves out the header of a command, and where it must not. Node 1 leads. */
class RunHeadersTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final byte[] COMMAND = {1, 2, 3};
    private static final byte NEXT = 9;

    private final Map<Integer, Ledger> ledgers = new HashMap<>();
    private final AgentGroup group =
        new AgentGroup(3, 256, 4 << 10, 1 << 20, this::machine, AgentGroup.MANUAL_SNAPSHOTS);
    private long session;
    private long shownIndex;

    private StateMachine<Long> machine(int id) {
        ledgers.put(id, new Ledger(0));
        return ExactlyOnce.of(ledgers.get(id), Codec.LONG);
    }

    private void start(int level) {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), storage -> storage.foundedToday().reopenedAtLevel(level));
        }
        group.elect(1);
        group.runsFor(200);
        await(group.agent(1).enableFeed(LONG)).orElseThrow();
        session = await(group.agent(3).openSession(LONG)).orElseThrow();
        newEntries();
    }

    private <T> T await(CompletableFuture<T> outcome) {
        assertDoesNotThrow(() -> group.runsUntil(outcome::isDone, "an outcome"));
        return outcome.join();
    }

    private List<CompletableFuture<SubmitOutcome<Long>>> send(int id, long... sequences) {
        return LongStream.of(sequences)
            .mapToObj(sequence -> group.agent(id).submit(new CommandId(session, sequence, 1), COMMAND, LONG)).toList();
    }

    /** Returns the replies, which are the indexes at which the commands were applied. */
    private List<Long> replies(List<CompletableFuture<SubmitOutcome<Long>>> outcomes) {
        return outcomes.stream().map(outcome -> await(outcome).orElseThrow()).toList();
    }

    /** Shows the leader's entries since the last call: H has a header, + has none, and - is of another kind. */
    private String newEntries() {
        assertDoesNotThrow(() -> group.runsFor(100));
        final StringBuilder forms = new StringBuilder();
        group.log(1).read(shownIndex + 1, group.log(1).lastIndex(), (index, term, kind, buffer, offset, length) -> {
            forms.append(kind != RaftLog.SESSION ? '-' : buffer.getByte(offset) == NEXT ? '+' : 'H');
            return true;
        });
        shownIndex = group.log(1).lastIndex();
        return forms.toString();
    }

    private void assertAllApplied(int commands) {
        assertDoesNotThrow(() -> group.runsFor(500));
        assertEquals(commands, ledgers.get(1).applied.size());
        ledgers.values().forEach(ledger -> assertEquals(ledgers.get(1).stateHash(), ledger.stateHash()));
    }

    @Test
    void aBurstAtAnyMemberHasOneHeader() {
        start(Levels.RUNS);
        for (final RaftAgent<Long> member : List.of(group.agent(1), group.agent(2))) {
            replies(Stream.generate(() -> member.submit(COMMAND, LONG)).limit(4).toList());
            assertEquals("HH+++", newEntries(), "the first entry opens the session");
            final CommandStream<byte[], Long> stream = member.stream();
            replies(Stream.generate(() -> stream.submitAsync(COMMAND, LONG)).limit(4).toList());
            assertEquals("HH+++", newEntries());
        }
        assertAllApplied(16);
    }

    @Test
    void runsBeginOnceTheirLevelIsCommitted() {
        start(Levels.RUNS - 1);
        replies(send(1, 1, 2));
        assertEquals("HH", newEntries());
        group.restarts(1, machine(1), storage -> storage.reopenedAtLevel(Levels.RUNS));
        group.restarts(2, machine(2), storage -> storage.reopenedAtLevel(Levels.RUNS));
        group.elect(1);
        newEntries();
        group.restarts(3, machine(3), storage -> storage.reopenedAtLevel(Levels.RUNS));
        group.logs.forEach(log -> log.stalled = true);
        assertEquals("-", newEntries());
        send(1, 3, 4);
        assertEquals("HH", newEntries());
        group.logs.forEach(log -> log.stalled = false);
        group.runsUntil(() -> group.agent(1).leadership().level() == Levels.RUNS, "the raise is committed");
        send(1, 5, 6);
        assertEquals("H+", newEntries());
        assertAllApplied(6);
    }

    @Test
    void aGapAnotherSessionOrAnotherKindEndsARun() {
        start(Levels.RUNS);
        final long other = await(group.agent(3).openSession(LONG)).orElseThrow();
        newEntries();
        send(1, 1, 2, 4, 5);
        assertEquals("H+H+", newEntries());
        session = other;
        send(1, 6, 7);
        assertEquals("H+", newEntries());
        AgentGroup.offer(group.agent(1), 1, 1);
        assertEquals("-", newEntries());
        send(1, 8, 9);
        assertEquals("H+", newEntries());
        assertAllApplied(9);
    }

    @Test
    void aCommandThatGivesUpRepliesBeginsARun() {
        start(Levels.RUNS);
        replies(send(1, 1, 2));
        await(group.agent(1).submit(new CommandId(session, 3, 2), COMMAND, LONG));
        await(group.agent(1).submit(new CommandId(session, 4, 2), COMMAND, LONG));
        assertEquals("H+H+", newEntries());
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE), await(send(2, 1).getFirst()));
        assertAllApplied(4);
    }

    @Test
    void aLongCommandKeepsItsHeader() {
        start(Levels.RUNS);
        long sequence = 0;
        for (int id = 1; id <= 2; id++) {
            for (final int bytes : new int[] {1, 0, 2048, 2049, 1}) {
                await(group.agent(id).submit(new CommandId(session, ++sequence, 1), new byte[bytes], LONG));
            }
            assertEquals("H++H+", newEntries());
        }
        assertAllApplied(10);
    }

    @Test
    void theCommandBehindADroppedCopyHasItsHeader() {
        start(Levels.RUNS);
        group.logs.forEach(log -> log.stalled = true);
        final List<CompletableFuture<SubmitOutcome<Long>>> original = send(3, 3);
        assertEquals("H", newEntries());
        final List<CompletableFuture<SubmitOutcome<Long>>> run = send(2, 1, 2, 3, 4, 5);
        assertEquals("H+H+", newEntries());
        send(1, 5, 6, 7);
        assertEquals("H+", newEntries());
        group.logs.forEach(log -> log.stalled = false);
        assertEquals(replies(original).getFirst(), replies(run).get(2));
        assertAllApplied(7);
    }

    @Test
    void aNewLeaderTakesARunThatBeginsWithRepeats() {
        start(Levels.RUNS);
        final List<Long> first = replies(send(3, 1, 2));
        group.elect(2);
        newEntries();
        assertEquals(first, replies(send(3, 1, 2, 3, 4)).subList(0, 2));
        assertEquals("H+++", newEntries());
        assertAllApplied(4);
    }

    @Test
    void aRunThatWasTruncatedDoesNotGoOnInALaterTerm() {
        start(Levels.RUNS);
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        AgentGroup.offer(group.agent(1), 1, 1);
        await(group.agent(1).submit(new CommandId(session, 1, 1), COMMAND, Duration.ofMillis(20)));
        assertEquals("-H", newEntries());
        group.runsUntil(() -> group.agent(2).status().commitIndex() == shownIndex - 1, "the others go on");
        group.network.heal();
        group.runsFor(500);
        group.elect(1);
        assertEquals(shownIndex, group.log(1).lastIndex(), "a no-op has replaced the command");
        send(1, 2);
        assertEquals("H", newEntries());
        assertAllApplied(1);
    }

    @Test
    void aMemberStartsFromASnapshotWithinARunAndItsFeedIsComplete() {
        start(Levels.RUNS);
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        replies(send(2, 1, 2));
        assertEquals("H+", newEntries());
        final Position base = feed(1, Position.START).next();
        assertEquals(base.index(), await(group.agent(1).takeSnapshot()));
        assertEquals(base.index(), await(group.agent(2).takeSnapshot()));
        final List<Long> later = replies(send(2, 3, 4));
        assertEquals("++", newEntries());
        group.restarts(2, machine(2));
        group.network.heal();
        assertAllApplied(4);
        for (int id = 1; id <= 3; id++) {
            assertEquals(base.index() + 1, group.log(id).firstIndex());
            final List<Long> fed = new ArrayList<>();
            for (final Feed.Entry<byte[]> entry : feed(id, base).entries()) {
                assertArrayEquals(COMMAND, ((Feed.Command<byte[]>) entry).command());
                fed.add(entry.index());
            }
            assertEquals(later, fed);
            assertEquals(later, replies(send(id, 3, 4)), "repeats, which the next feed leaves out");
        }
    }

    private Feed.Batch<byte[]> feed(int id, Position from) {
        return (Feed.Batch<byte[]>) await(group.agent(id).feed(from, 1 << 20, Duration.ZERO));
    }
}
