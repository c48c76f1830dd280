package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a leader gathers while all disks are busy, and what ends the wait. A cycle lasts 0.1 ms. */
class BurstTest {
    private final AgentGroup group = new AgentGroup(3, 2048, 256, 64 << 10, id -> new Ledger(0));
    private final RaftAgent<Long> leader = group.elect(1);

    @BeforeEach
    void stallDisks() {
        group.runsFor(200);
        group.logs.forEach(log -> log.stalled = true);
    }

    /** Offers commands, runs one cycle, and returns how many entries reached a follower in it. */
    private long offer(int commands) {
        final long before = group.log(2).lastIndex();
        AgentGroup.offer(leader, commands, 8);
        group.cycle();
        return group.log(2).lastIndex() - before;
    }

    private List<Long> offerInEach(int cycles, int commands) {
        final List<Long> sent = new ArrayList<>();
        for (int cycle = 0; cycle < cycles; cycle++) {
            sent.add(offer(commands));
        }
        return sent;
    }

    private void beginToGather() {
        assertEquals(100, offer(100));
        assertEquals(0, offer(1));
        assertTrue(group.log(1).inBatch);
    }

    @Test
    void commandsLeaveTogetherOnceTheyAreAQuarterOfTheLoad() {
        beginToGather();
        assertEquals(List.of(0L, 0L, 0L, 41L), offerInEach(4, 10));
        assertFalse(group.log(1).inBatch);
    }

    @Test
    void aPauseEndsTheBurstAndTheLoopWakesForIt() {
        beginToGather();
        assertEquals(120_000, leader.restNs());
        assertEquals(List.of(0L, 1L), offerInEach(2, 0));
    }

    @Test
    void aTrickleWaitsForOneMillisecondAtMost() {
        beginToGather();
        assertEquals(Collections.nCopies(8, 0L), offerInEach(8, 1));
        assertEquals(10, offer(1));
    }

    @Test
    void aLoneCommandBehindALargeBatchLeavesAtOnce() {
        assertEquals(100, offer(100));
        group.cycle();
        assertEquals(1, offer(1));
    }

    @Test
    void fourCallersNeverWaitForEachOther() {
        assertEquals(List.of(1L, 1L, 1L, 1L), offerInEach(4, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLeadersForceOrACommitWithoutItEndsTheWait(boolean isLeaderFirst) {
        beginToGather();
        for (int id = 1; id <= 3; id++) {
            group.log(id).stalled = (id == 1) != isLeaderFirst;
        }
        assertEquals(isLeaderFirst ? List.of(2L, 1L) : List.of(0L, 3L), offerInEach(2, 1));
    }

    @Test
    void nothingWaitsWhileTheStateMachineHasWork() {
        group.appliesOneInACycle(1);
        group.logs.forEach(log -> log.stalled = false);
        assertEquals(100, offer(100));
        group.runsFor(1);
        group.logs.forEach(log -> log.stalled = true);
        assertEquals(List.of(1L, 1L, 1L), offerInEach(3, 1));
    }

    @Test
    void aReadAndItsHeartbeatsPassTheCommandsThatWait() {
        beginToGather();
        final CompletableFuture<LookOutcome<String>> read = leader.look(() -> "read", Reading.ANYWHERE);
        assertEquals(List.of(0L, 0L, 0L, 0L), offerInEach(4, 1));
        assertInstanceOf(LookOutcome.Seen.class, read.getNow(null));
    }
}
