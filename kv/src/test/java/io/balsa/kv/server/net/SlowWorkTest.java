package io.balsa.kv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class SlowWorkTest {
    @Test
    void anInterruptDropsQueuedWork() throws TimeoutException {
        final SlowWork work = new SlowWork("slow");
        final AtomicInteger runs = new AtomicInteger();
        final long deadlineNs = System.nanoTime() + Poll.PATIENCE.toNanos();
        final boolean keepsFlag = work.run(() -> { // the only thread is busy here, so further work must queue
            Thread.currentThread().interrupt();
            assertThrows(TimeoutException.class, () -> work.run(runs::incrementAndGet, deadlineNs));
            return Thread.interrupted();
        }, deadlineNs);
        assertTrue(keepsFlag);
        assertEquals(0, work.run(runs::get, deadlineNs));
    }
}
