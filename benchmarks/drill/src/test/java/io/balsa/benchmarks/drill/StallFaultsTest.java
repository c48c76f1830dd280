package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

/** Checks what excuses a group that stays with its sick member. */
final class StallFaultsTest {
    private static final long SECOND = 1_000_000_000;

    private long nowNs;
    private final Journal journal = new Journal(() -> nowNs, line -> {});

    @Test
    void aWaitInVainIsAFindingUnlessTheLinkWasPoor() {
        final Journal.Incident narrow = journal.begin(Journal.LINK, Fault.NARROW, "link");
        nowNs = 6 * SECOND;
        journal.end(narrow);
        nowNs = 37 * SECOND;
        StallFaults.judge(journal, "a write", 5 * SECOND, Optional.empty());
        StallFaults.judge(journal, "a warning", 7 * SECOND, Optional.of(Duration.ofSeconds(6)));
        StallFaults.judge(journal, "a leader", 7 * SECOND, Optional.empty());
        assertEquals(List.of("0:37.0 waited 30 s in vain for a leader"), journal.findings());
    }

    @Test
    void aHoldUpOverTenSecondsIsAFindingUnlessTheLinkWasPoor() {
        final Journal.Incident narrow = journal.begin(Journal.LINK, Fault.NARROW, "link");
        nowNs = 6 * SECOND;
        journal.end(narrow);
        nowNs = 27 * SECOND;
        StallFaults.judgeHoldUp(journal, "store-0", 5 * SECOND, Duration.ofSeconds(14));
        StallFaults.judgeHoldUp(journal, "store-1", 7 * SECOND, Duration.ofSeconds(10));
        StallFaults.judgeHoldUp(journal, "store-2", 7 * SECOND, Duration.ofSeconds(14));
        assertEquals(List.of("0:27.0 the slow disk of store-2 held writes up for 14.0 s, where 10 s are allowed"),
            journal.findings());
    }

    @Test
    void eachFaultDoublesTheExcusedWaitUpToFiveMinutes() {
        final HandOverWait wait = new HandOverWait();
        for (int seconds : List.of(10, 20, 40, 80, 160, 300, 300)) {
            assertFalse(wait.mayLastAt(nowNs));
            wait.onFaultEnded(nowNs);
            nowNs += seconds * SECOND;
            assertTrue(wait.mayLastAt(nowNs - 1));
        }
        assertFalse(wait.mayLastAt(nowNs));
    }
}
