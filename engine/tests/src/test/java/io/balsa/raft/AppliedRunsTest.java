package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.raft.core.Role;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The callers that a run of entries has answered are woken, whatever becomes of the rest of the run. */
@OwnThread
@Tag("system")
class AppliedRunsTest {
    private static final int COMMANDS = 12;
    private static final int MIDDLE = 8;

    private final RingLog log = new RingLog(64, 8);
    private final AtomicInteger begun = new AtomicInteger();
    private final Semaphore gate = new Semaphore(0);
    private volatile IntConsumer inApply = number -> {};
    private RaftNode<Integer> node;

    @BeforeEach
    void start() {
        // With this budget every lap is quick.
        node = RaftNode.start(RaftConfig.builder(1, List.of(1)).maxCommandBytes(8).applyBudget(Poll.NEVER).build(),
            new MemoryStorage(1, log), new Loopback(1, 8 << 10).port(1), this::apply);
        Poll.await("the node leads", () -> node.status().role() == Role.LEADER && node.status().appliedIndex() > 0);
        log.stalled = true;
    }

    @AfterEach
    void close() {
        gate.release(COMMANDS);
        node.close();
    }

    private Integer apply(long index, long term, DirectBuffer command, int offset, int length) {
        final int number = begun.getAndIncrement();
        inApply.accept(number);
        return number;
    }

    /** Puts commands into the log, by turns for a thread that blocks and for a future. */
    private List<CompletableFuture<Outcome<Integer>>> propose(int commands) {
        final List<CompletableFuture<Outcome<Integer>>> outcomes = new ArrayList<>();
        for (int number = 0; number < commands; number++) {
            final long before = node.status().lastIndex();
            outcomes.add(number % 2 == 0 ? node.proposeAsync(new byte[1])
                : CompletableFuture.supplyAsync(() -> node.propose(new byte[1], Poll.NEVER),
                    task -> Thread.ofPlatform().daemon().start(task)));
            awaitEntryBehind(before);
        }
        return outcomes;
    }

    private void awaitEntryBehind(long index) {
        Poll.await("the log has the command", () -> node.status().lastIndex() > index);
    }

    private static void assertCommitted(List<CompletableFuture<Outcome<Integer>>> outcomes) {
        for (int number = 0; number < outcomes.size(); number++) {
            assertEquals(number, assertInstanceOf(Outcome.Committed.class, outcomes.get(number).join()).reply());
        }
    }

    @Test
    void aThreadThatTakesTheLoopInTheMiddleOfARunWakesThem() {
        inApply = number -> gate.acquireUninterruptibly(number == MIDDLE ? 1 : 0);
        final List<CompletableFuture<Outcome<Integer>>> outcomes = propose(COMMANDS);
        log.stalled = false;
        assertCommitted(outcomes.subList(0, MIDDLE));
        assertTrue(begun.get() <= MIDDLE + 1);
        assertFalse(outcomes.get(MIDDLE).isDone());
        gate.release();
        assertCommitted(outcomes);
        assertEquals(COMMANDS, begun.get());
    }

    @Test
    void soDoesOneThatTakesTheLoopOnlyToEndIt() {
        inApply = number -> {
            if (number == MIDDLE) {
                node.close();
                gate.acquireUninterruptibly();
            }
        };
        final List<CompletableFuture<Outcome<Integer>>> outcomes = propose(COMMANDS);
        log.stalled = false;
        assertCommitted(outcomes.subList(0, MIDDLE));
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), outcomes.get(MIDDLE).join());
    }

    @Test
    void aCommandThatThrowsLeavesNoneOfThemAsleep() {
        inApply = number -> {
            if (number == MIDDLE) {
                throw new IllegalStateException("cannot");
            }
        };
        final List<CompletableFuture<Outcome<Integer>>> outcomes = propose(COMMANDS);
        log.stalled = false;
        assertCommitted(outcomes.subList(0, MIDDLE));
    }

    @Test
    void aCompletionThatBlocksHoldsBackNoEarlierAnswer() {
        final List<CompletableFuture<Outcome<Integer>>> outcomes = propose(MIDDLE);
        final long before = node.status().lastIndex();
        node.offer(NodeGroup.command(0), 0, 1, new Completion<>() {
            @Override
            public void onCommitted(long index, Integer reply) {
                gate.acquireUninterruptibly();
            }

            @Override
            public void onRejected(Outcome.Reason reason, int leaderHint) {
                throw new AssertionError(reason);
            }

            @Override
            public void onIndeterminate(Outcome.Cause cause) {
                throw new AssertionError(cause);
            }
        });
        awaitEntryBehind(before);
        log.stalled = false;
        assertCommitted(outcomes);
    }
}
