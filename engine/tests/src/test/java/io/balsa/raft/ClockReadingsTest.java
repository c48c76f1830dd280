package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks in which cycles an idle follower sends the reading of its clock. */
class ClockReadingsTest {
    private final AgentGroup group = new AgentGroup(3, 1024, 256, 64 << 10, id -> new Alarms());

    @ParameterizedTest
    @ValueSource(ints = {5, 15, 25, 35, 45})
    void readingsJoinTheAnswersToHeartbeatsThatHaveShifted(int shiftMs) {
        group.elect(1);
        group.runsFor(500);
        final long endMs = group.elapsedMs() + shiftMs;
        group.suspends(1, true, () -> group.elapsedMs() >= endMs);
        group.runsFor(300);

        assertEquals(Collections.nCopies(5, 2L), framesOfSendingCycles(250));
    }

    @Test
    void readingsGoOnWhileHeartbeatsAreLost() {
        group.elect(1);
        group.runsFor(520);
        group.network.cut(1, 2);

        assertEquals(List.of(1L, 1L), framesOfSendingCycles(125));
    }

    private List<Long> framesOfSendingCycles(long millis) {
        final List<Long> counts = new ArrayList<>();
        final long endMs = group.elapsedMs() + millis;
        while (group.elapsedMs() < endMs) {
            group.network.port(2).controlFrames.set(0, 0);
            group.cycle();
            counts.add(group.network.port(2).controlFrames.get(0));
        }
        return counts.stream().filter(count -> count > 0).toList();
    }
}
