package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Looks;
import io.balsa.raft.internal.apply.SlowCalls;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.Slots;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.NodeEvents;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.SimSnapshots;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Figure 2: "if commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine". */
class ApplierTest {
    private static final long MILLI_NS = 1_000_000;
    private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[8]);

    private final RingLog log = new RingLog(1024, 8);
    private final SimSnapshots store = new SimSnapshots();
    private final Snapshots snapshots = new Snapshots(RaftConfig.of(1, List.of(1)), log, store,
        new OffLoop(Runnable::run).new Lane(), new NodeEvents());
    private final List<Long> applied = new ArrayList<>();
    private long nowNs;
    private int clockReadings;
    private long commitWhileApplying;
    private Applier<Long> applier;

    /** Each command takes one nanosecond; the budget of a batch is as given. */
    private Applier<Long> applier(long budgetNs) {
        applier = new Applier<>(log, store, snapshots, new Looks(1), (index, term, command, offset, length) -> {
            nowNs++;
            applied.add(index);
            if (commitWhileApplying > 0) {
                applier.commitTo(commitWhileApplying);
            }
            return index;
        }, AgentGroup.noChecks(1), new LoopOwner(), () -> nowNs, budgetNs, Long.MAX_VALUE);
        applier.answerTo(new Proposals<>(RaftConfig.of(1, List.of(1)), null, log, null, new Slots(1), null,
            new Stages(() -> 0), null, Proposals.FIRST_RING_BYTES));
        return applier;
    }

    private void logOf(int commands) {
        for (int i = 0; i < commands; i++) {
            log.append(1, RaftLog.COMMAND, COMMAND, 0, 8);
        }
    }

    private static List<Long> upTo(long index) {
        return LongStream.rangeClosed(1, index).boxed().toList();
    }

    @Test
    @DisplayName("the commit index moves on during a batch: each entry is applied in order, once")
    void theCommitIndexMovesOnDuringABatch() {
        logOf(300);
        applier(20).commitTo(100);
        commitWhileApplying = 300;
        int batches = 0;
        while (applier.doWork() > 0) {
            assertEquals(upTo(applier.appliedIndex()), applied, "what is said to be applied is what was applied");
            batches++;
        }
        assertEquals(upTo(300), applied);
        assertEquals(15, batches, "the budget ends a batch at every 20th entry");
    }

    @Test
    @DisplayName("nothing beyond the commit index is applied, though it is in the log")
    void nothingBeyondTheCommitIndexIsApplied() {
        logOf(5);
        applier(Long.MAX_VALUE / 2).doWork();
        assertEquals(List.of(), applied);
        applier.commitTo(3);
        assertEquals(3, applier.doWork());
        assertEquals(0, applier.doWork());
        assertEquals(upTo(3), applied);
    }

    @Test
    @DisplayName("a new process shows its new state machine everything again, from the first entry on")
    void aNewStateMachineIsShownEverythingAgain() {
        logOf(5);
        applier(Long.MAX_VALUE / 2).commitTo(4);
        assertEquals(4, applier.doWork());
        applied.clear();
        applier(Long.MAX_VALUE / 2).commitTo(5);
        assertEquals(5, applier.doWork());
        assertEquals(upTo(5), applied);
    }

    @Test
    @DisplayName("an entry that the state machine throws at is not passed over")
    void anEntryThatTheStateMachineThrowsAtIsNotPassedOver() {
        logOf(3);
        final Applier<Long> broken =
            new Applier<>(log, store, snapshots, new Looks(1), (index, term, command, offset, length) -> {
                if (index == 2) {
                    throw new IllegalStateException("cannot");
                }
                applied.add(index);
                return index;
            }, AgentGroup.noChecks(1), new LoopOwner(), () -> 0, 1_000, Long.MAX_VALUE);
        broken.answerTo(new Proposals<>(RaftConfig.of(1, List.of(1)), null, log, null, new Slots(1), null,
            new Stages(() -> 0), null, Proposals.FIRST_RING_BYTES));
        broken.commitTo(3);
        assertThrows(RaftException.class, broken::doWork);
        assertThrows(RaftException.class, broken::doWork);
        assertEquals(List.of(1L), applied);
        assertEquals(1, broken.appliedIndex());
    }

    @Test
    void aLongCallThatTheWatchingThreadDidNotSeeWasAPauseOfTheProcess() {
        logOf(2);
        final LoopOwner loopOwner = new LoopOwner();
        loopOwner.watch();
        final Applier<Long> watched =
            new Applier<>(log, store, snapshots, new Looks(1), (index, term, command, offset, length) -> {
                nowNs += 1_000;
                if (index == 2) {
                    loopOwner.take(loopOwner.call());
                }
                return index;
            }, AgentGroup.noChecks(1), loopOwner, () -> nowNs, 1, 100);
        watched.answerTo(new Proposals<>(RaftConfig.of(1, List.of(1)), null, log, null, new Slots(1), null,
            new Stages(() -> 0), null, Proposals.FIRST_RING_BYTES));
        watched.commitTo(2);

        assertEquals(1, watched.doWork());
        assertEquals(RaftStatus.SlowApplies.NONE, watched.slowCalls().status());
        assertEquals(Applier.LOOP_IS_GONE, watched.doWork());
        assertEquals(1, watched.doWork());
        assertEquals(1, watched.slowCalls().status().count());
        assertEquals(2, watched.slowCalls().warningToLog().index());
    }

    /** Has a thread that watches, and a budget of a millisecond. All commands are committed. */
    private Applier<Long> watched(LoopOwner loopOwner, int commands, LongConsumer inApply) {
        logOf(commands);
        loopOwner.watch();
        applier = new Applier<>(log, store, snapshots, new Looks(1), (index, term, command, offset, length) -> {
            applied.add(index);
            inApply.accept(index);
            return index;
        }, AgentGroup.noChecks(1), loopOwner, () -> {
            clockReadings++;
            return nowNs;
        }, MILLI_NS, 25 * MILLI_NS);
        applier.answerTo(new Proposals<>(RaftConfig.of(1, List.of(1)), null, log, null, new Slots(1), null,
            new Stages(() -> 0), null, Proposals.FIRST_RING_BYTES));
        applier.commitTo(commands);
        return applier;
    }

    @Test
    void shortCommandsShareTheirReadingsOfTheClock() {
        assertEquals(1_000, watched(new LoopOwner(), 1_000, index -> nowNs++).doWork());
        assertTrue(clockReadings < 150, clockReadings + " readings");
    }

    @Test
    void theBudgetStretchesWithTheRestOfTheCycleWhileEntriesAreLeftOver() {
        watched(new LoopOwner(), 100, index -> nowNs += MILLI_NS / 4).commitTo(70);
        assertEquals(4, appliedAfter(MILLI_NS));
        assertEquals(4, appliedAfter(MILLI_NS), "it stretches only where that is allowed");
        applier.allowStretching();
        assertEquals(4, appliedAfter(MILLI_NS / 10));
        assertEquals(16, appliedAfter(MILLI_NS));
        assertEquals(40, appliedAfter(1_000 * MILLI_NS));
        assertEquals(2, appliedAfter(MILLI_NS));
        applier.commitTo(100);
        assertEquals(4, appliedAfter(1_000 * MILLI_NS), "a sleep is no part of a cycle");
    }

    private int appliedAfter(long restNs) {
        nowNs += restNs;
        return applier.doWork();
    }

    @Test
    void longCommandsAreTimedOneByOne() {
        assertEquals(4, watched(new LoopOwner(), 100, index -> nowNs += MILLI_NS / 4).doWork());
    }

    @Test
    void aLookOfTheWatchingThreadEndsALapOfCommandsThatHaveTurnedSlow() {
        final LoopOwner loopOwner = new LoopOwner();
        assertEquals(100, watched(loopOwner, 200, index -> {
            if (index >= 100) {
                nowNs += 20 * MILLI_NS;
                loopOwner.call();
            }
        }).doWork());
        assertEquals(RaftStatus.SlowApplies.NONE, applier.slowCalls().status());
    }

    @Test
    void aThreadThatLosesTheLoopInTheMiddleOfARunAppliesAndFinishesNothingMore() {
        final LoopOwner loopOwner = new LoopOwner();
        assertEquals(Applier.LOOP_IS_GONE, watched(loopOwner, 200, index -> {
            if (index == 100) {
                nowNs += 30 * MILLI_NS;
                assertTrue(loopOwner.take(loopOwner.call()));
                assertEquals(0, applier.doWork(), "the new owner waits for the call");
                assertEquals(100, applier.heldUpAt());
            }
        }).doWork());
        assertEquals(upTo(100), applied);
        assertEquals(99, applier.appliedIndex());
        assertEquals(1, applier.doWork(), "the cycle that picks the call up begins no other");
        assertEquals(100, applier.doWork());
        assertEquals(upTo(200), applied);
        assertEquals(new RaftStatus.SlowApplies(1, 30), applier.slowCalls().status());
        assertEquals(100, applier.slowCalls().warningToLog().index());
    }

    @Test
    void eachStuckCallIsReportedOnce() {
        final LoopOwner loopOwner = new LoopOwner();
        watched(loopOwner, 2, index -> {
            assertTrue(loopOwner.take(loopOwner.call()));
            nowNs += 3_000 * MILLI_NS;
            applier.doWork();
            final SlowCalls.Slow warning = applier.slowCalls().warningToLog();
            assertEquals(index, warning.index());
            applier.doWork();
            assertSame(warning, applier.slowCalls().warningToLog());
        });
        for (int call = 0; call < 2; call++) {
            assertEquals(Applier.LOOP_IS_GONE, applier.doWork());
            assertEquals(1, applier.doWork());
        }
    }
}
