package io.balsa.raft.internal.session;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.thread.FutureThreads;
import io.balsa.raft.internal.thread.PoolShare;
import io.balsa.raft.internal.thread.RelayGuard;
import io.balsa.raft.internal.thread.RunExecutor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CompletionsTest {
    private static final SubmitOutcome<Long> APPLIED = new SubmitOutcome.Applied<>(1, 1L);

    private final List<String> steps = new ArrayList<>();
    private final Completions completions = new Completions(() -> steps.add("room"), new RelayGuard(() -> 0, () -> {}));

    private List<Submission<Long>> answered(int count, Executor futures) {
        final List<Submission<Long>> run =
            Stream.generate(() -> Submission.<Long>of(new byte[1], PATIENCE).completingOn(futures)).limit(count)
                .toList();
        run.forEach(submission -> assertTrue(completions.tell(submission, APPLIED)));
        return run;
    }

    private RunExecutor pool(boolean hasMemory) {
        return new RunExecutor() {
            @Override
            public boolean offerAll(Runnable[] run, int count) {
                steps.add(count + " tasks");
                return hasMemory;
            }

            @Override
            public void execute(Runnable task) {
                throw new OutOfMemoryError();
            }
        };
    }

    @Test
    void aRunFreesItsRoomOnceAndThenReachesThePoolInOneStep() {
        final List<Submission<Long>> run = answered(1_000, pool(true));
        completions.handOver();
        assertEquals(List.of("room", "1000 tasks"), steps);
        assertFalse(run.stream().anyMatch(CompletableFuture::isDone));
    }

    @Test
    void theOwnerCompletesWhatThePoolHasNoMemoryFor() {
        final List<Submission<Long>> run = answered(3, pool(false));
        completions.handOver();
        run.forEach(submission -> assertEquals(APPLIED, submission.resultNow()));
    }

    @Test
    void aFutureOfAPortCompletesBeforeTheNextCommandIsApplied() {
        final Submission<Long> submission = Submission.of(new byte[1], PATIENCE);
        final CompletableFuture<Boolean> chained = submission.thenApply(outcome -> steps.add("action"));
        completions.tell(submission, APPLIED);
        assertTrue(chained.isDone());
        assertEquals(List.of("room", "action"), steps);
    }

    @Test
    @Tag("system")
    void actionsThatBlockHoldUpNoOtherFutureOfTheirRun() throws Exception {
        final FutureThreads threads = FutureThreads.forRuns(Thread.ofPlatform().daemon().factory());
        try {
            for (final Executor futures : List.of(threads, new PoolShare(threads))) {
                final Phaser together = new Phaser(20);
                final List<CompletableFuture<Void>> actions = answered(20, futures).stream()
                    .map(submission -> submission.thenRun(together::arriveAndAwaitAdvance)).toList();
                completions.handOver();
                for (final CompletableFuture<Void> action : actions) {
                    action.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                }
                assertEquals(1, together.getPhase());
            }
        } finally {
            threads.close(0);
        }
    }
}
