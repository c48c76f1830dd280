package io.balsa.mapreduce.task;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;

import io.balsa.mapreduce.task.MemoryBudget.Reservation;
import org.junit.jupiter.api.Test;

/** Which requests for memory wait. */
final class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(100);

    @Test
    void aRequestBeyondTheBudgetRunsAlone() throws Exception {
        final Reservation small = atOnce(1);
        assertWaits(500);
        small.release();
        atOnce(500);
        assertWaits(1);
    }

    @Test
    void aSecondReleaseFreesNothing() throws Exception {
        atOnce(60);
        final Reservation rest = atOnce(40);
        rest.release();
        rest.release();
        assertWaits(41);
        atOnce(40);
    }

    @Test
    void smallRequestsStayBehindALargeOneThatWaits() throws Exception {
        final Reservation first = atOnce(50);
        final CountDownLatch waits = new CountDownLatch(1);
        final FutureTask<Reservation> large = new FutureTask<>(() -> budget.reserve(90, () -> {
            waits.countDown();
            return false;
        }));
        Thread.ofPlatform().daemon().start(large);
        waits.await();
        assertWaits(10);
        first.release();
        large.get();
        atOnce(10);
        assertWaits(1);
    }

    private Reservation atOnce(long bytes) throws InterruptedIOException {
        return budget.reserve(bytes, () -> true);
    }

    private void assertWaits(long bytes) {
        assertThrows(InterruptedIOException.class, () -> atOnce(bytes));
    }
}
