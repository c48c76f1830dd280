package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads of a bounded age at node 2, a follower whose two clocks part, in virtual time. */
class AgedReadsTest {
    private static final Reading SECOND = Reading.atMost(Duration.ofSeconds(1));
    private static final Reading MINUTE = Reading.atMost(Duration.ofMinutes(1));

    private final AgentGroup group =
        new AgentGroup(3, 1024, 1024, 64 << 10, id -> new Ledger(0), AgentGroup.MANUAL_SNAPSHOTS);
    private long wrongByMs;

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.parts(2).reads.compareWith(() -> group.elapsedMs() + wrongByMs);
        group.elect(1);
        group.runsFor(200);
        assertTrue(sees(Reading.ANYWHERE));
    }

    private boolean sees(Reading reading) {
        final CompletableFuture<LookOutcome<Integer>> outcome = group.agent(2).look(() -> 2, reading);
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join() instanceof LookOutcome.Seen;
    }

    private void cutOff() {
        group.network.cut(2, 1);
        group.network.cut(2, 3);
    }

    private void suspendFor(long millis) {
        final long endMs = group.elapsedMs() + millis;
        group.suspends(2, true, () -> group.elapsedMs() >= endMs);
    }

    @Test
    void aSuspensionCountsTowardsTheAge() {
        cutOff();
        suspendFor(2_000);
        assertTrue(sees(MINUTE));
        assertFalse(sees(SECOND));
    }

    @Test
    void aShortSuspensionLeavesTheStateYoungEnough() {
        cutOff();
        suspendFor(300);
        assertTrue(sees(SECOND));
    }

    @Test
    void anAnswerAfterTheSuspensionServesAgain() {
        suspendFor(2_000);
        assertTrue(sees(SECOND));
        cutOff();
        assertTrue(sees(SECOND));
    }

    @Test
    void aWallClockThatWasSetBackHidesNoSuspension() {
        wrongByMs = -3_600_000;
        assertTrue(sees(SECOND));
        cutOff();
        suspendFor(2_000);
        assertFalse(sees(SECOND));
    }
}
