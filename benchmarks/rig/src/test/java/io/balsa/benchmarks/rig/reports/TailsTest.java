package io.balsa.benchmarks.rig.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.parsers.DocumentBuilderFactory;

import io.balsa.benchmarks.rig.load.Span;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.plan.Emulation;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.watch.FileChanges;
import io.balsa.benchmarks.rig.watch.Incident;
import io.balsa.benchmarks.rig.watch.Incident.Cause;
import io.balsa.benchmarks.rig.watch.Machine;
import io.balsa.benchmarks.rig.watch.Safepoints;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what the rig says of an open loop whose stalls and their causes are known. */
final class TailsTest {
    private static final long MS = 1_000_000;
    private static final long START_NS = 5_000 * MS;
    private static final Span PAUSE = span(2_000, 2_080);
    private static final Span ROLL = span(7_000, 7_030);

    private static Span span(long fromMs, long toMs) {
        return new Span(START_NS + fromMs * MS, START_NS + toMs * MS);
    }

    /** Returns ten seconds at 1,000 a second, in which an operation takes 1 ms once no stall holds it up. */
    private static Timeline stalledBy(Span... stalls) {
        final Timeline timeline = new Timeline(START_NS, 1_000, 10_000 * MS);
        for (int operation = 0; operation < timeline.count(); operation++) {
            long beginNs = timeline.dueNs(operation);
            for (Span stall : stalls) {
                beginNs = beginNs >= stall.fromNs() ? Math.max(beginNs, stall.toNs()) : beginNs;
            }
            timeline.answered(operation, beginNs + MS);
        }
        return timeline;
    }

    private static List<Cell> cells(Plan plan) {
        final Timeline timeline = stalledBy(PAUSE, ROLL);
        final Machine before = new Machine(0, 0, 0, 0, 0, 0);
        final Cell measured = Cell.of(Cell.circumstances(Contender.BALSA, plan, Cell.Kind.RATE, 64, 1_000),
            timeline.histogram(), before, new Machine(10_000 * MS, 0, 0, 0, 0, 0), 0)
            .with(Map.of("unsent", 0.0, "privileged", 1.0));
        return new Tails(List.of(timeline), List.of(new Incident(Cause.MACHINE, PAUSE),
            new Incident(Cause.MACHINE, span(2_010, 2_050)), new Incident(Cause.MACHINE, span(7_010, 7_012)),
            new Incident(Cause.SEGMENT, span(7_005, 7_005)), new Incident(Cause.SEGMENT, span(-100, -100)),
            new Incident(Cause.SNAPSHOT, span(9_000, 9_000))), List.of()).cells(List.of(measured));
    }

    @Test
    void aShortPauseOfTheMachineExcusesOnlyItsOwnLength() {
        final Cell cell = cells(Plan.parse(List.of())).getFirst();
        assertEquals(80_000, cell.number(Tails.name(99.99, false)), 1_100);
        assertEquals(28_000, cell.number(Tails.name(99.99, true)), 1_100);
        assertEquals(82, cell.number("machineMs"), "a pause of both cores counts once");
    }

    @Test
    void theReportListsEachStallOnceWithWhatCoincided() {
        final Plan plan = Plan.parse(List.of("--size", "64", "--rates", "1000"));
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        new Report(plan, new Results(cells(plan))).print(new PrintStream(printed, true, StandardCharsets.UTF_8), "");
        final String text = printed.toString(StandardCharsets.UTF_8);
        assertTrue(text.contains("""
            | Balsa | 81.0 | 2.0 | machine paused 80 ms |
            | Balsa | 31.0 | 7.0 | machine paused 2 ms, new segment |
            | Balsa | 1.0 | 0.0 | nothing |
            """), text);
        assertTrue(text.contains("| Balsa | 82 (80) | 0 | 0 | 0 | 1 (31) | 0 | 1 (1) |"), text);
    }

    @Test
    void aStallIsFeltByTheCallsThatWaitThroughHalfOfIt() {
        final List<Span> stalls = List.of(span(1_000, 1_020), span(2_010, 2_030), span(7_000, 7_020),
            span(7_025, 7_045), span(9_990, 10_010));
        assertEquals(
            Map.of(FeltStalls.STALLS, 4.0, FeltStalls.FELT, 2.0, FeltStalls.FELT_NET, 1.0, FeltStalls.CALLS, 32.0),
            FeltStalls.figures(List.of(stalledBy(PAUSE, ROLL)), stalls, List.of(PAUSE)));
    }

    @Test
    void percentilesAreOfAllTurnsTogether() {
        final Cell pooled = new Tails(List.of(stalledBy(), stalledBy(PAUSE), stalledBy()), List.of(), List.of())
            .cells(cells(Plan.parse(List.of()))).getFirst();
        assertEquals(30, pooled.number("seconds"));
        assertEquals(51_000, pooled.number(Tails.name(99.9, false)), 1_100);
    }

