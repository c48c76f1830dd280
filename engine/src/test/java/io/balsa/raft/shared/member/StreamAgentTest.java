package io.balsa.raft.shared.member;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Applied;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.SubmitOutcome.Rejected;
import io.balsa.raft.SubmitOutcome.Unknown;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of a stream with a window of four, over a route that the test answers. */
class StreamAgentTest {
    private static final long SESSION = 7;
    private static final long MS = 1_000_000;
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final Applied<Long> APPLIED = new Applied<>(1, 1L);

    private final List<CompletableFuture<SubmitOutcome<Long>>> openings = new ArrayList<>();
    private final List<CompletableFuture<SubmitOutcome<Long>>> attempts = new ArrayList<>();
    private final List<CommandId> ids = new ArrayList<>();
    private final List<byte[]> sent = new ArrayList<>();
    private final List<Long> closed = new ArrayList<>();
    private CompletableFuture<SubmitOutcome<Long>> closing =
        CompletableFuture.completedFuture(new Rejected<>(Reason.NOT_UPGRADED));
    private final StreamAgent.Route<Long> route = new StreamAgent.Route<>() {
        @Override
        public CompletableFuture<SubmitOutcome<Long>> openSession() {
            openings.add(new CompletableFuture<>());
            return openings.getLast();
        }

        @Override
        public CompletableFuture<SubmitOutcome<Long>> submit(CommandId id, byte[] command) {
            ids.add(id);
            sent.add(command);
            attempts.add(new CompletableFuture<>());
            return attempts.getLast();
        }

        @Override
        public CompletableFuture<SubmitOutcome<Long>> closeSession(long session) {
            closed.add(session);
            return closing;
        }
    };
    private final StreamAgent<Long> agent = new StreamAgent<>(route, 4, 100_000);
    private long nowNs;

    private void passes(long millis) {
        nowNs += millis * MS;
        agent.doWork(nowNs);
    }

    private List<CompletableFuture<SubmitOutcome<Long>>> underWay(int commands, Duration timeout) {
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes =
            Stream.generate(() -> agent.submit(new byte[1], timeout)).limit(commands).toList();
        passes(0);
        openings.getLast().complete(new Applied<>(1, SESSION));
        passes(0);
        return outcomes;
    }

    private static CommandId id(long sequence, long firstUnanswered) {
        return new CommandId(SESSION, sequence, firstUnanswered);
    }

    @Test
    void aRejectedCommandDrawsNoNumber() {
        underWay(3, FOREVER);
        assertEquals(new Rejected<Long>(Reason.TOO_LARGE), agent.submit(new byte[100_001], FOREVER).getNow(null));
        assertEquals(new Rejected<Long>(Reason.OVERLOADED), agent.submit(new byte[16 << 10], FOREVER).getNow(null));
        final byte[] fourth = {4};
        assertFalse(agent.submit(fourth, FOREVER).isDone());
        fourth[0] = 0;
        assertEquals(new Rejected<Long>(Reason.OVERLOADED), agent.submit(new byte[0], FOREVER).getNow(null));
        passes(0);
        assertEquals(List.of(id(1, 1), id(2, 1), id(3, 1), id(4, 1)), ids);
        assertArrayEquals(new byte[] {4}, sent.getLast());
    }

    @Test
    void aNewStreamTakesAWholeWindowFromACallerWithoutTime() {
        final CommandStream<byte[], Long> stream = new StreamAgent<>(route, StreamAgent.WINDOW, 1)
            .forCallers(Function.identity(), () -> {}, Runnable::run, () -> true);
        for (int i = 0; i < StreamAgent.WINDOW; i++) {
            assertFalse(stream.submitAsync(new byte[1], Duration.ZERO).isDone(), "command " + i);
        }
        assertEquals(new Rejected<Long>(Reason.OVERLOADED),
            stream.submitAsync(new byte[1], Duration.ZERO).getNow(null));
    }

    @Test
    void aCommandThatIsLongerThanTheWindowGoesAlone() {
        assertFalse(agent.submit(new byte[100_000], FOREVER).isDone());
        assertEquals(new Rejected<Long>(Reason.OVERLOADED), agent.submit(new byte[0], FOREVER).getNow(null));
    }

