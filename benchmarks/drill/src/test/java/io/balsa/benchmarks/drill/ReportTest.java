package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

/** Checks verdict, outages and page of runs in virtual time. */
final class ReportTest {
    private static final long SECOND_NS = 1_000_000_000;

    private final AtomicLong nowNs = new AtomicLong();
    private final Journal journal = new Journal(nowNs::get, line -> {});
    private final Latencies store = new Latencies("store", nowNs::get);
    private final Resources resources = new Resources();

    @Test
    void theTenLongestOutagesNameTheFaultsThatOverlappedThem() {
        store.record(0, true, true);
        for (int seconds = 1; seconds <= 12; seconds++) {
            final List<Journal.Incident> faults = List.of(journal.begin("store", Fault.KILL, "number " + seconds),
                journal.begin("service", Fault.PAUSE, "elsewhere"), journal.begin(Journal.LINK, Fault.LOSSY, "link"));
            nowNs.addAndGet(seconds * SECOND_NS / 2);
            store.record(0, true, false);
            store.record(0, false, true); // a read ends no outage
            faults.forEach(journal::end);
            nowNs.addAndGet(seconds * SECOND_NS / 2);
            store.record(0, true, true);
            nowNs.incrementAndGet();
            store.record(0, true, true);
            nowNs.incrementAndGet();
        }
        nowNs.addAndGet(20 * SECOND_NS);

        final Report report = report(true);
        assertEquals(10, report.longestOutages().size());
        assertEquals(List.of("20.0 s", "store", "1:18.0", "no fault"), report.longestOutages().get(0));
        assertEquals(List.of("12.0 s", "store", "1:06.0", "kill number 12; lossy link"),
            report.longestOutages().get(1));
        assertEquals("PASSED: no anomaly in 36 faults", report.verdict());
        assertTrue(Page.of(report).contains("<title>kill number 12</title>"));
        assertFalse(Page.of(report).contains("NaN"));
    }

    @Test
    void theLongestSilenceNamesItsFaultsAndMayStillLast() {
        final Silences queries = new Silences("queries", "service", journal);
        final Journal.Incident kill = journal.begin("service", Fault.KILL, "service-1");
        nowNs.addAndGet(3 * SECOND_NS);
        journal.end(kill);
        queries.onAnswer();
        nowNs.addAndGet(SECOND_NS);
        queries.onAnswer();
        assertEquals("queries 2 answered, longest silence 3.0 s at 0:00.0 [kill service-1]", queries.describe());
        nowNs.addAndGet(5 * SECOND_NS);
        assertEquals("queries 2 answered, longest silence 5.0 s at 0:04.0 [no fault]", queries.describe());
    }

    @Test
    void aFindingFailsTheDrillAndIsEscaped() {
        journal.finding("a < b\nmore");
        assertEquals("FAILED: 1 finding", report(true).lines().getLast());
        assertTrue(Page.of(report(true)).contains("a &lt; b\nmore"));
    }

    @Test
    void warmingUpASawtoothAndABurstAreFlat() {
        for (int i = 0; i < 240; i++) {
            resources.add(Resources.Kind.NATIVE, "store-0", i, Math.min(i, 60L) << 20);
            resources.add(Resources.Kind.DISK, "store-0", i, (32L + i % 17) << 20);
            resources.add(Resources.Kind.THREADS, "store-0", i, i == 200 ? 50 : 20);
        }
        assertEquals("PASSED: no anomaly in 0 faults; all resources stay flat", report(true).verdict());
    }

    @Test
    void aLeakFailsARunThatIsLongEnough() {
        for (int i = 0; i < 240; i++) {
            resources.add(Resources.Kind.DESCRIPTORS, "store-1", i, 40 + i / 20);
        }
        assertEquals(List.of("store-1 grows: descriptors, by 4.0 in the last third of the run"),
            report(true).findings());
        assertTrue(report(false).verdict().contains("too short to judge growth"));
    }

    private Report report(boolean judgesGrowth) {
        store.finish();
        return new Report("drill", "load", journal, List.of(store), resources, judgesGrowth, nowNs.get());
    }
}
