package io.balsa.benchmarks.rig.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.Trimming;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Results.Topic;
import io.balsa.benchmarks.rig.watch.Device;
import io.balsa.harness.report.SystemColour;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is said of figures that are known. */
final class ReportTest {
    private static final Topic DURABLE = new Topic(Layout.JVM, true, Cell.Kind.WRITE, 64);

    private static Cell cell(Plan plan, Contender system, int load, double ops, double p50) {
        final Map<String, String> values = Cell.circumstances(system, plan, Cell.Kind.WRITE, 64, load);
        for (String name : List.of("p90us", "p99us", "p999us", "maxus", "cpuUsPerOp", "othersCpu", "steal",
            "flushesPerSecond", "loadAverage")) {
            values.put(name, "1.000");
        }
        values.put("opsPerSecond", String.valueOf(ops));
        values.put("p50us", String.valueOf(p50));
        return Cell.parse(new Cell(values).line());
    }

    private static Results measured(Plan plan) {
        final List<Cell> cells = new ArrayList<>(List.of(cell(plan, Contender.FILES, 1, 0, 150),
            cell(plan, Contender.UDP, 1, 0, 10)));
        for (int repeat = -1; repeat <= 1; repeat++) {
            cells.add(cell(plan, Contender.BALSA, 1, 4_000 + repeat, 240 + repeat));
            cells.add(cell(plan, Contender.JGROUPS, 1, 2_000 + repeat, 480 + repeat));
            cells.add(cell(plan, Contender.AERON, 1, 1_000 + repeat, 960 + repeat));
            cells.add(cell(plan, Contender.BALSA, 64, 100_000 + repeat, 300 + repeat));
        }
        return new Results(cells);
    }

    @Test
    void ratiosAreOfMediansToTheFloorAndToTheBestPeer() {
        final Plan plan = Plan.parse(List.of("--size", "64", "--outstanding", "1,64"));
        final Results results = measured(plan);
        assertEquals(160, results.floor(DURABLE).orElseThrow());
        assertEquals(List.of(Contender.JGROUPS, Contender.AERON), results.peersBy(DURABLE, "", 1, "p50us"));
        assertEquals(List.of(Contender.AERON, Contender.JGROUPS), results.peersBy(DURABLE, "", 1, "opsPerSecond"));
        assertTrue(results.peersBy(DURABLE, "", 64, "p50us").isEmpty(), "no peer was measured there");

        final String text = printed(plan, results);
        assertTrue(text.contains(
            "| Balsa | 1 | **4,000** (3,999-4,001) | **240** (239-241) | **1** (1-1) | 1.50 | 0.50 | 1.00 | 2.00 |"),
            text);
    }

    @Test
    void aTypedRowIsComparedWithThePeerThatDoesTheSameWork() {
        final Plan plan = Plan.parse(List.of("--size", "64"));
        final String text = printed(plan, new Results(List.of(cell(plan, Contender.JGROUPS, 1, 1_000, 1),
            cell(plan, Contender.STREAM, 1, 600, 1), cell(plan, Contender.JGROUPSSTREAM, 1, 400, 1),
            cell(plan, Contender.TYPED, 1, 250, 1), cell(plan, Contender.JGROUPSTYPED, 1, 200, 1))));
        assertTrue(text.contains("| 0.60 | 1.50 |") && text.contains("| 0.25 | 1.25 |"), text);
    }

