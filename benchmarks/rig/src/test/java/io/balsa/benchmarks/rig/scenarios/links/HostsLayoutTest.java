package io.balsa.benchmarks.rig.scenarios.links;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.RigCommands;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.plan.HostsPlan;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.plan.Trial;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Report;
import io.balsa.benchmarks.rig.reports.Results;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the layout hosts from its options to its tables. */
final class HostsLayoutTest {
    private static final Link ZONES = Link.parse("zones");

    private static Plan plan(String options) {
        return Plan.parse(List.of(("--layout hosts " + options).split(" ", -1)));
    }

    private static Cell cell(String system, Trial trial, Link link, String name, double figure) {
        return Cell.of(Cell.circumstances(plan("--systems " + system), trial, link), Map.of(name, figure));
    }

    private static String report(Plan plan, List<Cell> cells) {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Report(plan, new Results(cells.stream().map(cell -> Cell.parse(cell.line())).toList()))
            .print(new PrintStream(text, true, StandardCharsets.UTF_8), "");
        return text.toString(StandardCharsets.UTF_8);
    }

    private static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void optionsThatDoNotFitAreRefused() {
        for (String options : List.of("--systems redis", "--kills 3", "--layout hosts,jvm", "--layout jvm --link lan",
            "--measures all", "--rmem-max little", "--large 2000000", "--outstanding 4")) {
            assertThrows(IllegalArgumentException.class, () -> plan(options), options);
        }
    }

    @Test
    void aFurtherBufferLimitRepeatsOnlyTheRatesOfBalsa() {
        final HostsPlan hosts = plan("--rmem-max machine,212992").hosts();
        assertEquals(List.of(List.of("--rmem-max", "machine")), hosts.narrowed(Contender.ETCD));
        assertEquals(List.of(List.of("--rmem-max", "machine"),
            List.of("--rmem-max", "212992", "--measures", "pipelined,snapshot")), hosts.narrowed(Contender.SEALED));
    }

    @Test
    void figuresStandBesideTheirLimits() {
        final String report = report(plan("--link zones --rmem-max machine,212992"), List.of(
            cell("tcp", Trial.SMALL, ZONES, "p50us", 2000),
            cell("sealed", Trial.SMALL, HostsPlan.LOOPBACK, "p50us", 500),
            cell("sealed", Trial.SMALL, ZONES, "p50us", 2750),
            cell("tcp", Trial.PIPELINED, ZONES, "megabytesPerSecond", 100),
            cell("etcd", Trial.PIPELINED, ZONES, "megabytesPerSecond", 40),
            cell("sealed --rmem-max 212992", Trial.PIPELINED, ZONES, "megabytesPerSecond", 80)));
        assertHas(report, "| zones | Balsa, sealed | **2,750** (2,750-2,750) | 1.10 |");
        assertHas(report, "| zones | Balsa, sealed, rmem_max 212992 |  | **80.00** (80.00-80.00) | 0.80 | 2.00 |");
        assertHas(report, "FAILED: its process ended early");
    }

    private static final class FailsOnce implements Trials {
        private final List<String> calls = new ArrayList<>();

        @Override
        public void reset() {
            calls.add("reset");
        }

        @Override
        public void prepare(Trial trial, Link link) {
            calls.add("prepare");
        }

        @Override
        public Map<String, Double> measure(Trial trial, Link link) {
            calls.add("measure");
            if (!calls.contains("reset")) {
                throw new IllegalStateException("no\tleader");
            }
            return Map.of("p50us", 7.0);
        }

        @Override
        public long newTerms() {
            return calls.getLast().equals("reset") ? 2 : 0;
        }

        @Override
        public void close() {
        }
    }

    @Test
    void aFailureIsReportedWithItsElectionsAndTheRunGoesOn() {
        final Plan plan = plan("--link zones --systems balsa --measures large");
        final FailsOnce trials = new FailsOnce();
        final List<Cell> cells = new ArrayList<>();
        new HostsMeasure(plan, trials, cells::add).measure(Trial.LARGE, ZONES);
        assertEquals(List.of("prepare", "measure", "reset", "prepare", "measure", "measure"), trials.calls);
        assertHas(report(plan, cells), "| zones | Balsa |  | **7** (7-7) |  | 2 |  |  | FAILED 1 of 3: no leader |");
    }

    @Test
    void theTimeOfATransferLeavesOutTheSilenceAroundIt() {
        assertEquals(1000, LinkMeter.flowNs(new TreeMap<>(Map.of(0L, 0L, 5000L, 10L, 5980L, 990L, 9000L, 1000L))), 1);
    }

    @Test
    @Tag("slow")
    void theRigMeasuresALinkAndLeavesNothingBehind(@TempDir Path dir) throws Exception {
        final Optional<String> obstacle = Hosts.obstacle();
        assumeTrue(obstacle.isEmpty(), obstacle::get);
        final String report = rig(dir).run().expect(0).output();
        assertHas(report, "| zones | one TCP stream | 1,024,000 | **");
        assertHas(report, "| loopback | one TCP stream | **");
        assertFalse(report.contains("FAILED"), report);
        assertHas(Files.readString(dir.resolve("report.json")).replaceAll("\\s+", " "),
            "\"kind\": \"pipelined\", \"link\": \"zones\"");
        assertArrayEquals(new String[0], dir.resolve("data").toFile().list());
    }

    @Test
    @Tag("system")
    void aMissingProgramIsNamedInOneLine(@TempDir Path dir) throws Exception {
        assertEquals("rig: hosts need the program unshare on the PATH: install util-linux, iproute2 and gcc\n",
            rig(dir).variable("PATH", dir).run().expect(69).output());
    }

    @Test
    @Tag("system")
    void helpListsTheOptionsAndMeasuresNothing(@TempDir Path dir) throws Exception {
        assertHas(rig(dir).with("--help").run().expect(0).output(), "--rmem-max=BYTES");
        assertFalse(Files.exists(dir.resolve("data")));
    }

    private static Launch rig(Path dir) {
        return Jvm.of(RigCommands.class, List.of("-Drig.dir=" + dir.resolve("data"), "-Drig.own=" + Jvm.CLASS_PATH))
            .with("--layout", "hosts", "--link", "zones", "--systems", "tcp", "--repeats", "1", "--seconds", "0.1",
                "--state", "1024000")
            .environment(variables -> variables.keySet().retainAll(Set.of("PATH")));
    }
}
