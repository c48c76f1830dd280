package io.balsa.raft.internal.session;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.thread.Alarm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Waits for outcomes, and gives them up. */
class SubmissionTest {
    @Test
    void aPoolGoesOnWhileItsWorkerWaits() throws Exception {
        final Submission<Long> submission = Submission.ofSession(PATIENCE);
        final SubmitOutcome<Long> applied = new SubmitOutcome.Applied<>(1, 1L);
        try (ForkJoinPool pool = new ForkJoinPool(1)) {
            assertEquals(applied, awaitIn(pool, submission, () -> pool.execute(() -> {
                submission.decide(applied);
                submission.run();
            })));
        }
    }

    @Test
    @Tag("system")
    void aPoolThatMayNotGrowStillGetsAnOutcome() throws Exception {
        try (ForkJoinPool pool = new ForkJoinPool(1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1,
            1, null, 1, TimeUnit.MINUTES)) {
            assertEquals(new SubmitOutcome.Rejected<Long>(SubmitOutcome.Reason.NO_LEADER),
                awaitIn(pool, Submission.ofSession(Duration.ofMillis(20)), () -> {}));
        }
    }

    @Test
    @Tag("system")
    void aVirtualThreadTimesOutWithoutTheLoop() throws Exception {
        final Submission<Long> submission = Submission.ofSession(Duration.ofMillis(500));
        assertEquals(new SubmitOutcome.Rejected<Long>(SubmitOutcome.Reason.NO_LEADER), CompletableFuture.supplyAsync(
            () -> submission.await(new Alarm(Thread::new), late -> SubmitOutcome.Reason.NO_LEADER),
            Thread::startVirtualThread).get());
    }

    @Test
    void anInterruptedCallerTakesAnOutcomeThatWaitsForItsHandOver() {
        final Submission<Long> submission = Submission.ofSession(PATIENCE);
        submission.decide(new SubmitOutcome.Applied<>(1, 7L));
        Thread.currentThread().interrupt();
        final SubmitOutcome<Long> outcome =
            submission.await(new Alarm(Thread::new), late -> SubmitOutcome.Reason.NO_LEADER);
        assertTrue(Thread.interrupted());
        assertEquals(new SubmitOutcome.Applied<>(1, 7L), outcome);
    }

    @Test
    void theLoopAndTheCallerAgreeOnWhyItWasWithdrawn() {
        final Submission<Long> submission = Submission.ofSession(PATIENCE);
        submission.giveUp(SubmitOutcome.Reason.INTERRUPTED, SubmitOutcome.Cause.INTERRUPTED);
        assertFalse(submission.claimForSending());
        assertEquals(new SubmitOutcome.Rejected<Long>(SubmitOutcome.Reason.INTERRUPTED),
            submission.giveUp(SubmitOutcome.Reason.NO_LEADER, SubmitOutcome.Cause.TIMEOUT));
    }

    private static SubmitOutcome<Long> awaitIn(ForkJoinPool pool, Submission<Long> submission, Runnable first)
        throws Exception {
        // Unlike a task of the pool, this future is never run by the thread that waits for it.
        return CompletableFuture.supplyAsync(() -> {
            first.run();
            return submission.await(new Alarm(Thread::new), late -> SubmitOutcome.Reason.NO_LEADER);
        }, pool).get();
    }
}