    @Test
    void aRatioIsTheMedianOfNeighbouringTurnsHoweverTheComputerDrifts() {
        final Plan plan = Plan.parse(List.of("--size", "64"));
        final double[] peer = {100, 200, 300, 400, 500};
        final double[] ours = {150, 320, 90, 560, 1_000, 7, 7};
        final List<Cell> cells = new ArrayList<>();
        for (int round = 0; round < ours.length; round++) {
            final Cell sample = cell(plan, Contender.STREAM, 1, ours[round], 1).with(Cell.ROUND, "a/" + round);
            cells.add(sample);
            cells.add(sample.with("system", "stream@former").with(Map.of(Report.RATE, ours[round] / 2)));
            if (round < peer.length) {
                cells.add(sample.with("system", "jgroupsstream").with(Map.of(Report.RATE, peer[round])));
            }
        }
        final String text = printed(plan, new Results(cells));
        for (String expected : List.of("| stream : jgroupsstream | **1.50** (1.40-1.60) |",
            "| stream@former : jgroupsstream | **0.75** (0.70-0.80) |", "| stream : stream@former | **2.00** ",
            "| Balsa, typed stream | 1 | **150** ", "| Balsa, typed stream@former | 1 | **75** ",
            "| **1.50** (1.40-1.60) | **1.50** (1.40-1.60) |")) {
            assertTrue(text.contains(expected), expected + text);
        }
    }

    @Test
    void aRowCountsTheFiguresThatStayedDistrusted() {
        final Plan plan = Plan.parse(List.of("--size", "64"));
        final String text = printed(plan,
            new Results(Stream.of(0.0, 1.0)
                .map(mark -> cell(plan, Contender.RATIS, 1, 1, 1)
                    .with(Map.of(Attempts.RETRIES, 2 * mark, Attempts.DISTRUSTED, mark)))
                .toList()));
        assertTrue(text.contains("| 2, 1 of 2 distrusted |"), text);
    }

    @Test
    void theMtuTheRetriesAndTheBatchIntervalHaveBounds() {
        assertEquals(500_000, Plan.parse(List.of("--batch-ms", "0.5")).batchNs());
        for (String options : List.of("--mtu 0", "--mtu 1500 --layout hosts", "--retries 11", "--batch-ms 0")) {
            assertThrows(IllegalArgumentException.class, () -> Plan.parse(List.of(options.split(" ", -1))), options);
        }
    }

    @Test
    void aRemoteClientStandsBesideTheLeadersOwnCaller() {
        final Plan plan = Plan.parse(List.of("--clients"));
        final List<Cell> cells = new ArrayList<>();
        for (double over : List.of(90.0, 140.0, 100.0)) {
            cells.add(cell(plan, Contender.CLIENT, 1, 2_000, 400 + over)
                .with(Map.of("atLeader.p50us", 400.0, "overLeader.p50us", over)));
        }
        final String text = printed(plan, new Results(cells));
        assertTrue(text.contains("| **500** (490-540) | **400** (400-400) | **100** (90-140) |"), text);
        assertEquals(List.of(Contender.CLIENT), plan.killed());
        assertFalse(Contender.CLIENT.isPeer());
    }

    @Test
    void aTableNamesTheCallsOfTheSystemsThatItHolds() {
        final Plan plan = Plan.parse(List.of("--size", "64"));
        final String text = printed(plan, measured(plan));
        assertTrue(text.contains("calls measured: Balsa: RaftNode.offer; jgroups-raft 1.1.6: RaftHandle.setAsync; "
            + "Aeron Cluster 1.51.0: AeronCluster.offer and pollEgress\n"), text);
        assertEquals("calls measured: Balsa: GET; etcd: Range over gRPC",
            Calls.line(List.of(Contender.BALSA, Contender.ETCD), Layout.SOCKETS, Cell.Kind.READ));
    }

    @Test
    void aRowCountsTheStartsThatWereNotSteady() {
        final Plan plan = Plan.parse(List.of("--size", "64"));
        final Cell cell = cell(plan, Contender.RATIS, 1, 1_000, 900);
        final Cell steady = cell.with(Map.of("warmSeconds", 12.0, "steady", 1.0));
        final Cell capped = cell.with(Map.of("warmSeconds", 20.0, "steady", 0.0));
        assertTrue(printed(plan, new Results(List.of(steady, capped, steady))).contains("| 12, 1 of 3 not steady |"));
        assertTrue(printed(plan, new Results(List.of(steady))).contains("| 12 |\n"));
    }