    @Test
    void aStreamThatEndsInAPauseLetsGoOfItsCommands() {
        underWay(2, FOREVER);
        attempts.getFirst().complete(new Rejected<>(Reason.NO_LEADER));
        agent.stop("enough");
        final WeakReference<byte[]> command = new WeakReference<>(sent.removeLast());
        System.gc();
        assertTrue(command.refersTo(null));
    }

    @Test
    void afterAFailureItPausesAndWidensFromTheFirstUnanswered() {
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = underWay(4, FOREVER);
        attempts.get(0).complete(APPLIED);
        attempts.get(2).complete(new Rejected<>(Reason.NO_LEADER));
        assertTrue(attempts.get(1).isCancelled() && attempts.get(3).isCancelled());
        assertEquals(0, agent.doWork(nowNs));
        passes(1);
        assertEquals(List.of(id(2, 2)), ids.subList(4, ids.size()));
        attempts.getLast().complete(APPLIED);
        passes(0);
        assertEquals(List.of(id(2, 2), id(3, 3), id(4, 3)), ids.subList(4, ids.size()));
        assertEquals(List.of(true, true, false, false), outcomes.stream().map(CompletableFuture::isDone).toList());
    }

    @Test
    void thePauseDoublesUpToItsLimit() {
        underWay(1, FOREVER);
        final List<Long> pausesMs = new ArrayList<>();
        for (int failures = 0; failures < 8; failures++) {
            attempts.getLast().complete(new Unknown<>(Cause.TIMEOUT));
            pausesMs.add((agent.dueNs() - nowNs) / MS);
            passes(pausesMs.getLast());
        }
        assertEquals(List.of(1L, 2L, 4L, 8L, 16L, 32L, 64L, 64L), pausesMs);
        assertEquals(Long.MAX_VALUE, agent.dueNs());
    }

    @Test
    void aTimeoutAnswersTheCallerAndKeepsTheCommand() {
        final CompletableFuture<SubmitOutcome<Long>> outcome = underWay(1, Duration.ofMillis(5)).getFirst();
        assertEquals(5 * MS, agent.dueNs());
        passes(5);
        assertEquals(new Unknown<Long>(Cause.TIMEOUT), outcome.getNow(null));
        underWay(1, FOREVER);
        attempts.getLast().complete(new Unknown<>(Cause.TIMEOUT));
        passes(1);
        assertEquals(List.of(id(1, 1), id(2, 1), id(1, 1)), ids);
    }

    @Test
    void aLostReplyProvesThatTheCommandWasApplied() {
        final CompletableFuture<SubmitOutcome<Long>> outcome = underWay(1, FOREVER).getFirst();
        attempts.getFirst().complete(new Unknown<>(Cause.REPLY_GONE));
        assertEquals(new Unknown<Long>(Cause.REPLY_GONE), outcome.getNow(null));
        underWay(1, FOREVER);
        assertEquals(id(2, 2), ids.getLast());
    }

    @Test
    void anExpiredSessionEndsTheStream() {
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = underWay(2, FOREVER);
        attempts.getLast().complete(new Unknown<>(Cause.SESSION_EXPIRED));
        passes(100);
        outcomes.forEach(outcome -> assertEquals(new Unknown<Long>(Cause.SESSION_EXPIRED), outcome.getNow(null)));
        assertEquals(new Rejected<Long>(Reason.STOPPED), agent.submit(new byte[0], FOREVER).getNow(null));
        assertEquals(List.of(1, 2), List.of(openings.size(), attempts.size()));
        assertTrue(agent.failure().orElseThrow().contains("session has expired"));
    }

    @Test
    void aRefusalOfTheRouteEndsTheStreamWithItsWords() {
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = underWay(2, FOREVER);
        attempts.getLast().completeExceptionally(new IllegalStateException("no such right"));
        outcomes.forEach(outcome -> assertEquals(new Unknown<Long>(Cause.STOPPED), outcome.getNow(null)));
        assertEquals(Optional.of("no such right"), agent.failure());
    }

    @Test
    void anAnswerThatCannotBeTakenEndsTheStream() {
        final CompletableFuture<SubmitOutcome<Long>> outcome = agent.submit(new byte[1], FOREVER);
        passes(0);
        openings.getLast().complete(new Applied<>(1, null));
        assertEquals(new Unknown<Long>(Cause.STOPPED), outcome.getNow(null));
        assertTrue(agent.failure().orElseThrow().contains("NullPointerException"));
    }

