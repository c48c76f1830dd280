package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.shared.GuardedLogger;
import org.junit.jupiter.api.Test;

/** Gives the preparation of a stop its times. No loop runs, so each write hangs. */
class StopDeadlineTest {
    private static final long MS = 1_000_000;

    private final NodeLog log = new NodeLog(GuardedLogger.of(StopDeadlineTest.class), "member");

    private static Wiring<Long> memberWithLog(int mebibytes) {
        final Wiring<Long> parts = WarningsTest.wireAlone();
        parts.snapshots.applied(mebibytes << 20);
        parts.stopSnapshot.review(0);
        return parts;
    }

    private static List<Boolean> freezes(List<Wiring<Long>> members) {
        members.forEach(member -> member.stopSnapshot.poll(0));
        return members.stream().map(member -> member.snapshots.pollDue()).toList();
    }

    @Test
    void theLongestLogsComeFirstAndAllLeaveTimeForTheDrain() {
        final List<Wiring<Long>> members = Stream.of(20, 30, 40, 50).map(StopDeadlineTest::memberWithLog).toList();
        final StopPreparation preparation = new StopPreparation(5000 * MS, members.size());
        members.forEach(member -> assertTrue(preparation.add(member, () -> {}, log)));
        assertTrue(preparation.poll(0));
        assertEquals(List.of(false, true, true, true), freezes(members));
        assertTrue(preparation.poll(3799 * MS));
        assertEquals(List.of(true, true, true, true), freezes(members));
        assertFalse(preparation.poll(3800 * MS));
    }

    @Test
    void aTimeoutUnderASecondIsLeftToTheDrain() {
        assertFalse(new StopPreparation(999 * MS, 1).add(memberWithLog(64), () -> {}, log));
    }
}
