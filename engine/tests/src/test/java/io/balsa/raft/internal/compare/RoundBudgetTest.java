package io.balsa.raft.internal.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

/** Checks how a host spaces the rounds of its groups. */
class RoundBudgetTest {
    private static final long MILLION = 1_000_000;

    private long nowMs;
    private final RoundBudget budget = new RoundBudget(() -> nowMs * MILLION);
    private final RoundBudget.Share first = budget.new Share();
    private final RoundBudget.Share second = budget.new Share();
    private final RoundBudget.Share third = budget.new Share();

    private void assertBeginsAt(long ms, RoundBudget.Share share) {
        nowMs = ms - 1;
        assertFalse(share.tryBegin(1));
        nowMs = ms;
        assertTrue(share.tryBegin(1));
    }

    @Test
    void groupsBeginInTheOrderOfTheirFirstRequests() {
        assertTrue(first.tryBegin(1));
        assertFalse(second.tryBegin(1));
        assertFalse(third.tryBegin(1));
        assertFalse(first.tryBegin(1));
        assertBeginsAt(200, second);
        assertBeginsAt(400, third);
        assertBeginsAt(600, first);
    }

    @Test
    void aLargeStateReservesMore() {
        assertTrue(first.tryBegin(MILLION));
        first.onEnded(MILLION);
        assertBeginsAt(100_000, second);
    }

    @Test
    void aStateThatTurnsOutLargerMovesTheWaitingGroups() {
        assertTrue(first.tryBegin(0));
        assertFalse(second.tryBegin(0));
        assertFalse(third.tryBegin(0));
        first.onEnded(MILLION);
        assertBeginsAt(100_000, second);
        assertBeginsAt(100_200, third);
    }

    @Test
    void aGroupThatNeverComesBackHoldsUpNoOther() {
        assertTrue(first.tryBegin(1));
        assertFalse(second.tryBegin(1));
        assertBeginsAt(400, third);
    }

    @Test
    void aQuietTimeSavesUpNoRounds() {
        nowMs = 3_600_000;
        assertTrue(first.tryBegin(1));
        assertBeginsAt(3_600_200, second);
    }

    @Test
    void groupsThatLeadAgainAfterTheirTurnsHavePassedDoNotAllBegin() {
        assertTrue(first.tryBegin(1));
        final List<RoundBudget.Share> waiting = Stream.generate(() -> budget.new Share()).limit(100).toList();
        waiting.forEach(share -> assertFalse(share.tryBegin(1)));
        nowMs = 3_600_000;
        assertEquals(1, waiting.stream().filter(share -> share.tryBegin(1)).count());
    }
}
