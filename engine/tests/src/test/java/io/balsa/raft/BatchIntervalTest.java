package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What waits for the interval between a leader's batches, and what does not; in virtual time. */
class BatchIntervalTest {
    private static final long LONG_MS = 20;

    private AgentGroup group;
    private RaftAgent<Long> leader;
    private boolean isAtNewestLevel = true;

    private void start(long intervalMs) {
        group = new AgentGroup(3, 2048, 256, 64 << 10, id -> new Ledger(0),
            config -> config.batchInterval(Duration.ofMillis(intervalMs)));
        for (int id = 1; isAtNewestLevel && id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        leader = group.elect(1);
        group.runsFor(200);
    }

    /** Commits one command, and returns the answers of a second one, 2 ms into the interval. */
    private AgentGroup.Answers holdCommand() {
        start(LONG_MS);
        final AgentGroup.Answers first = AgentGroup.offer(leader, 1, 8);
        group.runsFor(1);
        assertEquals(1, first.committed, "the first command after a pause goes at once");
        final AgentGroup.Answers held = AgentGroup.offer(leader, 1, 8);
        group.runsFor(1);
        assertTrue(group.log(1).inBatch);
        assertEquals(group.log(1).lastIndex() - 1, group.log(2).lastIndex());
        return held;
    }

    @ParameterizedTest
    @CsvSource({"0, 1000", "1, 101", "5, 21"})
    void eachMemberWritesOneBatchInAnInterval(long intervalMs, int batches) {
        start(intervalMs);
        group.logs.forEach(log -> log.batches = 0);
        for (int i = 0; i < 1_000; i++) { // 10,000 a second
            AgentGroup.offer(leader, 1, 8);
            group.cycle();
        }
        group.runsFor(1);
        assertEquals(group.log(1).lastIndex(), leader.status().commitIndex());
        assertEquals(List.of(batches, batches, batches), group.logs.stream().map(log -> log.batches).toList());
    }

    @Test
    void theLoopSleepsUntilTheIntervalEnds() {
        holdCommand();
        long nowNs = group.nowNs(1);
        for (int wakes = 0; group.log(1).inBatch; wakes++) {
            assertTrue(wakes < 4, "only the timers of the heartbeat come between");
            nowNs += leader.restNs();
            leader.doWork(nowNs);
        }
        assertEquals(18_100_000, nowNs - group.nowNs(1));
    }

    @Test
    void readsAndTheirHeartbeatsPassTheCommandsThatWait() {
        final AgentGroup.Answers held = holdCommand();
        for (final RaftAgent<Long> agent : group.agents) {
            AgentGroup.offer(leader, 1, 8);
            final CompletableFuture<LookOutcome<String>> read = agent.look(() -> "read", Reading.ANYWHERE);
            group.runsFor(1);
            assertInstanceOf(LookOutcome.Seen.class, read.getNow(null));
        }
        assertEquals(0, held.committed);
        group.runsFor(LONG_MS);
        assertEquals(1, held.committed);
    }

    @Test
    void aHandOverAndTheNewLeadersFirstEntryDoNotWait() {
        final AgentGroup.Answers held = holdCommand();
        final long lastIndex = group.log(1).lastIndex();
        assertFalse(leader.handOver(2).isDone());
        group.runsFor(5);
        assertEquals(1, held.committed);
        assertEquals(lastIndex + 1, group.agent(2).status().commitIndex());
        assertFalse(group.log(2).inBatch);
    }

    @Test
    void aChangeOfMembersTakesAFewIntervals() {
        final AgentGroup.Answers held = holdCommand();
        final CompletableFuture<ChangeOutcome> removal = leader.change(Change.remove(3));
        group.runsFor(5 * LONG_MS);
        assertInstanceOf(ChangeOutcome.Done.class, removal.getNow(null));
        assertEquals(1, held.committed);
    }

    @Test
    void aLeaderThatStepsDownEndsItsBatch() {
        isAtNewestLevel = false; // the scripted vote needs the members' first run
        final AgentGroup.Answers held = holdCommand();
        group.tellsNode1OfTerm(99);
        assertFalse(group.log(1).inBatch);
        assertEquals(1, held.indeterminate);
    }
}
