package io.balsa.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.harness.OwnThread;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs the benchmarks in this JVM, each for one short iteration. */
@OwnThread
final class MainTest {
    private static final String ONCE = "-f 0 -wi 0 -i 1 -r 20ms ";
    /** Lets the test run while another JMH does. */
    private static final String IGNORE_LOCK = "jmh.ignoreLock";

    @TempDir
    private static Path scratch;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeAll
    static void prepare() {
        System.setProperty(Scratch.BASE, scratch.toString());
        System.setProperty(IGNORE_LOCK, "true");
    }

    @AfterAll
    static void restore() {
        System.clearProperty(Scratch.BASE);
        System.clearProperty(IGNORE_LOCK);
    }

    @Test
    @Tag("system")
    void everyBenchmarkRunsAndHasItsRow(@TempDir Path dir) throws IOException {
        final Path json = dir.resolve("results.json");
        assertEquals(0,
            run(ONCE + "-p bytes=64 -p outstanding=16 -p members=ONE_IN_MEMORY -p entries=1000 -p keys=1000"
                + " --json " + json),
            () -> err.toString(UTF_8));

        final Set<String> all = BenchmarkList.defaultList()
            .getAll(OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT), List.of()).stream()
            .map(BenchmarkListEntry::getUsername).collect(Collectors.toSet());
        final List<String> rows = out.toString(UTF_8).lines().filter(line -> line.matches("\\| \\w+\\.\\w+ .*"))
            .toList();
        assertEquals(all,
            rows.stream().map(row -> "io.balsa.benchmarks." + row.split(" ", -1)[1]).collect(Collectors.toSet()));
        assertRow(rows, "CommitLatency.offer \\| RaftNode.offer \\| bytes 64 \\| \\*\\*.* x its time \\| [\\d,]+");
        assertRow(rows, "CommitThroughput.submit \\| TypedNode.submit.* outstanding 16 .* x its rate \\| [1-9][\\d,]+");
        assertTrue(out.toString(UTF_8).contains("warmed up for 0 x 2 s, and was measured for 1 x 20 ms."));
        assertTrue(Files.readString(json).contains("gc.alloc.rate.norm"));
        try (Stream<Path> left = Files.list(scratch)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--json|2|jmh: --json needs a file name", "--slow|2|usage: jmh [--quick]",
        "--quick Nothing|2|jmh: no benchmark matches", ONCE + "-p bytes=-1 UdpFloor|1|jmh: a benchmark failed: java."})
    void aMistakeIsNamedAndGivesNoTable(String line, int status, String message) throws IOException {
        assertEquals(status, run(line));
        assertTrue(err.toString(UTF_8).contains(message), err.toString(UTF_8));
        assertFalse(out.toString(UTF_8).contains("|"));
    }

    private static void assertRow(List<String> rows, String pattern) {
        assertTrue(rows.stream().anyMatch(row -> row.matches("\\| " + pattern + " \\|")), String.join("\n", rows));
    }

    private int run(String line) throws IOException {
        return Main.run(List.of(line.split(" ")), new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    }
}