    @Test
    void aCommandThatIsTooLongForAMemberEndsTheStream() {
        final CompletableFuture<SubmitOutcome<Long>> outcome = underWay(1, FOREVER).getFirst();
        attempts.getLast().complete(new Rejected<>(Reason.TOO_LARGE));
        assertEquals(new Unknown<Long>(Cause.STOPPED), outcome.getNow(null));
        assertTrue(agent.failure().orElseThrow().contains("maxCommandBytes"));
    }

    @Test
    void aClosedStreamFinishesAndGivesItsRepliesUp() {
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = underWay(3, FOREVER);
        agent.close();
        assertEquals(new Rejected<Long>(Reason.STOPPED), agent.submit(new byte[0], FOREVER).getNow(null));
        passes(1);
        assertFalse(agent.hasEnded());
        attempts.forEach(attempt -> attempt.complete(APPLIED));
        passes(0);
        outcomes.forEach(outcome -> assertEquals(APPLIED, outcome.getNow(null)));
        assertTrue(agent.hasEnded());
        assertEquals(Optional.empty(), agent.failure());
        assertEquals(id(3, 3), ids.getLast());
    }

    @Test
    void aClosedStreamClosesItsSessionAndLeavesWhenThatIsAnswered() {
        closing = new CompletableFuture<>();
        underWay(3, FOREVER);
        attempts.forEach(attempt -> attempt.complete(APPLIED));
        agent.close();
        passes(0);
        assertEquals(List.of(SESSION), closed);
        assertTrue(agent.hasEnded() && !agent.hasLeft());
        closing.complete(APPLIED);
        assertTrue(agent.hasLeft());
        assertEquals(3, attempts.size());
    }

    @Test
    void aFailedStreamTriesToCloseItsSessionForTenSeconds() {
        closing = new CompletableFuture<>();
        final CompletableFuture<SubmitOutcome<Long>> outcome = underWay(1, FOREVER).getFirst();
        agent.stop("stopped");
        assertEquals(new Unknown<Long>(Cause.STOPPED), outcome.getNow(null));
        assertEquals(10_000 * MS, agent.dueNs());
        passes(10_000);
        assertTrue(closing.isCancelled() && agent.hasLeft());
        assertEquals(Long.MAX_VALUE, agent.dueNs());
    }

    @Test
    void aSessionThatIsOpenedAfterTheEndIsClosed() {
        assertFalse(agent.submit(new byte[1], Duration.ZERO).isDone());
        agent.close();
        passes(0);
        assertTrue(agent.hasEnded() && !agent.hasLeft());
        openings.getLast().complete(new Applied<>(1, SESSION));
        assertEquals(List.of(SESSION), closed);
        assertTrue(agent.hasLeft() && attempts.isEmpty());
    }

    /** Applies one command, lets the stream idle, and submits a second. */
    private CompletableFuture<SubmitOutcome<Long>> submitAfterIdling() {
        underWay(1, FOREVER);
        attempts.getLast().complete(APPLIED);
        passes(0);
        passes(999);
        assertEquals(List.of(), closed);
        final CompletableFuture<SubmitOutcome<Long>> second = agent.submit(new byte[] {2}, FOREVER);
        passes(1);
        assertEquals(List.of(SESSION), closed);
        return second;
    }

    private void assertGoesOnInANewSession(CompletableFuture<SubmitOutcome<Long>> second) {
        passes(0);
        assertEquals(2, openings.size());
        openings.getLast().complete(new Applied<>(1, SESSION + 1));
        passes(0);
        assertEquals(new CommandId(SESSION + 1, 2, 2), ids.getLast());
        attempts.getLast().complete(APPLIED);
        assertEquals(APPLIED, second.getNow(null));
    }

    @Test
    void anIdleStreamClosesItsSessionAndOpensAnother() {
        closing = CompletableFuture.completedFuture(APPLIED);
        assertGoesOnInANewSession(submitAfterIdling());
        assertEquals(2, attempts.size());
    }

