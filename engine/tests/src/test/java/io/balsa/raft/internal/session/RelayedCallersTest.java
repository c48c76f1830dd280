package io.balsa.raft.internal.session;

import static io.balsa.harness.Poll.NEVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.Poll;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.thread.Alarm;
import io.balsa.raft.internal.thread.RelayGuard;
import io.balsa.raft.testkit.internal.HeldCarriers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Answers a run of blocked callers. The test stands in for the loop and for the guard's thread. */
@Tag("system")
@SuppressWarnings("try") // carriers are held, not used
class RelayedCallersTest {
    private static final int CALLERS = 6;

    private long nowNs;
    private final RelayGuard guard = new RelayGuard(() -> nowNs, () -> {});
    private final Completions completions = new Completions(() -> {}, guard);
    private final Alarm alarm = new Alarm(Thread::new);
    private final List<Caller> callers = new ArrayList<>();

    private record Caller(Thread thread, SubmitOutcome<Long> answer, FutureTask<SubmitOutcome<Long>> call) {
        boolean isAwake() {
            return thread.getState() == Thread.State.RUNNABLE;
        }

        void assertAnswered() throws Exception {
            Poll.await("the caller returns", call::isDone);
            assertEquals(answer, call.get());
        }
    }

    @BeforeEach
    void gatherRun() {
        alarm.close(); // or it might wake the callers
        guard.admit(1_000);
        guard.poll();
        for (int i = 0; i < CALLERS; i++) {
            gather(Thread.ofVirtual());
        }
    }

    @AfterEach
    void releaseCallers() {
        callers.forEach(caller -> caller.thread.interrupt());
    }

    @Test
    void theLoopWakesOneCallerAndThatCallerTheOthers() throws Exception {
        try (HeldCarriers held = HeldCarriers.hold()) {
            completions.handOver();
            assertEquals(List.of(callers.getFirst()), awake());
        }
        assertAllAnswered();
    }

    @Test
    void theGuardWakesTheOthersIfTheFirstFindsNoCarrier() throws Exception {
        try (HeldCarriers held = HeldCarriers.hold()) {
            completions.handOver();
            nowNs += guard.poll();
            guard.poll();
            assertEquals(callers, awake());
        }
        assertAllAnswered();
    }

    @Test
    void aPlatformThreadWaitsForNoCarrier() throws Exception {
        final Caller platform = gather(Thread.ofPlatform().daemon());
        gather(Thread.ofVirtual());
        try (HeldCarriers held = HeldCarriers.hold()) {
            completions.handOver();
            platform.assertAnswered();
        }
        assertAllAnswered();
    }

    @Test
    void theLoopWakesAllIfTheFirstHasLeft() throws Exception {
        callers.getFirst().thread.interrupt();
        callers.getFirst().assertAnswered();
        completions.handOver();
        assertAllAnswered();
    }

    @Test
    void interruptsAfterTheHandOverLoseNoAnswer() throws Exception {
        try (HeldCarriers held = HeldCarriers.hold()) {
            completions.handOver();
            callers.getFirst().thread.interrupt();
            callers.getLast().thread.interrupt();
        }
        assertAllAnswered();
    }

    private Caller gather(Thread.Builder threads) {
        final Submission<Long> submission = Submission.of(new byte[1], NEVER);
        final FutureTask<SubmitOutcome<Long>> call =
            new FutureTask<>(() -> submission.await(alarm, late -> SubmitOutcome.Reason.NO_LEADER));
        final long index = callers.size() + 1L;
        final Caller caller = new Caller(threads.start(call), new SubmitOutcome.Applied<>(index, index), call);
        callers.add(caller);
        Poll.await("the caller parks",
            () -> submission.equals(LockSupport.getBlocker(caller.thread)) && !caller.isAwake());
        assertTrue(completions.tell(submission, caller.answer));
        return caller;
    }

    private List<Caller> awake() {
        return callers.stream().filter(Caller::isAwake).toList();
    }

    private void assertAllAnswered() throws Exception {
        for (final Caller caller : callers) {
            caller.assertAnswered();
        }
    }
}
