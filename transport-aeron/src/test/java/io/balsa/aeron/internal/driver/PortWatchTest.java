package io.balsa.aeron.internal.driver;

import static io.balsa.aeron.internal.driver.PortWatch.ANSWER_NS;
import static io.balsa.aeron.internal.driver.PortWatch.MAX_QUIET_NS;
import static io.balsa.aeron.internal.driver.PortWatch.QUIET_NS;
import static io.balsa.aeron.internal.driver.PortWatch.REREAD_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortWatchTest {
    private static final long MILLI_NS = 1_000_000;
    private static final long LONG_NS = 5_000 * MILLI_NS;

    private final PortWatch watch = new PortWatch();
    private long nowNs = -LONG_NS;
    private long roundTripNs;
    private int probes;
    private Runnable onProbe = () -> {};

    private void pass(long timeNs) {
        final long endNs = nowNs + timeNs;
        while (watch.restNs(nowNs) <= endNs - nowNs) {
            nowNs += watch.restNs(nowNs);
            if (watch.advance(nowNs, roundTripNs)) {
                probes++;
                onProbe.run();
            }
        }
        nowNs = endNs;
    }

    private void send(int datagrams) {
        watch.onConnected();
        for (int i = 0; i < datagrams; i++) {
            watch.onData(nowNs);
        }
    }

    @Test
    void oneErrorAndAnUnansweredProbeCloseThePortUntilItReplies() {
        roundTripNs = 80 * MILLI_NS;
        send(1);
        watch.onUnreachable(nowNs);
        pass(ANSWER_NS + 2 * roundTripNs - 1);
        assertFalse(watch.isClosed());
        pass(1);
        assertTrue(watch.isClosed());
        send(10);
        watch.onUnreachable(nowNs);
        pass(LONG_NS);
        assertTrue(watch.isClosed());
        assertEquals(1, probes);
        watch.onReply(nowNs);
        assertFalse(watch.isClosed());
    }

    @Test
    void anAnsweredProbeRefutesAnError() {
        onProbe = () -> watch.onReply(nowNs);
        send(1);
        watch.onUnreachable(nowNs);
        pass(LONG_NS);
        assertFalse(watch.isClosed());
        assertEquals(2, probes);
    }

    @Test
    void aLastReplyBehindTheErrorHidesNoCrash() {
        onProbe = () -> watch.onUnreachable(nowNs);
        send(1);
        watch.onUnreachable(nowNs);
        pass(0);
        watch.onReply(nowNs);
        pass(2 * ANSWER_NS);
        assertTrue(watch.isClosed());
    }

    @Test
    void aPeerThatHasYetToStartHasNotCrashed() {
        watch.onUnreachable(nowNs);
        pass(LONG_NS);
        assertFalse(watch.isClosed());
        assertEquals(0, probes);
    }

    @Test
    void aSearchFindsAPortThatClosesAfterTheLastData() {
        send(4);
        pass(3 * QUIET_NS);
        onProbe = () -> watch.onUnreachable(nowNs);
        pass(2 * ANSWER_NS);
        assertTrue(watch.isClosed());
    }

    @Test
    void frequentShortPausesLeaveASearchForTheCrash() {
        onProbe = () -> watch.onReply(nowNs);
        for (int burst = 0; burst < 1_005; burst++) {
            send(10);
            pass(2 * QUIET_NS);
        }
        send(10);
        onProbe = () -> watch.onUnreachable(nowNs);
        pass(MAX_QUIET_NS + ANSWER_NS);
        assertTrue(watch.isClosed());
    }

    @ParameterizedTest(name = "an error {0} ms into the search")
    @CsvSource({"0, 25", "20, 5", "60, 1"})
    void theFirstProbeOfASearchConfirmsAnError(int ageMs, int closedAfterMs) {
        roundTripNs = 10 * MILLI_NS;
        send(4);
        pass(QUIET_NS + ageMs * MILLI_NS);
        watch.onUnreachable(nowNs);
        pass(closedAfterMs * MILLI_NS - 1);
        assertFalse(watch.isClosed());
        pass(1);
        assertTrue(watch.isClosed());
    }

    @Test
    void aReplyBehindTheErrorOfAnOldSearchRefutesIt() {
        send(4);
        pass(3 * QUIET_NS);
        watch.onUnreachable(nowNs);
        pass(REREAD_NS - 1);
        assertFalse(watch.isClosed());
        onProbe = () -> watch.onReply(nowNs);
        watch.onReply(nowNs);
        pass(LONG_NS);
        assertFalse(watch.isClosed());
    }

    @Test
    void silenceEndsASearchAndClosesNothing() {
        send(4);
        pass(LONG_NS);
        assertFalse(watch.isClosed());
        assertEquals(Long.MAX_VALUE, watch.restNs(nowNs));
        assertTrue(probes < 40, probes + " probes");
    }

    @ParameterizedTest(name = "{0} datagrams every {1} ms")
    @CsvSource({"1, 2, 0", "1, 50, 0", "2, 30, 0", "1, 15, 103", "10, 50, 115"})
    void tenThousandDatagramsPayForFewProbes(int burst, int pauseMs, int expected) {
        onProbe = () -> watch.onReply(nowNs);
        for (int sent = 0; sent < 10_000; sent += burst) {
            send(burst);
            pass(pauseMs * MILLI_NS);
        }
        assertEquals(expected, probes);
    }
}
