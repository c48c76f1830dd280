package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks that a cycle appends within a batch of the log, and ends that batch. */
class LogBatchTest {
    private static final int CYCLES = 20;

    @Test
    void leaderAndFollowersAppendInBatchesThatEndWithTheCycle() {
        final AgentGroup group = new AgentGroup(3, 64, 128, 1 << 20, (index, term, command, offset, length) -> index);
        final AgentGroup.Answers answers = new AgentGroup.Answers();
        group.elect(1).offer(new UnsafeBuffer(new byte[8]), 0, 8, answers);
        for (int i = 0; i < CYCLES; i++) {
            group.cycle();
            group.logs.forEach(log -> assertFalse(log.inBatch));
        }
        assertEquals(1, answers.committed);
        group.logs.forEach(log -> assertEquals(log.lastIndex(), log.appendedInBatches));
    }
}
