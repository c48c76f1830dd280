package io.balsa.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.OwnThread;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the benchmark in this JVM with a small state. */
@OwnThread
@Tag("system")
final class SnapshotTailTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @BeforeEach
    void placeScratch(@TempDir Path scratch) {
        System.setProperty(Scratch.BASE, scratch.toString());
    }

    @AfterEach
    void forgetScratch() {
        System.clearProperty(Scratch.BASE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10001 1 1 20", "10001 0 1 20"})
    void aPacedAndAFullLoadReportBothPeriods(String arguments) {
        assertEquals(0, run(arguments));
        assertLinesMatch(List.of("JDK .*; 10,001 records take .*", " +seconds .*", "during( +[0-9.]+){6}",
            "between( +[0-9.]+){6}", "p99.9 during : between = [0-9.]+"), printed.toString(UTF_8).lines().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1000 1 1", "0 1 1 20", "1000 -1 1 20", "1000 1 0 20", "9999999999 1 1 20"})
    void wrongArgumentsGetTheUsage(String arguments) {
        assertEquals(2, run(arguments));
        assertLinesMatch(List.of("usage: .*"), printed.toString(UTF_8).lines().toList());
    }

    private int run(String arguments) {
        final PrintStream out = new PrintStream(printed, true, UTF_8);
        return SnapshotTail.run(List.of(arguments.split(" ")), out, out);
    }
}
