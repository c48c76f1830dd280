package io.balsa.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

final class ArgumentsTest {
    @Test
    void aQuickRunHasOneValueOfEachParameterAndCountsAllocation() throws CommandLineOptionException {
        final Options quick = options("--quick");
        assertEquals(1, quick.getForkCount().get());
        assertEquals(List.of("64"), List.copyOf(quick.getParameter("bytes").get()));
        assertEquals(List.of("1024"), List.copyOf(quick.getParameter("outstanding").get()));
        assertEquals(1, quick.getProfilers().size());
        assertFalse(options().getParameter("bytes").hasValue());
    }

    @Test
    void aQuickRunHasFewerBenchmarksAndTheWholeWarmUp() throws CommandLineOptionException {
        final Options quick = options("--quick");
        final List<String> chosen = BenchmarkList.defaultList()
            .find(OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT), quick.getIncludes(),
                List.of())
            .stream().map(benchmark -> benchmark.getUsername().replace("io.balsa.benchmarks.", "")).sorted().toList();
        assertEquals(List.of("CommitLatency.offer", "CommitLatency.submit", "CommitThroughput.commits",
            "CommitThroughput.submit", JmhReport.FLOOR), chosen);
        assertEquals(options().getWarmupIterations().get(), quick.getWarmupIterations().get());
        assertEquals(options().getWarmupTime().get(), quick.getWarmupTime().get());
    }

    @Test
    void optionsOfJmhReplaceTheDefaults() throws CommandLineOptionException {
        final Options given = options("-f", "2", "--quick", "-w", "7s", "-p", "bytes=8,9", "-prof", "gc", "-t", "4",
            "-jvmArgsAppend", "-Xmx2g", "LogAppend");
        assertEquals(2, given.getForkCount().get());
        assertEquals(TimeValue.seconds(7), given.getWarmupTime().get());
        assertEquals(TimeValue.seconds(1), given.getMeasurementTime().get());
        assertEquals(List.of("8", "9"), List.copyOf(given.getParameter("bytes").get()));
        assertEquals(1, given.getProfilers().size());
        assertEquals(4, given.getThreads().get());
        assertEquals(List.of("LogAppend"), given.getIncludes());
        final List<String> flags = List.copyOf(given.getJvmArgsAppend().get());
        assertEquals("-Xmx2g", flags.getLast());
        assertTrue(flags.contains("--enable-native-access=ALL-UNNAMED"), flags::toString);
    }

    private static Options options(String... words) throws CommandLineOptionException {
        return Arguments.parse(List.of(words)).options();
    }
}