    @Test
    void aRowGivesTheBytesWrittenOrSaysThatTheyAreNotAvailable() {
        final Plan plan = Plan.parse(List.of("--size", "64"));
        final Cell cell = cell(plan, Contender.STREAM, 1024, 1_000, 900);
        assertTrue(printed(plan, new Results(List.of(cell))).contains("| 1 | not available | 1.00, 1.00 |"));
        assertTrue(printed(plan, new Results(List.of(cell.with(Map.of(Device.FIGURE, 84.0)))))
            .contains("| 1 | **84** (84-84) | 1.00, 1.00 |"));
    }

    @Test
    void aTableOfTrimmedLogsMarksTheSystemThatCannotKeepThePace() {
        final Plan plan = Plan.parse(List.of("--size", "64"));
        final String text = printed(plan, new Results(Stream.of(Contender.BALSA, Contender.ETCD)
            .map(system -> cell(plan, system, 1, 1_000, 900).with(Map.of(Trimming.FIGURE, 1.0))).toList()));
        assertTrue(text.contains("logs trimmed every 1.0 s: Balsa: keeps 16 MiB; etcd: cannot keep that pace"), text);
        assertFalse(printed(plan, measured(plan)).contains("logs trimmed"));
    }

    @Test
    void trimmingNeedsATimeAndNodesThatTheRigSetsUp() {
        assertEquals(500_000_000, Plan.parse(List.of("--trim", "0.5", "--layout", "jvm,processes")).trimNs());
        for (String options : List.of("0", "1 --snapshots 1", "1 --layout sockets", "1 --layout hosts")) {
            assertThrows(IllegalArgumentException.class,
                () -> Plan.parse(List.of(("--trim " + options).split(" ", -1))), options);
        }
    }

    @Test
    void onlyWritesAreMeasuredOnRequest() {
        assertFalse(Plan.parse(List.of("--layout", "sockets")).writesOnly());
        assertTrue(Plan.parse(List.of("--writes-only", "--layout", "sockets")).writesOnly());
    }

    @Test
    void readsThatAskNoFollowerAreNotTheBestPeer() {
        final Plan plan = Plan.parse(List.of());
        final Results reads = new Results(List.of(
            Cell.of(Cell.circumstances(Contender.RATIS, plan, Cell.Kind.READ, 64, 1), Map.of("p50us", 10.0)),
            Cell.of(Cell.circumstances(Contender.JGROUPS, plan, Cell.Kind.READ, 64, 1), Map.of("p50us", 20.0)),
            Cell.of(Cell.circumstances(Contender.SOFAJRAFT, plan, Cell.Kind.READ, 64, 1), Map.of("p50us", 200.0))));
        assertEquals(List.of(Contender.SOFAJRAFT),
            reads.peersBy(new Topic(Layout.JVM, true, Cell.Kind.READ, 64), "", 1, "p50us"));
    }

    private static String printed(Plan plan, Results results) {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Report(plan, results).print(new PrintStream(text, true, StandardCharsets.UTF_8), "here");
        return text.toString(StandardCharsets.UTF_8);
    }

    @Test
    void theDiskIsNoPartOfTheFloorWhereNothingIsForced() {
        final Plan plan = Plan.parse(List.of());
        assertEquals(10, measured(plan).floor(new Topic(Layout.JVM, false, Cell.Kind.WRITE, 64)).orElseThrow());
    }

    @Test
    void filesAreWellFormed(@TempDir Path dir) throws Exception {
        final Plan plan = Plan.parse(List.of("--size", "64", "--out", dir.resolve("r").toString()));
        final List<Path> files = new Written(plan, measured(plan), "a \"machine\"").toFiles();
        assertEquals(List.of(dir.resolve("r.json"), dir.resolve("r-jvm-forced-64.svg")), files);
        DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(files.getLast().toFile());
        final String json = Files.readString(files.getFirst());
        assertTrue(json.contains("\"surroundings\": \"a \\\"machine\\\"\"") && json.contains("\"p50us\": 240.0"), json);
    }

