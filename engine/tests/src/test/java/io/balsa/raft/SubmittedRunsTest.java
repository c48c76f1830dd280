package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.balsa.raft.internal.SpentBudget;
import io.balsa.raft.internal.session.Submission;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that the loop takes together keep their own outcomes. Node 1 leads, and a command's reply is its byte. */
class SubmittedRunsTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final Duration SHORT = Duration.ofMillis(1);

    private final List<Long> applied = new ArrayList<>();
    private final AgentGroup group = new AgentGroup(3, 256, 1 << 10, 1 << 20, this::echo, AgentGroup.MANUAL_SNAPSHOTS);

    private StateMachine<Long> echo(int id) {
        return ExactlyOnce.of((index, term, command, offset, length) -> {
            final long value = command.getByte(offset);
            if (id == 3) {
                applied.add(value);
            }
            return value;
        }, Codec.LONG);
    }

    @BeforeEach
    void openOwnSessions() {
        IntStream.rangeClosed(1, 3).forEach(id -> group.restarts(id, echo(id), MemoryStorage::foundedToday));
        group.elect(1);
        group.runsFor(200);
        assertEquals(List.of(0L, 0L), replies(List.of(submit(1, 0, LONG), submit(2, 0, LONG))));
        applied.clear();
    }

    private CompletableFuture<SubmitOutcome<Long>> submit(int id, int value, Duration timeout) {
        return group.agent(id).submit(new byte[] {(byte) value}, timeout);
    }

    private List<Long> replies(List<CompletableFuture<SubmitOutcome<Long>>> outcomes) {
        group.runsUntil(() -> outcomes.stream().allMatch(CompletableFuture::isDone), "all outcomes");
        group.runsFor(200);
        return outcomes.stream().map(outcome -> outcome.join().orElseThrow()).toList();
    }

    private static Submission<Long> pooled(int value) {
        return Submission.<Long>of(new byte[] {(byte) value}, LONG).completingOn(Runnable::run);
    }

    @Test
    void onlyTheFirstOfARunWakesTheLoop() {
        for (int run = 0; run < 2; run++) {
            assertTrue(group.parts(1).submissions().offer(pooled(1)));
            assertFalse(group.parts(1).submissions().offer(pooled(2)));
            group.cycle();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void cancelledCommandsLeaveGapsAndTheOthersKeepTheirReplies(int id) {
        final List<CompletableFuture<SubmitOutcome<Long>>> kept = new ArrayList<>();
        final List<Long> values = new ArrayList<>();
        for (int value = -100; value < 100; value++) { // more than the backlog's first window
            final CompletableFuture<SubmitOutcome<Long>> outcome = submit(id, value, LONG);
            if (value % 7 == 0) {
                outcome.cancel(false);
            } else {
                kept.add(outcome);
                values.add((long) value);
            }
        }
        group.runsFor(20);
        assertTrue(kept.stream().allMatch(CompletableFuture::isDone), "none waits for a repetition");
        assertEquals(values, replies(kept));
        assertEquals(values, applied);
        assertEquals(0, group.parts(id).submissions().size());
    }

    @Test
    void aPooledCommandGoesOnAlthoughItsFutureIsCancelled() {
        final Submission<Long> cancelled = pooled(1);
        group.parts(1).submissions().offer(cancelled);
        cancelled.cancel(false);
        replies(List.of(submit(1, 2, LONG)));
        assertEquals(List.of(1L, 2L), applied);
    }

    @Test
    void eachCallerOfALostRunHasItsOwnTimeoutAndTheRestIsRepeated() {
        group.network.cut(2, 1);
        final CompletableFuture<SubmitOutcome<Long>> first = submit(2, 1, LONG);
        final CompletableFuture<SubmitOutcome<Long>> hasty = submit(2, 2, SHORT);
        final CompletableFuture<SubmitOutcome<Long>> last = submit(2, 3, LONG);
        group.runsUntil(hasty::isDone, "a timeout");
        assertEquals(new SubmitOutcome.Unknown<Long>(SubmitOutcome.Cause.TIMEOUT), hasty.join());
        assertFalse(first.isDone() || last.isDone());
        group.network.heal();
        assertEquals(List.of(1L, 3L), replies(List.of(first, last)));
        assertEquals(List.of(1L, 3L), applied);
    }

    @Test
    void thePartOfARunThatHasNotLeftIsRejectedAtAClose() {
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes =
            IntStream.range(0, 140).mapToObj(value -> submit(2, value, LONG)).toList();
        group.cycle();
        group.agent(2).close();
        outcomes.subList(0, 128).forEach(sent -> assertInstanceOf(SubmitOutcome.Unknown.class, sent.resultNow()));
        outcomes.subList(128, 140).forEach(kept -> assertInstanceOf(SubmitOutcome.Rejected.class, kept.resultNow()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void batchesOfAPortThatOverlapShareTheirEntries(int id) {
        final long session = replies(List.of(group.agent(id).openSession(LONG))).getFirst();
        final List<CompletableFuture<SubmitOutcome<Long>>> first =
            group.access(id).submitInOrder(new CommandId(session, 1),
                PortBatch.ordered(Collections.nCopies(70, new byte[] {1})), LONG);
        final List<CompletableFuture<SubmitOutcome<Long>>> second =
            group.access(id).submitInOrder(new CommandId(session, 61, 1),
                PortBatch.ordered(Collections.nCopies(20, new byte[] {2})), LONG);
        assertEquals(Collections.nCopies(70, 1L), replies(first));
        assertEquals(80, applied.size());
        assertEquals(applied.subList(60, 80), replies(second));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPortReceivesEachReplyBeforeTheNextCommandIsApplied(boolean isOrdered) {
        final long session = replies(List.of(group.agent(3).openSession(LONG))).getFirst();
        final List<Long> laterCommands = new ArrayList<>();
        final PortBatch<Long> batch = new PortBatch<>(Collections.nCopies(100, new byte[1]), isOrdered,
            (sequence, index, reply) -> laterCommands.add(applied.size() - sequence));
        replies(group.access(3).submitInOrder(new CommandId(session, 1), batch, LONG));
        assertEquals(Collections.nCopies(100, 0L), laterCommands);
    }

    @Test
    void thePartOfARunThatAFullLeaderHasNotTakenIsRejected() {
        SpentBudget.imposeOn(group.parts(1));
        group.log(1).room = RaftLog.Room.BUSY;
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes =
            IntStream.range(0, 20).mapToObj(value -> group.agent(1).submit(new byte[600], SHORT)).toList();
        group.runsUntil(() -> outcomes.stream().allMatch(CompletableFuture::isDone), "all timeouts");
        outcomes.subList(0, 2).forEach(tried -> assertInstanceOf(SubmitOutcome.Unknown.class, tried.resultNow()));
        outcomes.subList(2, 20).forEach(kept -> assertInstanceOf(SubmitOutcome.Rejected.class, kept.resultNow()));
        group.log(1).room = RaftLog.Room.YES;
        group.runsFor(200);
        assertEquals(1, applied.size());
    }

    @Test
    void anAgentsStreamCompletesEachFutureBeforeTheNextCommandIsApplied() {
        final CommandStream<byte[], Long> stream = group.agent(3).stream();
        final List<CompletableFuture<Integer>> seen = IntStream.range(0, 100)
            .mapToObj(value -> stream.submitAsync(new byte[1], LONG).thenApply(outcome -> applied.size())).toList();
        group.runsUntil(seen.getLast()::isDone, "all outcomes");
        assertEquals(IntStream.rangeClosed(1, 100).boxed().toList(),
            seen.stream().map(CompletableFuture::resultNow).toList());
    }

    @Test
    void aCallerThatOpensAStreamDuringTheStopLeavesTheGatheredAnswersToTheLoop() {
        final Submission<Long> gathered = pooled(1);
        final CompletableFuture<Thread> handedOverBy = gathered.thenApply(outcome -> Thread.currentThread());
        group.parts(2).submissions().offer(gathered);
        final CompletableFuture<CommandStream<byte[], Long>> late = submit(2, 2, LONG).thenApply(
            outcome -> CompletableFuture.supplyAsync(group.agent(2)::stream, Thread::startVirtualThread).join());
        group.cycle();
        group.agent(2).close();
        assertTrue(late.resultNow().failure().isPresent());
        assertEquals(Thread.currentThread(), handedOverBy.resultNow());
    }
}
