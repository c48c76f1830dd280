package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import example.Probe;
import io.balsa.harness.Jvm;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.code.ProbeJar;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.worker.Capacity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What {@code mr} does with a user's own job. */
final class OwnJobTest {
    @TempDir
    private Path dir;

    private static JobSpec spec(String... arguments) {
        final JobOptions options = CommandLine.populateCommand(new JobOptions(), arguments);
        try (HeldJars jars = options.holdJars()) {
            return options.spec(2, jars);
        }
    }

    private static List<Long> settings(String line) {
        final JobSpec spec = spec((line + " --input in --out out").split(" "));
        return List.of((long) spec.reduces(), (long) spec.maxSkipped(), spec.taskMemory() >> 20);
    }

    @Test
    void onlyAGivenOptionReplacesItsSetting() {
        assertEquals(List.of(1L, 1L, 2L), settings(Probe.class.getName()));
        assertEquals(List.of(10L, 0L, 48L), settings(Probe.class.getName() + " --reduces 10 --skip 0 --memory 256m"));
        assertEquals(List.of(10L, 0L, 48L), settings("wc"));
    }

    @Test
    void manyProcessorsLeaveATaskItsMemory() {
        final Capacity large = new Capacity(64, 8L << 30, Long.MAX_VALUE);
        final JobOptions usual = CommandLine.populateCommand(new JobOptions(), "wc", "--input=in", "--out=out");
        final JobOptions given =
            CommandLine.populateCommand(new JobOptions(), "wc", "--input=in", "--out=out", "--memory=1g");
        assertEquals(List.of(2, 8), List.of(usual.sharers(large), given.sharers(large)));
        try (HeldJars jars = usual.holdJars()) {
            assertEquals(List.of(96L, 48L, 3L),
                Stream.of(1, 16, 1024).map(slots -> usual.spec(slots, large, jars).taskMemory() >> 20).toList());
            assertEquals(24 << 20, given.spec(16, large, jars).taskMemory());
        }
    }

    @Test
    void aJobOfCommandsHasNoNameSoAllParametersAreInputs() throws Exception {
        final String second = Files.createFile(dir.resolve("b")).toString();
        final JobSpec spec = spec("--reducer", "uniq", "--input", "/a", second, "/c", "--out", "out");
        assertEquals(Set.of("/a", second, "/c"), Set.copyOf(spec.inputs()));
        assertEquals(List.of("cat", "uniq"), List.of(spec.mapperCommand().get(), spec.reducerCommand().get()));
        assertThrows(IllegalArgumentException.class, () -> spec("wc", "--mapper", "cat", "--input", "a", "--out", "o"));
        assertThrows(IllegalArgumentException.class, () -> spec("--input", "a", "--out", "o"));
    }

    @Test
    @Tag("system")
    void itIsLoadedOnceAndItsLogIsSeen() throws Exception {
        final Path temporary = Files.createDirectory(dir.resolve("tmp"));
        final String said = Jvm.withoutFlags(Main.class, "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "-Djava.io.tmpdir=" + temporary)
            .with("run", Probe.class.getName(), "--jar",
                ProbeJar.write(dir.resolve("job.jar"), "first", "none").toUri(),
                "--input", Files.writeString(dir.resolve("in"), "defined\nlog\n"), "--out", dir + "/out")
            .run().expect(0).output();
        assertEquals("defined here: true 1\nlogged 1\n", Files.readString(dir.resolve("out/mr-out-0")));
        assertTrue(said.contains("""
            INFO example.Probe: through SLF4J
            WARNING jul: through the JDK
            java.lang.IllegalStateException: with a cause
            """), said);
        assertFalse(said.contains("too fine") || said.contains("SLF4J("), said);
        try (Stream<Path> left = Files.list(temporary)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void givenAttemptsReachSparkEvenIfTheyAreTheDefault() {
        assertEquals(Map.of(), sparkSettings(""));
        assertEquals(Map.of("spark.task.maxFailures", "4"), sparkSettings(" --max-attempts 4"));
    }

    private static Map<String, String> sparkSettings(String options) {
        return CommandLine.populateCommand(new RunCommand(), ("wc --input in --out out" + options).split(" "))
            .engineSettings();
    }
}
