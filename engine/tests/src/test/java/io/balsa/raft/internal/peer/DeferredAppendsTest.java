package io.balsa.raft.internal.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.shared.MemoryBudget;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class DeferredAppendsTest {
    private static final int FRAME = 32;
    private static final long TIMEOUT_NS = 300;

    private boolean busy = true;
    private final DeferredAppends deferred = new DeferredAppends(bytes -> busy, 4 * FRAME, TIMEOUT_NS);

    @Test
    void aRepeatedProbeWaitsOnce() {
        for (int probe = 0; probe < 5; probe++) {
            arrives(1, 7, 0);
            arrives(1, 7, 100);
        }
        arrives(1, 8, DeferredAppends.EMPTY);
        arrives(1, 8, 0);
        assertEquals(List.of("7+0", "7+100", "8+-1", "8+0"), replayed(0));
    }

    @Test
    void framesBeyondTheMemoryAreDropped() {
        for (int index = 0; index < 10; index++) {
            arrives(1, index, 0);
        }
        assertEquals(List.of("0+0", "1+0", "2+0", "3+0"), replayed(0));
    }

    @Test
    void aSpentBudgetLeavesRoomForOneEntry() {
        final MemoryBudget budget = new MemoryBudget(0, () -> 0);
        deferred.borrowFrom(budget.newShare(), 2 * FRAME);
        List.of(0, 1, 2).forEach(index -> arrives(1, index, 0));
        assertEquals(2 * FRAME, budget.usedBytes());
        assertEquals(List.of("0+0", "1+0"), replayed(0));
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void aNewLeaderDoesNotWaitBehindTheFormerOne() {
        arrives(1, 7, 0);
        arrives(2, 5, 0);
        assertFalse(deferred.onArrival(1, 0));
        assertEquals(List.of("5+0"), replayed(0));
    }

    @Test
    void framesWaitOnlyWhileTheirLeaderIsHeard() {
        arrives(1, 7, 0);
        deferred.onArrival(1, TIMEOUT_NS);
        assertEquals(List.of("7+0"), replayed(TIMEOUT_NS + 1));
        busy = true;
        arrives(1, 8, 0);
        assertEquals(List.of(), replayed(TIMEOUT_NS / 2));
    }

    private void arrives(long term, long prevLogIndex, int partOffset) {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME]);
        frame.putStringAscii(0, prevLogIndex + "+" + partOffset);
        assertTrue(deferred.onArrival(term, 0) && deferred.defer(frame, 0, FRAME, prevLogIndex, partOffset, 1));
    }

    private List<String> replayed(long nowNs) {
        busy = false;
        final List<String> frames = new ArrayList<>();
        deferred.replay((buffer, offset, length) -> frames.add(buffer.getStringAscii(offset)), 100, nowNs);
        return frames;
    }
}
