package io.balsa.aeron.internal.flow;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.CongestionControl;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks when a report that is otherwise due waits for an answer. */
class AnswerWaitTest {
    private final ReceiveFlow flow = new ReceiveFlow(null, 0, 0, null, false, null, 0, 0, 0);

    @BeforeEach
    void receiveAfterAPromptAnswer() {
        flow.onDatagram(1, 0);
        flow.onAnswer(0);
        flow.onDatagram(2, 0);
        assertFalse(isDue(0, 0));
    }

    @Test
    void itWaitsForOneInterval() {
        assertFalse(isDue(Report.INTERVAL_NS - 1, 0));
        assertTrue(isDue(Report.INTERVAL_NS, 0));
    }

    @Test
    void aGapEndsTheWait() {
        assertTrue(isDue(0, 64));
    }

    @Test
    void anUnfinishedFrameEndsTheWait() {
        flow.setWithinFrame(true);
        assertTrue(isDue(0, 0));
    }

    @Test
    void manyDatagramsEndTheWait() {
        for (int number = 3; number <= AnswerWait.MAX_DATAGRAMS; number++) {
            assertFalse(isDue(0, 0));
            flow.onDatagram(number, 0);
        }
        assertTrue(isDue(0, 0));
    }

    @Test
    void afterASlowAnswerItWaitsOnlyForTheNextTurn() {
        flow.onAnswer(Report.INTERVAL_NS);
        flow.onDatagram(3, Report.INTERVAL_NS);
        assertFalse(isDue(Report.INTERVAL_NS, 0));
        assertTrue(isDue(Report.INTERVAL_NS, 0));
    }

    private boolean isDue(long nowNs, int missingBytes) {
        return CongestionControl.shouldForceStatusMessage(flow.onTrackRebuild(nowNs, 0, 0, missingBytes, 0, 0, false));
    }
}
