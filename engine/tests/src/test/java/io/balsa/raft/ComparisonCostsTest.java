package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;

import io.balsa.raft.internal.compare.RoundBudget;
import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.wire.DigestAnswerDecoder;
import io.balsa.raft.wire.DigestQuestionDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the comparison of states may cost a service, and that a failure of it harms nothing else. */
class ComparisonCostsTest {
    private ComparedGroup group = new ComparedGroup();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anIdleGroupSendsNothingAndTakesNoState(int oddFee) {
        group.machine(3).fee = oddFee;
        group.round();
        group.nodes.network.port(1).holdsTemplate = DigestQuestionDecoder.TEMPLATE_ID;
        group.nodes.network.port(2).holdsTemplate = DigestAnswerDecoder.TEMPLATE_ID;
        group.rest(60);
        assertEquals(List.of(), group.nodes.network.port(1).held);
        assertEquals(List.of(), group.nodes.network.port(2).held);
        assertEquals(List.of(1, 1, 1), group.taken());
    }

    @Test
    void anIdleGroupRestsAndAllocatesAsOneWithoutRounds() throws Exception {
        final ComparedGroup without = new ComparedGroup(machine -> machine.hasContents = false);
        assertEquals(restsOf(without), restsOf(group));
        final int ticks = 3 * 20 * 60;
        final long more = idleBytes(group) - idleBytes(without);
        assertTrue(more < ticks, more + " bytes more in " + ticks + " ticks");
    }

    private static List<Long> restsOf(ComparedGroup idle) {
        idle.round();
        final List<Long> rests = new ArrayList<>();
        for (int ms = 0; ms < 6_000; ms++) {
            idle.nodes.cycle();
            idle.nodes.agents.forEach(agent -> rests.add(agent.restNs()));
        }
        return rests;
    }

    private static long idleBytes(ComparedGroup idle) throws Exception {
        idle.nodes.runsFor(60_000); // the first minute loads the classes, and shrinks the buffers
        return Allocation.of(() -> {
            idle.nodes.runsFor(60_000);
            return idle;
        });
    }

    @Test
    void thePauseGrowsWithTheStateAndSurvivesAnElection() {
        group = new ComparedGroup(machine -> machine.values = 600_000);
        group.rest(60);
        group.work(30);
        group.elect(2);
        group.work(25);
        assertEquals(List.of(1, 1, 1), group.taken());
        group.work(10);
        assertEquals(List.of(2, 2, 2), group.taken());
    }

    @Test
    void aWalkThatOutlastsItsRoundStillLengthensThePause() {
        group = new ComparedGroup();
        group.round();
        for (int id = 1; id <= 3; id++) {
            group.machine(id).values = 2_000_000;
            group.nodes.offLoop(id).hold();
        }
        group.work(30);
        for (int id = 1; id <= 3; id++) {
            group.nodes.offLoop(id).release();
        }
        group.work(60);
        assertEquals(List.of(2, 2, 2), group.taken());
    }

    @Test
    void aStartedMemberThatKeepsMissingItsRoundShortensOnlyAFewPauses() {
        group = new ComparedGroup(machine -> machine.values = 2_000_000);
        group.round();
        group.restart(3, new Fees());
        group.nodes.runsFor(500);
        holdASnapshot(3);
        group.work(60);
        assertEquals(0, group.machine(3).taken);
        assertTrue(group.machine(1).taken <= 4, group.taken().toString());
    }

    @Test
    void groupsOfOneHostTakeTurns() {
        final List<ComparedGroup> groups = List.of(new ComparedGroup(machine -> machine.values = 100_000),
            new ComparedGroup(machine -> machine.values = 100_000));
        final long[] nowNs = new long[1];
        final RoundBudget budget = new RoundBudget(() -> nowNs[0]);
        groups
            .forEach(one -> one.nodes.parts(1).comparisons.shareBudgets(budget, RoundBudget.ofRecords(() -> nowNs[0])));
        for (int second = 0; second < 105; second++) {
            nowNs[0] += 1_000_000_000;
            groups.forEach(one -> one.work(1));
        }
        groups.forEach(one -> assertEquals(5.5, one.machine(2).taken, 0.5, "each alone would have had ten rounds"));
    }

    private void takesMs(int id, long millis) {
        group.machine(id).whileTaking = () -> group.nodes.callKeepsTheLoop(id, millis);
    }

