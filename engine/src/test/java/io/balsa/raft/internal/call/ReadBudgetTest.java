package io.balsa.raft.internal.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Checks what the budget of 100 ns charges to the reads, and how often it reads the clock. */
class ReadBudgetTest {
    private long nowNs;
    private int readings;
    private final ReadBudget budget = new ReadBudget(() -> {
        readings++;
        return nowNs;
    }, () -> 100);

    private void complete(int reads, long eachNs) {
        for (int i = 0; i < reads; i++) {
            nowNs += eachNs;
            budget.onRead();
        }
    }

    @Test
    void cyclesWithFewReadsLeaveTheClockAlone() {
        for (int cycle = 0; cycle < 10; cycle++) {
            budget.beginCycle();
            complete(7, 1);
            budget.beginStep();
            complete(7, 1);
        }
        assertEquals(0, readings);
    }

    @Test
    void aBurstReadsTheClockOnceInALap() {
        complete(800, 0);
        assertEquals(100, readings);
    }

    @Test
    void theStepsOfACycleShareTheBudgetButNotTheTimeBetweenThem() {
        complete(16, 7);
        nowNs += 1000;
        budget.beginStep();
        complete(15, 7);
        assertFalse(budget.isSpent());
        complete(1, 7);
        assertTrue(budget.isSpent());

        budget.beginCycle();
        complete(16, 7);
        assertFalse(budget.isSpent());
    }
}
