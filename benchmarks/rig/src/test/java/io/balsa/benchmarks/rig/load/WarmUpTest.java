package io.balsa.benchmarks.rig.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToDoubleFunction;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds rounds of one second with known figures to a warm-up whose cap is 20 seconds. */
final class WarmUpTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @Test
    void itEndsWhenTheRateHasStoppedRising() {
        assertEquals(ended(12, true), warm(0, round -> 1_000 * Math.min(round, 8), round -> 0));
    }

    @Test
    void aLevelRateIsNotSteadyWhileTheCompilerWorks() {
        assertEquals(ended(12, true), warm(0, round -> 1_000, round -> round <= 10 ? 0.9 : 0.01));
    }

    @Test
    void oneSlowRoundDoesNotEndIt() {
        assertEquals(ended(20, false), warm(0, round -> round == 7 ? 10 : 1_000 * Math.pow(1.1, round), round -> 0));
    }

    @Test
    void theShortestLengthHoldsEvenBeyondTheCap() {
        assertEquals(ended(9, true), warm(9, round -> 1_000, round -> 0));
        assertEquals(ended(30, true), warm(30, round -> 1_000, round -> 0));
    }

    @Test
    void aServersCompilersCountWhileTheyRunOrWaitAndAfterTheyEnd(@TempDir Path process) throws IOException {
        final ServerCompilers compilers = new ServerCompilers();
        thread(process.resolve("task/1"), "java", "5000 5000 1");
        thread(process.resolve("task/2"), "C1 CompilerThre", "1 2 9");
        thread(process.resolve("task/3"), "C2 CompilerThre", "10 20 9");
        assertEquals(33, compilers.busyNs(List.of(process, process.resolve("ended"))));
        Files.delete(process.resolve("task/2/comm"));
        thread(process.resolve("task/3"), "C2 CompilerThre", "100 200 9");
        assertEquals(303, compilers.busyNs(List.of(process)));
    }

    private static void thread(Path directory, String name, String statistics) throws IOException {
        Files.writeString(Files.createDirectories(directory).resolve("comm"), name + '\n');
        Files.writeString(directory.resolve("schedstat"), statistics + '\n');
    }

    private static Map<String, Double> warm(int leastSeconds, IntToDoubleFunction rate, IntToDoubleFunction compiling) {
        final WarmUp warmUp = new WarmUp(leastSeconds * SECOND, 20 * SECOND);
        for (int round = 1; !warmUp.isOver(); round++) {
            warmUp.add(new WarmUp.Round(SECOND, rate.applyAsDouble(round), compiling.applyAsDouble(round)));
        }
        return warmUp.figures();
    }

    private static Map<String, Double> ended(double seconds, boolean steady) {
        return Map.of("warmSeconds", seconds, "steady", steady ? 1.0 : 0.0);
    }
}
