package io.balsa.mapreduce.task;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

/** The clock of task timeouts leaves pauses out. */
final class AwakeClockTest {
    private final AtomicLong sourceNs = new AtomicLong(Long.MAX_VALUE);
    private final AwakeClock clock = new AwakeClock(sourceNs::get);

    @Test
    void stepsCountInFullAndAPauseAsTwoSteps() {
        assertEquals(MILLISECONDS.toNanos(110), after(110));
        assertEquals(MILLISECONDS.toNanos(310), after(3_600_000));
        assertEquals(MILLISECONDS.toNanos(410), after(100));
    }

    @Test
    void aReadingThatWasOvertakenCountsOnce() {
        final long firstNs = after(100);
        assertEquals(firstNs, after(-50));
        assertEquals(firstNs, after(50));
    }

    private long after(long ms) {
        sourceNs.addAndGet(MILLISECONDS.toNanos(ms));
        return clock.nanoTime();
    }
}
