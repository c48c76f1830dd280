package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how soon service must return after a path works again. */
final class PathFaultsTest {
    private long nowNs;
    private final Journal journal = new Journal(() -> nowNs, line -> {});

    @ParameterizedTest
    @CsvSource({"NO_ROUTE,25", "NEW_ADDRESS,25", "FORWARDER,50"})
    void aLateReturnIsAFinding(Fault fault, long allowedSeconds) {
        nowNs = TimeUnit.SECONDS.toNanos(allowedSeconds + 1);
        PathFaults.judgeReturn(journal, "store", fault, TimeUnit.SECONDS.toNanos(1));
        assertEquals(List.of(), journal.findings());
        PathFaults.judgeReturn(journal, "store", fault, 0);
        assertEquals(1, journal.findings().size());
    }

    @Test
    void onlyAPoorLinkSinceThePathWorksExcusesIt() {
        journal.end(journal.begin(Journal.LINK, Fault.LOSSY, "link"));
        nowNs = TimeUnit.SECONDS.toNanos(40);
        PathFaults.judgeReturn(journal, "store", Fault.NO_ROUTE, 0);
        PathFaults.judgeReturn(journal, "service", Fault.NO_ROUTE, TimeUnit.SECONDS.toNanos(1));
        assertEquals(List.of("0:40.0 the service is whole again 39.0 s after no-route; 25 s are allowed"),
            journal.findings());
    }
}
