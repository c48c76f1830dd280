package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a leader gathers of a heavy load, and when it does not. A cycle lasts 0.1 ms. */
class HalfBatchesTest {
    private final AgentGroup group = new AgentGroup(3, 4096, 256, 256 << 10, id -> new Ledger(0));
    private final RaftAgent<Long> leader = group.elect(1);

    /** Names what keeps a batch from being applied within 2 ms. */
    enum Limit {
        DISKS, FOLLOWERS, STATE_MACHINE
    }

    @BeforeEach
    void settle() {
        group.runsFor(200);
    }

    /** Offers commands, runs one cycle, and returns how many entries reached a follower in it. */
    private long offer(int commands) {
        final long before = group.log(2).lastIndex();
        AgentGroup.offer(leader, commands, 8);
        group.cycle();
        return group.log(2).lastIndex() - before;
    }

    private List<Long> offerInEach(int cycles, int commands) {
        return LongStream.range(0, cycles).mapToObj(cycle -> offer(commands)).toList();
    }

    /** Sends one batch, and runs until it is applied. That leaves a load of its size, and idle disks. */
    private void flood(int commands) {
        assertEquals(commands, offer(commands));
        for (int cycle = 0; cycle < 4; cycle++) {
            group.cycle();
        }
        assertEquals(leader.status().lastIndex(), leader.status().appliedIndex());
    }

    /** Returns how many cycles pass before three commands leave, and lets them be applied. */
    private int cyclesForThree() {
        int cycles = 0;
        for (long sent = offer(3); sent == 0; sent = offer(0)) {
            cycles++;
        }
        offerInEach(4, 0);
        return cycles;
    }

    @Test
    void commandsLeaveTogetherOnceTheyAreHalfOfTheLoadEvenAcrossAPause() {
        flood(320);
        assertEquals(List.of(0L, 0L), offerInEach(2, 50));
        assertEquals(List.of(0L, 0L, 0L), offerInEach(3, 0));
        assertTrue(group.log(1).inBatch);
        assertEquals(0, offer(59));
        assertEquals(160, offer(1));
        assertFalse(group.log(1).inBatch);
    }

    @Test
    void aLighterLoadDoesNotWait() {
        flood(255);
        assertEquals(50, offer(50));
    }

    /** The command of a timed state machine can be two entries. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLoneCommandAfterAFloodLeavesAtOnce(int entries) {
        flood(1000);
        for (int command = 0; command < 30; command++) {
            assertEquals(entries, offer(entries));
            offerInEach(3, 0);
        }
    }

    @Test
    void theLoopWakesTwoMillisecondsAfterTheLastBatch() {
        flood(320);
        assertEquals(0, offer(3));
        assertEquals(1_500_000, leader.restNs());
    }

    @Test
    void aFloodThatHasEndedDelaysTwoBatches() {
        flood(1000);
        assertEquals(List.of(15, 15, 0), List.of(cyclesForThree(), cyclesForThree(), cyclesForThree()));
    }

    @ParameterizedTest
    @EnumSource
    void nothingWaitsWhereNoRecentBatchWasQuick(Limit limit) {
        group.runsFor(13_000);
        switch (limit) {
            case DISKS -> group.logs.forEach(log -> log.stalled = true);
            case FOLLOWERS -> List.of(2, 3).forEach(id -> group.log(id).stalled = true);
            case STATE_MACHINE -> group.appliesOneInACycle(1);
        }
        assertEquals(320, offer(320));
        offerInEach(25, 0);
        assertEquals(320, offer(320));
        offerInEach(2, 0);
        assertEquals(3, offer(3));
    }

    @Test
    void aFloodThatQueuesBeforeTheStateMachineDelaysTwoBatches() {
        flood(10);
        group.appliesOneInACycle(1);
        assertEquals(1000, offer(1000));
        offerInEach(4, 0);
        assertEquals(List.of(15, 15, 0), List.of(cyclesForThree(), cyclesForThree(), cyclesForThree()));
    }

    @Test
    void aReadPassesTheCommandsThatWait() {
        flood(320);
        assertEquals(0, offer(3));
        final CompletableFuture<LookOutcome<String>> read = leader.look(() -> "read", Reading.ANYWHERE);
        assertEquals(List.of(0L, 0L, 0L, 0L), offerInEach(4, 0));
        assertInstanceOf(LookOutcome.Seen.class, read.getNow(null));
    }
}