    @Test
    void bothDurabilitiesShareAPictureOfTheWidestLoad(@TempDir Path dir) throws Exception {
        final Plan plan = Plan.parse(List.of("--size", "64", "--outstanding", "64,1", "--out", dir + "/r"));
        final List<Cell> cells = new ArrayList<>(measured(plan).cells());
        cells.add(cell(Plan.parse(List.of("--durability", "memory")), Contender.BALSA, 64, 250_000, 90));
        final Path picture = new Written(plan, new Results(cells), "").toFiles().getLast();
        assertEquals(dir.resolve("r-jvm-64.svg"), picture);
        assertEquals(List.of("Raw bytes, forced to disk on a majority", "Balsa", "100,000",
            "Raw bytes, in the memory of a majority", "Balsa", "250,000",
            "0", "50,000", "100,000", "150,000", "200,000", "250,000", "writes a second, 64 B each, 64 outstanding"),
            matches(picture, ">(.*)</text>"));
    }

    @Test
    void barsAreGroupedByWorkWithOneColourForBalsaAndOneForPeers(@TempDir Path dir) throws Exception {
        final Plan plan = Plan.parse(List.of("--size", "64", "--outstanding", "64", "--out", dir + "/r", "--systems",
            "typed,balsa,aeron,ratis,jgroupstyped"));
        final List<Cell> cells = plan.systems().stream().map(system -> cell(plan, system, 64, 1_000, 90)).toList();
        final Path picture = new Written(plan, new Results(cells), "").toFiles().getLast();
        assertEquals(List.of("Typed commands of blocking callers", "Raw bytes"), matches(picture, "bold\">(.*?),"));
        final String own = SystemColour.BALSA.rgb();
        final String peer = SystemColour.PEER.rgb();
        assertEquals(List.of(own, peer, own, peer, peer), matches(picture, "fill=\"(#.*?)\""));
    }

    private static List<String> matches(Path picture, String pattern) throws Exception {
        return Pattern.compile(pattern).matcher(Files.readString(picture)).results().map(match -> match.group(1))
            .toList();
    }

    @Test
    void aSystemKeepsItsColourWhateverElseIsDrawn(@TempDir Path dir) throws Exception {
        for (String systems : List.of("balsa,jgroups,aeron", "aeron,balsa")) {
            final Plan plan = Plan.parse(List.of("--size", "64", "--systems", systems, "--out", dir + "/r"));
            final String svg = Files.readString(new Written(plan, measured(plan), "").toFiles().getLast());
            assertEquals(plan.systems().stream().map(system -> system.colour().rgb()).collect(Collectors.toSet()),
                Pattern.compile("<polyline.* stroke=\"(.*?)\"").matcher(svg).results().map(line -> line.group(1))
                    .collect(Collectors.toSet()));
        }
        assertEquals(Contender.values().length,
            Stream.of(Contender.values()).map(Contender::colour).distinct().count());
    }

    @Test
    void anUnknownOptionOrValueIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> Plan.parse(List.of("--system", "balsa")));
        assertThrows(IllegalArgumentException.class, () -> Plan.parse(List.of("--systems", "balsa,raft")));
        assertThrows(IllegalArgumentException.class, () -> Plan.parse(List.of("--layout", "threads")));
        assertThrows(IllegalArgumentException.class, () -> Plan.parse(List.of("--repeats")));
    }

    @Test
    void aQuickRunHasTheSealedGroupOnlyWhenItIsNamed() {
        assertFalse(Plan.parse(List.of("--quick")).systems().contains(Contender.SEALED));
        assertEquals(List.of(Contender.SEALED), Plan.parse(List.of("--systems", "sealed", "--quick")).systems());
        assertEquals(List.of(Contender.SEALED), Plan.parse(List.of("--quick", "--systems", "sealed")).systems());
    }

    @Test
    void aProcessMeasuresOneSystemInOneLayoutAndDurability() {
        final Plan plan = Plan.parse(Plan.narrowed(List.of("--full", "--repeats", "2"), Contender.AERON,
            Layout.PROCESSES, false));
        assertEquals(List.of(Contender.AERON), plan.systems());
        assertEquals(Layout.PROCESSES, plan.layout());
        assertEquals(List.of(false), plan.durable());
        assertEquals(2, plan.repeats());
        assertEquals(3 * plan.warmNs(), plan.warmNs(Layout.PROCESSES));
    }
}
