package io.balsa.aeron.internal.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how many NAKs pass when Aeron repeats one every 100 us for a second. */
final class NakPaceTest {
    private static final long REPEAT_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final int REPEATS = 10_000;
    private static final int WINDOW = 1 << 20;

    private static long passed(LongPredicate admitsAt) {
        return LongStream.range(0, REPEATS).map(repeat -> repeat * REPEAT_NS).filter(admitsAt).count();
    }

    @ParameterizedTest(name = "a gap of {0} bytes: {1}")
    @CsvSource({"1184, 1000", "50000, 100", "1048576, 5", "2147483647, 5", "-1, 1000"})
    void thePauseGrowsWithTheGapUpToABound(int length, long expected) {
        final NakPace pace = new NakPace(0);
        assertEquals(expected, passed(nowNs -> pace.tryAcquire(length, nowNs)));
    }

    @Test
    void aReceiverPacesItsNaksToASenderOnAnotherHostThatNumbersNothing() {
        final ReceiveFlow flow = new ReceiveFlow(null, 0, 0, null, false, null, 0, WINDOW, 0);
        assertEquals(5, passed(nowNs -> flow.tryAcquireNak(WINDOW, nowNs)));
    }

    @Test
    void onOneHostEveryNakLeaves() {
        final ReceiveFlow flow = new ReceiveFlow(null, 0, 0, null, true, null, 0, WINDOW, 0);
        assertEquals(REPEATS, passed(nowNs -> flow.tryAcquireNak(WINDOW, nowNs)));
    }
}