    @Test
    void aSessionThatMayBeClosedIsNeverUsedAgain() {
        closing = CompletableFuture.completedFuture(new Unknown<>(Cause.TIMEOUT));
        assertGoesOnInANewSession(submitAfterIdling());
    }

    @Test
    void anIdleSessionThatCannotBeClosedIsConfirmedByTheLastAppliedCommand() {
        assertFalse(submitAfterIdling().isDone());
        attempts.getLast().complete(new Unknown<>(Cause.TIMEOUT));
        passes(1);
        assertEquals(List.of(id(1, 1), id(1, 1), id(1, 1)), ids);
        assertArrayEquals(sent.getFirst(), sent.getLast());
        attempts.getLast().complete(APPLIED);
        passes(0);
        assertEquals(id(2, 2), ids.getLast());
    }

    @Test
    void anIdleSessionThatHasExpiredIsReplacedBeforeTheNextCommandLeaves() {
        final CompletableFuture<SubmitOutcome<Long>> second = submitAfterIdling();
        attempts.getLast().complete(new Unknown<>(Cause.SESSION_EXPIRED));
        assertGoesOnInANewSession(second);
        assertEquals(3, attempts.size());
    }

    @Test
    void aStreamWithAnUnansweredCommandKeepsItsSessionHoweverLongThatTakes() {
        underWay(1, Duration.ofMillis(1));
        passes(60_000);
        passes(60_000);
        assertEquals(List.of(), closed);
        attempts.getLast().complete(new Unknown<>(Cause.SESSION_EXPIRED)); // an earlier copy may have been applied
        assertTrue(agent.hasLeft());
        assertEquals(1, openings.size());
    }

    @Test
    @Tag("system")
    void aCallerWaitsForRoomUntilItsTimeOrTheStreamEnds() throws InterruptedException {
        final CommandStream<byte[], Long> stream =
            agent.forCallers(Function.identity(), () -> {}, Runnable::run, () -> true);
        underWay(4, FOREVER);
        assertEquals(new Rejected<Long>(Reason.OVERLOADED),
            stream.submitAsync(new byte[0], Duration.ofMillis(1)).getNow(null));
        Thread.currentThread().interrupt();
        assertEquals(new Rejected<Long>(Reason.INTERRUPTED), stream.submitAsync(new byte[0], FOREVER).getNow(null));
        assertTrue(Thread.interrupted());

        final CompletableFuture<SubmitOutcome<Long>> late = new CompletableFuture<>();
        final Thread caller =
            Thread.ofPlatform().daemon().start(() -> late.complete(stream.submitAsync(new byte[0], FOREVER).join()));
        while (caller.isAlive() && caller.getState() != Thread.State.TIMED_WAITING) {
            caller.join(1);
        }
        agent.stop("stopped");
        caller.join();
        assertEquals(new Rejected<Long>(Reason.STOPPED), late.getNow(null));
    }

    @Test
    void aCallerKeepsItsFirstOutcomeWhileThePoolLags() {
        final List<Runnable> pool = new ArrayList<>();
        final CommandStream<byte[], Long> stream =
            agent.forCallers(Function.identity(), () -> {}, pool::add, () -> false);
        final CompletableFuture<SubmitOutcome<Long>> outcome = stream.submitAsync(new byte[1], Duration.ofMillis(1));
        underWay(0, FOREVER);
        passes(1);
        attempts.getLast().complete(APPLIED);
        assertFalse(outcome.isDone());
        assertEquals(1, pool.size());
        pool.getFirst().run();
        assertEquals(new Unknown<Long>(Cause.TIMEOUT), outcome.getNow(null));
    }

    @Test
    void aClosedStreamStillSendsACommandWhoseFutureWasCancelled() {
        final CommandStream<byte[], Long> stream =
            agent.forCallers(Function.identity(), () -> {}, Runnable::run, () -> false);
        stream.submitAsync(new byte[1], FOREVER).cancel(false);
        stream.close();
        underWay(0, FOREVER);
        assertEquals(List.of(id(1, 1)), ids);
        assertFalse(agent.hasEnded());
    }

    @Test
    void aWindowOutOfRangeIsRefused() {
        assertEquals("window: 1 to 1024 commands, not 0",
            assertThrows(IllegalArgumentException.class, () -> new StreamAgent<>(route, 0, 1)).getMessage());
    }
}
