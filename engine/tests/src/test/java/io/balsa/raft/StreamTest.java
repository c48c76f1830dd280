package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.SubmitOutcome.Rejected;
import io.balsa.raft.SubmitOutcome.Unknown;
import io.balsa.raft.internal.NodeReports;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.Test;

/** Streams at a follower, one situation a test. Node 1 leads at first; two sessions fit. */
class StreamTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final Duration SHORT = Duration.ofMillis(100);

    /** The numbers that each member has applied. */
    private final Map<Integer, List<Integer>> applied = new HashMap<>();
    private final AgentGroup group =
        new AgentGroup(3, 4096, 1024, 1 << 20, this::machine, AgentGroup.MANUAL_SNAPSHOTS);
    private final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = new ArrayList<>();
    private CommandStream<byte[], Long> stream;

    private StateMachine<Long> machine(int id) {
        final List<Integer> numbers = new ArrayList<>();
        applied.put(id, numbers);
        return ExactlyOnce.of((index, term, command, offset, length) -> {
            numbers.add((int) command.getByte(offset));
            return (long) numbers.getLast();
        }, Codec.LONG, new SessionLimits(2, 16 * 100));
    }

    private void start(UnaryOperator<MemoryStorage> program) {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), program);
        }
        group.elect(1);
        group.runsFor(200);
        group.parts(3).loopOwner.watch(); // only a watched loop gathers answers, and the seeded runs have none
        stream = group.agent(3).stream();
    }

    private void startWithOneApplied() {
        start(MemoryStorage::foundedToday);
        submit(1, LONG);
        await(outcomes.getLast()).orElseThrow();
    }

    private void submit(int commands, Duration timeout) {
        for (int i = 0; i < commands; i++) {
            outcomes.add(stream.submitAsync(new byte[] {(byte) outcomes.size()}, timeout));
        }
        group.cycle();
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    /** Submits commands whose frames the leader never gets. */
    private void lose(int commands, Duration timeout) {
        group.network.cut(1, 3);
        submit(commands, timeout);
        group.network.heal();
    }

    private void assertApplied(int commands) {
        group.runsFor(1_000);
        applied.values().forEach(numbers -> assertEquals(IntStream.range(0, commands).boxed().toList(), numbers));
    }

    private void assertAllAnswered() {
        for (int number = 0; number < outcomes.size(); number++) {
            assertEquals(number, await(outcomes.get(number)).orElseThrow());
        }
        assertApplied(outcomes.size());
    }

    @Test
    void noCommandOvertakesALostOneAndTheGapIsFilledWithoutATimeout() {
        startWithOneApplied();
        lose(5, LONG);
        submit(20, LONG);
        group.runsFor(20);
        assertTrue(outcomes.getLast().isDone());
        assertAllAnswered();
    }

    @Test
    void aCommandWhoseCallerGaveUpIsStillAppliedFirst() {
        startWithOneApplied();
        lose(1, SHORT);
        assertEquals(new Unknown<Long>(Cause.TIMEOUT), await(outcomes.getLast()));
        submit(1, LONG);
        assertEquals(2, await(outcomes.getLast()).orElseThrow());
        assertApplied(3);
    }

    @Test
    void theOrderHoldsOverAnElection() {
        startWithOneApplied();
        submit(10, LONG);
        group.elect(2);
        submit(10, LONG);
        assertAllAnswered();
        assertEquals(21, NodeReports.metrics(group.parts(3), group.agent(3).status()).calls().committed());
    }

    @Test
    void anExpiredSessionEndsTheStreamAndMovesNoCommand() {
        startWithOneApplied();
        await(group.agent(1).openSession(LONG)).orElseThrow();
        await(group.agent(1).openSession(LONG)).orElseThrow();
        submit(2, LONG);
        assertEquals(new Unknown<Long>(Cause.SESSION_EXPIRED), await(outcomes.getLast()));
        assertApplied(1);
    }

    @Test
    void aBatchOfAttemptsIsNumberedInARowAndEndsAtARejection() {
        start(MemoryStorage::foundedToday);
        final long session = await(group.agent(1).openSession(LONG)).orElseThrow();
        final List<CompletableFuture<SubmitOutcome<Long>>> batch = group.access(2).submitInOrder(
            new CommandId(session, 1),
            PortBatch.ordered(List.of(new byte[] {0}, new byte[] {1}, new byte[32 << 20], new byte[1])), LONG);
        assertEquals(3, batch.size());
        assertEquals(new SubmitOutcome.Rejected<Long>(SubmitOutcome.Reason.TOO_LARGE), batch.getLast().resultNow());
        await(batch.get(1)).orElseThrow();
        assertApplied(2);
    }

    @Test
    void aMemberTakesTheAttemptsOfAStreamElsewhere() {
        start(MemoryStorage::foundedToday);
        final long session = await(group.agent(1).openSession(LONG)).orElseThrow();
        final CommandId second = new CommandId(session, 2, 1);
        assertEquals(new Unknown<Long>(Cause.TIMEOUT),
            await(group.access(2).submitInOrder(second, new byte[] {1}, LONG)));
        await(group.access(3).submitInOrder(new CommandId(session, 1), new byte[] {0}, LONG)).orElseThrow();
        final SubmitOutcome<Long> outcome = await(group.access(2).submitInOrder(second, new byte[] {1}, LONG));
        assertEquals(outcome, await(group.access(1).submitInOrder(second, new byte[] {1}, LONG)));
        assertApplied(2);
    }

    @Test
    void belowLevelFiveNothingNewIsWrittenAndTheRefusalNamesTheUpgrade() {
        start(storage -> storage.reopenedAtLevel(4));
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.upgrade())));
        assertEquals(4, group.agent(1).leadership().level());
        final long lastIndex = group.log(1).lastIndex();
        submit(1, SHORT);
        submit(1, LONG);
        outcomes.add(group.access(3).submitInOrder(new CommandId(1, 1), new byte[1], SHORT));
        outcomes.add(group.agent(1).enableFeed(SHORT));
        outcomes.forEach(outcome -> assertEquals(new Rejected<Long>(Reason.NOT_UPGRADED), await(outcome)));
        assertEquals(lastIndex, group.log(1).lastIndex());
        assertTrue(stream.failure().orElseThrow().contains("member upgrade"));
        assertTrue(assertThrows(SubmitOutcome.NoReplyException.class, outcomes.getFirst().join()::orElseThrow)
            .getMessage().contains("level is too low: see Troubleshooting in docs/embedding.md"));
    }

    @Test
    void callsFromBeforeTheFirstElectionWaitForTheLevel() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), MemoryStorage::foundedToday);
        }
        stream = group.agent(3).stream();
        submit(3, LONG);
        await(group.agent(2).enableFeed(LONG)).orElseThrow();
        assertAllAnswered();
    }

    private void assertAZeroTimeoutEndsNothing() {
        submit(1, Duration.ZERO);
        group.runsFor(20);
        assertEquals(new Unknown<Long>(Cause.TIMEOUT), outcomes.getLast().getNow(null));
        group.network.heal();
        submit(1, LONG);
        assertEquals(1, await(outcomes.getLast()).orElseThrow());
    }

    @Test
    void aNewGroupThatHasYetToRiseEndsNoStream() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), MemoryStorage::foundedToday);
        }
        group.foundersMeet();
        group.network.cut(1, 2);
        group.network.cut(2, 3);
        group.runsUntil(() -> group.agent(3).leadership().hasLeader(), "a leader");
        assertEquals(1, group.agent(3).leadership().level());
        stream = group.agent(3).stream();
        assertAZeroTimeoutEndsNothing();
    }

    @Test
    void aMemberThatHasYetToLearnOfTheUpgradeEndsNoStream() {
        start(storage -> storage.reopenedAtLevel(4));
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.upgrade())));
        start(storage -> storage.reopenedAtLevel(5));
        group.network.cut(1, 3);
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.upgrade())));
        assertEquals(4, group.agent(3).leadership().level());
        assertAZeroTimeoutEndsNothing();
    }

    @Test
    void aMemberThatWaitsLongForItsFirstSnapshotEndsNoStream() {
        final AgentGroup slow = new AgentGroup(3, 4096, 1024, 1 << 20,
            id -> ExactlyOnce.of(new Ledger(0), Codec.LONG), AgentGroup.MANUAL_SNAPSHOTS);
        for (int id = 1; id <= 3; id++) {
            slow.restarts(id, ExactlyOnce.of(new Ledger(0), Codec.LONG), MemoryStorage::foundedToday);
        }
        final RaftAgent<Long> leader = slow.elect(1);
        slow.runsFor(2_000);
        assertEquals(Levels.newest(), leader.leadership().level());
        final AgentGroup.Answers answers = AgentGroup.offer(leader, 1, 8);
        slow.runsUntil(() -> answers.committed == 1, "a command is committed");
        final CompletableFuture<?> snapshot = leader.takeSnapshot();
        slow.runsUntil(() -> slow.log(1).firstIndex() > 2, "the log has lost its front");
        assertTrue(snapshot.isDone());
        slow.restarts(3, ExactlyOnce.of(new Ledger(0), Codec.LONG),
            storage -> storage.wipedAs(Storage.Standing.FOLLOWER));
        slow.offLoop(3).hold();
        final CompletableFuture<SubmitOutcome<Long>> outcome =
            slow.agent(3).stream().submitAsync(new byte[1], Duration.ofMinutes(10));
        final CompletableFuture<SubmitOutcome<Long>> plain =
            slow.agent(3).submit(new byte[1], leader.config().electionTimeout().multipliedBy(10));
        slow.runsFor(20 * leader.config().electionTimeout().toMillis());
        assertEquals(new Rejected<Long>(Reason.NO_LEADER), plain.getNow(null), "nobody need upgrade this group");
        assertTrue(slow.agent(3).leadership().hasLeader());
        assertEquals(1, slow.agent(3).leadership().level());
        slow.offLoop(3).release();
        slow.runsUntil(outcome::isDone, "an outcome");
        assertInstanceOf(SubmitOutcome.Applied.class, outcome.join());
    }

    @Test
    void aGroupThatStaysAtLevelOneRefusesInTheEnd() {
        start(storage -> storage.reopenedAtLevel(1));
        submit(1, LONG);
        assertEquals(new Rejected<Long>(Reason.NOT_UPGRADED), await(outcomes.getLast()));
    }

    @Test
    void aRemovedMemberEndsItsStreams() {
        startWithOneApplied();
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(3))));
        group.runsUntil(() -> group.agent(3).status().removed(), "node 3 knows of its removal");
        final CommandStream<byte[], Long> later = group.agent(3).stream();
        group.cycle();
        for (final CommandStream<byte[], Long> ended : List.of(stream, later)) {
            assertEquals(new Rejected<Long>(Reason.STOPPED), ended.submitAsync(new byte[1], LONG).getNow(null));
            assertTrue(ended.failure().orElseThrow().contains("was removed"));
        }
    }

    @Test
    void aFullStreamHoldsBackNoPlainCommand() {
        startWithOneApplied();
        await(group.agent(3).submit(new byte[1], LONG)).orElseThrow();
        lose(100, LONG); // the whole window, which stays under way until its silence is overdue
        final CompletableFuture<SubmitOutcome<Long>> plain = group.agent(3).submit(new byte[1], LONG);
        group.runsFor(50);
        assertInstanceOf(SubmitOutcome.Applied.class, plain.getNow(null));
    }

    @Test
    void aNodeThatClosesEndsItsStreams() {
        startWithOneApplied();
        lose(1, LONG);
        group.agent(3).close();
        assertEquals(new Unknown<Long>(Cause.STOPPED), outcomes.getLast().getNow(null));
        for (final CommandStream<byte[], Long> ended : List.of(stream, group.agent(3).stream())) {
            assertEquals(new Rejected<Long>(Reason.STOPPED), ended.submitAsync(new byte[1], LONG).getNow(null));
            assertTrue(ended.failure().orElseThrow().contains("node has stopped"));
        }
    }

    @Test
    void aMachineWithoutSessionsHasNoStreams() {
        group.restarts(1, new Ledger(0));
        assertTrue(assertThrows(IllegalStateException.class, group.agent(1)::stream).getMessage()
            .contains("ExactlyOnce.of"));
    }
}