    @Test
    void emulatedFiguresStayApartAndAreLabelledInEachTableAndFile(@TempDir Path dir) throws IOException {
        final Plan plan = Plan.parse(List.of("--systems", "balsa", "--size", "64", "--rates", "1000", "--apply-ms",
            "0,0.5", "--out", dir.resolve("r").toString()));
        final Emulation slow = plan.emulations().getLast();
        final List<Cell> all = new ArrayList<>(cells(plan));
        cells(plan).forEach(cell -> all.add(cell.with(Map.of("p50us", 2_000.0)).under(slow)));
        List.copyOf(all).forEach(cell -> all.add(cell.with("system", "balsa@former")));

        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        new Report(plan, new Results(all)).print(new PrintStream(printed, true, StandardCharsets.UTF_8), "");
        final String text = printed.toString(StandardCharsets.UTF_8);
        final String label = "emulated: apply of 0.5 ms";
        assertEquals(text.substring(text.indexOf(label)).lines().filter(line -> line.startsWith("|-")).count(),
            text.lines().filter(label::equals).count(), text);
        assertTrue(text.contains("| Balsa@former | 81.0 | 2.0 | machine paused 80 ms |"), text);
        assertTrue(text.contains("| Balsa@former | 1,000 | 1,000 | 2,000 | 1,000 | 2.00 |"), text);

        final List<Path> files = new Written(plan, new Results(all), "").toFiles();
        assertTrue(Files.readString(files.get(0)).contains("\"emulated\": \"apply of 0.5 ms\""));
        assertFalse(Files.readString(files.get(1)).contains("emulated"));
        assertTrue(Files.readString(files.get(2)).contains(label));
        assertTrue(Files.readString(files.get(2)).contains("balsa@former"));
    }

    @Test
    void theFloorIsAsFastAsAMajority() {
        final Timeline floor = Timeline.ofMajority(List.of(stalledBy(PAUSE), stalledBy(ROLL), stalledBy(ROLL)));
        assertEquals(List.of(span(7_000, 7_031)), floor.longestStalls(1));
    }

    @Test
    void theFilesOfARunGiveItsCellsAndItsPlot(@TempDir Path dir) throws Exception {
        final Plan plan = Plan.parse(List.of("--size", "64", "--rates", "1000", "--out", dir.resolve("r").toString()));
        final List<Path> files = new Written(plan, new Results(cells(plan)), "here").toFiles();
        assertEquals(List.of(dir.resolve("r.json"), dir.resolve("r-jvm-forced-64-at-1000.svg")), files);
        assertEquals(new Written.Run("here", cells(plan)), Written.read(files.getFirst()));
        DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(files.getLast().toFile());
        assertTrue(Files.readString(files.getLast()).contains(">99.99</text>"));
        assertThrows(IOException.class, () -> Written.read(files.getLast()));
    }

    @Test
    void aTimelinePassesBetweenProcesses(@TempDir Path dir) throws IOException {
        assertEquals(List.of(span(7_000, 7_031)), Timeline.read(stalledBy(ROLL).writeTo(dir)).longestStalls(1));
    }

    @Test
    void theLogOfAJvmGivesItsPauses(@TempDir Path dir) throws IOException {
        Files.writeString(dir.resolve("safepoints-7.log"), """
            [9000000ns] Safepoint "G1CollectForAllocation", Time since last: 5 ns, Reaching safepoint: 7 ns, \
            At safepoint: 1999000 ns, Leaving safepoint: 993 ns, Total: 2000000 ns, Threads: 1 runnable, 30 total
            [9500000ns] Safepoint "Cleanup", Time since la""");
        assertEquals(List.of(new Incident(Cause.SAFEPOINT, new Span(7 * MS, 9 * MS))), Safepoints.read(dir));
    }

    @Test
    void theNamesOfFilesTellSegmentsFromSnapshots() {
        for (String name : List.of("19700101-12LX.cq4", "0-67108864.rec", "000014.log", "log_inprogress_7")) {
            assertEquals(Optional.of(Cause.SEGMENT), FileChanges.meaning(name, true), name);
        }
        for (String name : List.of("12-4-9f3c.snapshot", "3-0.rec", "snapshot_12", "snapshot.1_100000")) {
            assertEquals(Optional.of(Cause.SNAPSHOT), FileChanges.meaning(name, true), name);
        }
        assertEquals(Optional.of(Cause.DELETION), FileChanges.meaning("19700101-12LX.cq4", false));
        assertEquals(Optional.empty(), FileChanges.meaning("19700101-13LX.precreated", false));
        assertEquals(Optional.empty(), FileChanges.meaning("log_inprogress_7", false));
    }

    @Test
    void anOpenLoopThatCannotBeKeptIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> Plan.parse(List.of("--rates", "0")));
        assertThrows(IllegalArgumentException.class,
            () -> Plan.parse(List.of("--rates", "1000000", "--rate-seconds", "60")));
    }
}
