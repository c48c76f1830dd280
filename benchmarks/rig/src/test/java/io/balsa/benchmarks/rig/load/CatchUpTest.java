package io.balsa.benchmarks.rig.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

import org.junit.jupiter.api.Test;

/** Scripts how far the members are after each further write, which takes a second. */
final class CatchUpTest {
    @Test
    void aFollowerMayLearnOfTheLastCommitWithTheNextWrite() throws Exception {
        assertFalse(lags(writes -> new long[][] {{100 + writes, 99 + writes, 99 + writes}}));
    }

    @Test
    void aSlowerFollowerLags() throws Exception {
        assertTrue(lags(writes -> new long[][] {{100, 100, 95 + writes}}));
    }

    @Test
    void aStuckFollowerOfAnyGroupIsNamed() {
        assertEquals("member 2 of group 1 has applied 6 of 7 after 20 s, so the sample does not count and this start "
            + "ends",
            assertThrows(IllegalStateException.class,
                () -> lags(writes -> new long[][] {{90, 90, 90}, {7 + writes, 7 + writes, 6}})).getMessage());
    }

    @Test
    void onlyALoneServerMayReportNothing() throws Exception {
        assertFalse(lags(writes -> new long[][] {{0}}));
        assertThrows(IllegalStateException.class, () -> lags(writes -> new long[][] {{0, 0, 0}}));
    }

    private static boolean lags(LongFunction<long[][]> applied) throws Exception {
        final AtomicInteger writes = new AtomicInteger();
        return new CatchUp(() -> applied.apply(writes.get()), writes::incrementAndGet,
            () -> TimeUnit.SECONDS.toNanos(writes.get())).await();
    }
}