    /** Asserts that this member has left with one line, and that the others are still compared. */
    private void assertLeaves(int id, String line) {
        group.round();
        final int taken = group.machine(id).taken;
        assertLinesMatch(List.of("node " + id + ": " + line), group.takeLines());
        group.machine(3).fee = 1;
        group.round();
        assertLinesMatch(List.of(".* nodes \\[" + (3 - id) + "] against \\[3];.*"), group.takeLines());
        assertEquals(taken, group.machine(id).taken);
        assertEquals(group.nodes.agent(3).status().appliedIndex(), group.nodes.agent(id).status().appliedIndex());
        final Future<Long> snapshot = group.nodes.agent(id).takeSnapshot();
        group.rest(1);
        assertEquals(Future.State.SUCCESS, snapshot.state());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oneCallOfOver50MsEndsAMembersRounds(int id) {
        takesMs(id, 51);
        assertLeaves(id, "snapshot\\(\\) held up commands for 51 ms: .*StateMap, or implement stateHash");
        assertEquals(new RaftStatus.SlowApplies(1, 51), group.nodes.agent(id).status().slowApplies());
    }

    @Test
    void aCallThatLosesTheLoopIsLoggedOnceToo() {
        group.machine(2).whileTaking = () -> group.nodes.callIsAway(2, 200, () -> {});
        assertLeaves(2, "snapshot\\(\\) held up commands for 200 ms: .*");
    }

    @Test
    void twoSuccessiveCallsOfOver5MsEndAMembersRounds() {
        for (final long millis : new long[] {50, 5, 6, 5, 6}) {
            takesMs(2, millis);
            group.round();
        }
        assertEquals(5, group.machine(2).walked);
        assertEquals(new RaftStatus.SlowApplies(1, 50), group.nodes.agent(2).status().slowApplies());
        assertEquals(List.of(), group.takeLines());
        assertLeaves(2, "snapshot\\(\\) held up commands for 6 ms, and was slow the last time too: .*");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aSnapshotThatThrowsEndsAMembersRounds(int id) {
        group.machine(id).whileTaking = () -> {
            throw new UnsupportedOperationException("not yet");
        };
        assertLeaves(id, "the state could not be digested .*not yet.*");
    }

    @Test
    void aWalkThatFailsEndsAMembersRounds() {
        group.machine(2).whileWalking = () -> {
            throw new ConcurrentModificationException();
        };
        assertLeaves(2, "the state could not be digested .*ConcurrentModificationException.*");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullHeapEndsAMembersRounds(boolean isInWalk) {
        final Runnable fullHeap = () -> {
            throw new OutOfMemoryError("Java heap space");
        };
        if (isInWalk) {
            group.machine(2).whileWalking = fullHeap;
        } else {
            group.machine(2).whileTaking = fullHeap;
        }
        assertLeaves(2, "the state could not be digested .*OutOfMemoryError.*");
    }

    @Test
    void anExecutorThatThrowsEndsAMembersRounds() {
        group.nodes.offLoop(2).refuseNext(new RejectedExecutionException("no thread"));
        assertLeaves(2, "the state could not be digested .*no thread.*");
    }

    private void holdASnapshot(int id) {
        group.nodes.offLoop(id).hold();
        final Future<Long> snapshot = group.nodes.agent(id).takeSnapshot();
        group.nodes.runsFor(100);
        assertFalse(snapshot.isDone());
    }

    @Test
    void noStateIsTakenWhileTheViewOfASnapshotIsHeld() {
        group.machine(3).fee = 1;
        group.commit();
        holdASnapshot(3);
        group.rest(7);
        assertEquals(List.of(1, 1, 0), group.taken());
        group.nodes.offLoop(3).release();
        group.rest(1);
        assertEquals(List.of(1, 2, 3), group.alarmed());
    }

    @Test
    void noSecondStateIsTakenDuringAWalk() {
        group.nodes.offLoop(3).hold();
        group.work(40);
        assertTrue(group.machine(1).taken > 2);
        assertEquals(1, group.machine(3).taken);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStopEndsAWalkWithoutAWarning(boolean isGraceful) {
        group.nodes.offLoop(2).hold();
        group.round();
        if (isGraceful) {
            assertFalse(group.nodes.parts(2).drain.begin().isDone());
        } else {
            group.nodes.stops(2);
        }
        group.rest(1);
        assertTrue(group.nodes.offLoop(2).runNext());
        group.rest(1);
        assertEquals(0, group.machine(2).walked);
        assertEquals(List.of(), group.takeLines());
    }
}
