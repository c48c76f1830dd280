package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Checks what the fault {@code overload} asks of the service, and how it judges the recovery. */
final class OverloadFaultTest {
    private static final long SECOND = 1_000_000_000;

    private long nowNs;
    private final Journal journal = new Journal(() -> nowNs, line -> {});

    @Test
    void aSlowRecoveryIsAFinding() {
        nowNs = 30 * SECOND;
        Faults.judgeRecovery(journal, "service", 5 * SECOND, 10 * SECOND);
        assertEquals(List.of(), journal.findings());
        nowNs = 31 * SECOND;
        Faults.judgeRecovery(journal, "service", 5 * SECOND, 10 * SECOND);
        assertEquals(List.of("0:31.0 service: answers were slow for 21.0 s after an overload; 20 s are allowed"),
            journal.findings());
    }

    @Test
    void onlyAPoorLinkSinceTheFloodBeganExcusesIt() {
        final Journal.Incident narrow = journal.begin(Journal.LINK, Fault.NARROW, "link");
        nowNs = 6 * SECOND;
        journal.end(narrow);
        journal.begin("service", Fault.KILL_ALL, "of the service");
        nowNs = 60 * SECOND;
        Faults.judgeRecovery(journal, "store", 5 * SECOND, 10 * SECOND);
        assertEquals(0, journal.findings().size());
        Faults.judgeRecovery(journal, "store", 7 * SECOND, 10 * SECOND);
        assertEquals(1, journal.findings().size());
    }

    @Test
    void workTakesItsTimeAndAGapInItsStreamIsNoted() {
        final List<Long> slept = new ArrayList<>();
        final Ledger ledger = new Ledger(Bug.NONE, slept::add, () -> {});
        assertEquals("xxx", ledger.apply(Ledger.ORDERS.decode(Ledger.ORDERS.encode(new Ledger.Work(5, 3, -1, 1)))));
        assertEquals(1, ledger.slowly(50));
        assertEquals(List.of(5L, 50L), slept);
        assertEquals("", ledger.snapshot().disorder());
        ledger.apply(new Ledger.Work(0, 0, -1, 3));
        assertEquals("command 3 of stream -1 was applied after its 1", ledger.snapshot().disorder());
    }
}
