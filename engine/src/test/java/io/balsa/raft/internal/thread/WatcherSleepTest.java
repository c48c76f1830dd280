package io.balsa.raft.internal.thread;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WatcherSleepTest {
    private static final long POLL_NS = 12_500_000;

    private final LoopOwner owner = new LoopOwner();
    private final WatcherSleep sleep = new WatcherSleep();

    @ParameterizedTest(name = "the clock begins at {0}")
    @ValueSource(longs = {0, -1_000_000_000, Long.MAX_VALUE - POLL_NS})
    void theWatcherPollsBetweenPacedCallsAndSleepsOnceTheyEnd(long beganNs) {
        assertTrue(sleep.isAllowed(owner.latestBatch(), beganNs), "nothing was called yet");
        long calledNs = beganNs;
        for (int poll = 0; poll < 100; poll++) {
            final long nowNs = beganNs + poll * POLL_NS;
            if (poll % 10 == 0) { // the whole batch falls between two polls
                owner.beginBatch();
                owner.endBatch();
                calledNs = nowNs;
            }
            assertFalse(sleep.isAllowed(owner.latestBatch(), nowNs), "poll " + poll);
        }
        assertFalse(sleep.isAllowed(owner.latestBatch(), calledNs + WatcherSleep.AWAKE_NS - 1));
        assertTrue(sleep.isAllowed(owner.latestBatch(), calledNs + WatcherSleep.AWAKE_NS));
    }
}
