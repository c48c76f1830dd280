package io.balsa.aeron.internal.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.aeron.internal.Streams;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts which of Aeron's twenty status messages in a second leave. */
class StatusPaceTest {
    private static final int ALL = 20;
    private static final long REPEAT_NS = StatusPace.SETTLING_NS / ALL;

    private long nowNs = -StatusPace.SETTLING_NS;

    @ParameterizedTest
    @CsvSource({Streams.CONTROL + ", 10", Streams.APPEND + ", 5", Streams.SNAPSHOT + ", 20", Streams.LINK + ", 20"})
    void onlyTheStandingStreamsOfMembersSlowDown(int streamId, int expected) {
        assertEquals(expected, countForASecond(idle(streamId)));
    }

    @Test
    void newsAndAMovedWindowLeaveAtOnce() {
        final StatusPace pace = idle(Streams.APPEND);
        countForASecond(pace);

        assertTrue(pace.tryAcquire(0, true, nowNs));
        assertTrue(pace.tryAcquire(32, false, nowNs));
        assertFalse(pace.tryAcquire(32, false, nowNs));
    }

    @ParameterizedTest
    @CsvSource({Streams.APPEND + ", 32, 20, 5", Streams.CONTROL + ", 256, 10, 10", Streams.CONTROL + ", 2048, 20, 10"})
    void trafficBeyondHeartbeatsRestoresThePaceForASecond(int streamId, int position, int first, int second) {
        final StatusPace pace = idle(streamId);

        pace.onPositions(position, position, position);
        assertEquals(first, countForASecond(pace));
        pace.onPositions(position, position, position);
        assertEquals(second, countForASecond(pace));
    }

    @Test
    void aGapRestoresThePace() {
        final StatusPace pace = idle(Streams.CONTROL);
        pace.onPositions(0, 0, 32);
        assertEquals(ALL, countForASecond(pace));
    }

    @Test
    void aNewAddressRestoresThePace() {
        final StatusPace pace = idle(Streams.APPEND);
        pace.onHeard(true);
        assertEquals(ALL, countForASecond(pace));
    }

    @Test
    void missingHeartbeatsRestoreThePace() {
        final StatusPace pace = idle(Streams.APPEND);
        nowNs += 5 * REPEAT_NS;
        assertEquals(ALL, countForASecond(pace));
    }

    private StatusPace idle(int streamId) {
        final StatusPace pace = new StatusPace(streamId, nowNs);
        assertEquals(ALL, countForASecond(pace));
        return pace;
    }

    private int countForASecond(StatusPace pace) {
        int sent = 0;
        for (int i = 0; i < ALL; i++) {
            nowNs += REPEAT_NS;
            pace.onHeard(false);
            sent += pace.tryAcquire(0, false, nowNs) ? 1 : 0;
        }
        return sent;
    }
}
