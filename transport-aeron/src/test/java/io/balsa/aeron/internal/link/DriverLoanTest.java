package io.balsa.aeron.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class DriverLoanTest {
    private static final long MS = 1_000_000;

    private final DriverLoan loan = new DriverLoan();

    @Test
    void eachSleepHasOneLoan() {
        assertFalse(loan.tryTake());
        loan.offer(50 * MS, 0);
        assertTrue(loan.tryTake());
        assertFalse(loan.tryTake());
        loan.giveBack();
        assertFalse(loan.tryTake());
        loan.reclaim();

        loan.offer(50 * MS, MS);
        loan.reclaim();
        assertFalse(loan.tryTake());
    }

    @Test
    @Tag("system")
    void anInterruptedOwnerStillWaitsForTheBorrower() throws Exception {
        final CompletableFuture<Boolean> taken = new CompletableFuture<>();
        final CompletableFuture<Boolean> reclaimed = new CompletableFuture<>();
        final Thread owner = Thread.ofPlatform().daemon().start(() -> {
            loan.offer(50 * MS, 0);
            taken.join();
            Thread.currentThread().interrupt();
            loan.reclaim();
            reclaimed.complete(true);
        });
        Poll.await("the offer", loan::tryTake);
        taken.complete(true);
        Poll.await("the owner's wait", () -> loan.equals(LockSupport.getBlocker(owner)) && !owner.isInterrupted());
        assertFalse(reclaimed.isDone());
        loan.giveBack();
        assertTrue(reclaimed.get(Poll.PATIENCE.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Test
    void anEarlierTimerEndsTheSleepAndShortensTheNextOnesWhileMessagesFollowClosely() {
        assertEquals(50 * MS, loan.offer(50 * MS, 0));
        assertFalse(loan.onSent(4 * MS, MS));
        assertEquals(4 * MS, loan.offer(50 * MS, 2 * MS));
        assertTrue(loan.onSent(4 * MS, 3 * MS));

        assertEquals(50 * MS, loan.offer(50 * MS, 7 * MS));
        assertFalse(loan.onSent(4 * MS, 30 * MS));
        assertEquals(50 * MS, loan.offer(50 * MS, 31 * MS));
    }

    @Test
    void theTimerThatHasSetTheSleepDoesNotEndIt() {
        loan.offer(10 * MS, 0);
        assertTrue(loan.onSent(7 * MS, 3 * MS));
        loan.offer(10 * MS, 20 * MS);
        assertTrue(loan.onSent(Long.MAX_VALUE, 21 * MS));
        assertEquals(50 * MS, loan.offer(50 * MS, 22 * MS));
    }
}
