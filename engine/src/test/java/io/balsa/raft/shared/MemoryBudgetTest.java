package io.balsa.raft.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.raft.shared.MemoryBudget.Share;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private long nowNs;
    private final MemoryBudget budget = new MemoryBudget(1_000, () -> nowNs);
    private final Share first = budget.newShare();
    private final Share second = budget.newShare();
    private final Share third = budget.newShare();

    @Test
    void aLatecomerGetsItsPartAndTheLargeHolderIsRecalled() {
        assertTrue(first.tryBorrow(1_000));
        assertFalse(first.tryBorrow(1));
        assertFalse(first.isRecalled());
        assertFalse(second.tryBorrow(501));
        assertTrue(second.tryBorrow(500));
        assertTrue(first.isRecalled());
        assertFalse(second.isRecalled());
        assertFalse(third.tryBorrow(1), "the rest is for needs");
        assertTrue(third.borrowInTurn(5_000));
    }

    @Test
    void needsAreServedInTheirOrder() {
        assertTrue(first.borrowInTurn(2_000));
        assertFalse(second.borrowInTurn(2_000));
        assertFalse(third.borrowInTurn(2_000));
        second.repay(true);
        first.repay(false);
        assertFalse(first.borrowInTurn(1));
        assertFalse(third.borrowInTurn(2_000));
        assertTrue(second.borrowInTurn(2_000));
        assertEquals(2_000, budget.usedBytes());
    }

    @Test
    void aHolderThatHangsDelaysTheOthersOnce() {
        first.hold(2_000);
        assertFalse(second.borrowInTurn(300));
        assertFalse(third.borrowInTurn(300));
        nowNs += 1_000_000_000;
        assertTrue(second.borrowInTurn(300));
        assertFalse(third.borrowInTurn(300));
        second.repay(false);
        assertTrue(third.borrowInTurn(300));
    }

    @Test
    void beyondTheCeilingOneNeedIsServedAtATime() {
        assertTrue(first.tryBorrow(1_000));
        budget.resize(100, 300);
        assertTrue(first.isRecalled());
        assertFalse(second.borrowInTurn(300));
        assertFalse(third.borrowInTurn(300));
        nowNs += 1_000_000_000;
        assertTrue(second.borrowInTurn(300));
        nowNs += 1_000_000_000;
        assertFalse(third.borrowInTurn(300));
        second.repay(false);
        assertTrue(third.borrowInTurn(300));
    }

    @Test
    void largeHoldersDivideWhatSmallOnesLeave() {
        first.hold(900);
        second.hold(600);
        third.hold(100);
        assertEquals(450, first.allowance());
        assertEquals(450, second.allowance());
    }

    @Test
    void aClosedShareLeavesNothingBehind() {
        first.hold(2_000);
        assertFalse(second.borrowInTurn(300));
        second.close();
        first.close();
        first.add(-2_000);
        assertEquals(0, budget.usedBytes());
        assertTrue(third.tryBorrow(1_000));
        assertFalse(third.isRecalled());
    }
}
