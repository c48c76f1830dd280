package io.balsa.benchmarks.rig.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.plan.Build;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives turns to processes that only read the clock. */
@Tag("system")
final class JobRunnerTest {
    /** Takes as many turns as its last argument says, and then fails if that number is even. */
    static final class Clocked {
        private Clocked() {
        }

        public static void main(String[] args) throws Exception {
            for (int turn = 0; turn < Integer.parseInt(args[2]); turn++) {
                Turn.awaitNext(() -> {});
                System.out.println(new Cell(Map.of("ns", String.valueOf(System.nanoTime()))).line());
            }
            System.exit(1 - Integer.parseInt(args[2]) % 2);
        }
    }

    @Test
    void roundsAreShuffledAndGoOnAfterAFailure(@TempDir Path dir) throws Exception {
        System.setProperty("rig.own", Jvm.CLASS_PATH);
        final List<Cell> cells = new JobRunner(dir, new Random(1))
            .run(List.of(job(Contender.BALSA, 10), job(Contender.SEALED, 12)), Poll.NEVER.toNanos()).stream()
            .sorted(Comparator.comparingDouble(cell -> cell.number("ns"))).toList();

        assertEquals(22, cells.size());
        assertEquals(12, cells.stream().map(cell -> cell.values().get(Cell.ROUND)).distinct().count());
        final Set<String> orders = new HashSet<>();
        for (int i = 0; i < 20; i += 2) {
            assertEquals(cells.get(i).values().get(Cell.ROUND), cells.get(i + 1).values().get(Cell.ROUND));
            orders.add(cells.get(i).values().get("system") + ' ' + cells.get(i + 1).values().get("system"));
        }
        assertEquals(Set.of("balsa sealed", "sealed balsa"), orders);
        assertEquals(0, dir.toFile().list().length);
    }

    @Test
    void onlyASystemThatFailsInEveryStartFailsTheRig(@TempDir Path dir) throws Exception {
        System.setProperty("rig.own", Jvm.CLASS_PATH);
        final JobRunner runner = new JobRunner(dir, new Random(1));
        runner.run(List.of(job(Contender.BALSA, 1), job(Contender.SEALED, 0)), Poll.NEVER.toNanos());
        runner.run(List.of(job(Contender.BALSA, 0), job(Contender.SEALED, 2)), Poll.NEVER.toNanos());
        assertEquals(List.of("sealed"), runner.alwaysFailed());
    }

    @Test
    void aFolderBelowAFileIsRefused(@TempDir Path dir) throws IOException {
        final Path below = Files.createFile(dir.resolve("file")).resolve("data");
        assertTrue(JobRunner.prepareFolder(below).orElseThrow().startsWith("--dir " + below + " cannot be used"));
        assertTrue(JobRunner.prepareFolder(dir.resolve("new/data")).isEmpty());
    }

    @Test
    void aBaselineRunsThisRigOnItsOwnEngine(@TempDir Path old) throws IOException {
        final String libraries = "benchmarks/rig/target/own";
        System.setProperty("rig.root", "/new");
        System.setProperty("rig.own", "/new/engine/target/classes:/new/benchmarks/rig/target/own/*");
        final List<Path> baselines = List.of(old);
        assertTrue(Build.obstacle(baselines).orElseThrow().contains(old + " has no built rig"));

        Files.createDirectories(old.resolve(libraries));
        assertTrue(Build.obstacle(baselines).isEmpty());
        assertEquals(
            "/new/benchmarks/rig/target/classes:/new/benchmarks/target/classes:/new/engine/harness/target/classes:"
                + old + "/engine/target/classes:" + old.resolve(libraries) + "/*",
            Build.of(Contender.STREAM, baselines).getLast().classPath(Contender.STREAM));
        assertEquals(List.of(Build.OWN), Build.of(Contender.JGROUPS, baselines));
    }

    /** ExitStatus is compiled in, JobProcess measures nothing, and Sampler guards the call of BalsaMember. */
    @Test
    void theClassesThatRunOnABaselineKeepToTheApi() throws IOException {
        final Pattern internal = Pattern.compile("io\\.balsa\\.[a-z.]*(shared|internal)\\.(?!ExitStatus)");
        final Set<String> users = new HashSet<>();
        for (final String folder : List.of("src/main/java", "../src/main/java")) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                for (final Path file : files.filter(Files::isRegularFile).toList()) {
                    if (internal.matcher(Files.readString(file)).find()) {
                        users.add(file.getFileName().toString());
                    }
                }
            }
        }
        assertEquals(Set.of("BalsaMember.java", "JobProcess.java"), users);
    }

    private static Job job(Contender system, int turns) {
        return new Job(system.toString(), Clocked.class, system, "", Build.OWN, memory -> List.of("-Xms16m"),
            List.of(String.valueOf(turns)), command -> command, false);
    }
}
