package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.balsa.harness.Launch;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.data.input.WindowTest;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code mr run} from the shell: what it writes, how it ends, and that nothing of it is left. */
@Execution(ExecutionMode.CONCURRENT)
final class RunCommandIT {
    @TempDir(factory = MemoryDir.class)
    private Path dir;
    private Path words;

    @BeforeEach
    void makeWords() throws Exception {
        words = Files.createDirectories(dir.resolve("words"));
        final SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 3; i++) {
            Files.writeString(dir.resolve("in" + i + ".txt"), Texts.random(random, 2_000));
        }
    }

    @ParameterizedTest
    @CsvSource({"--processes,C,C", "--memory=128m,'',none"})
    @Tag("system")
    void commandsGetTheCallersLocale(String how, String locale, String seen) throws Exception {
        try (Mr mr = Mr.run(words, Map.of("LC_ALL", locale), "run", "--mapper", "echo ${LC_ALL-none}",
            "--input", dir + "/in0.txt", "--out", dir + "/out", "--reduces", "0", "--workers", "1", how)) {
            assertEquals(0, mr.status(), mr::err);
        }
        assertEquals(seen + "\n", Files.readString(dir.resolve("out/mr-out-0")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--processes", "--memory=128m"})
    @Tag("system")
    void theOutputIsThatOfTheSequentialRunAndNobodyIsLeft(String how) throws Exception {
        try (Mr mr = Mr.run(words, "run", "wc", "--input", dir + "/in*.txt", "--out", dir + "/out", "--reduces", "3",
            "--workers", "2", how)) {
            assertEquals(0, mr.status(), mr::err);
            assertEquals("", mr.out());
            assertTrue(mr.err().matches("mr: job [0-9a-f]{16} \\(wc\\) is done in .*\n"), mr::err);
            assertEquals(how.equals("--processes") ? 2 : 0, mr.workers());
            assertFalse(mr.leftWorkers());
        }
        MapReduce.runSequentially(Samples.named("wc").orElseThrow().define(Map.of()).input(dir + "/in*.txt").reduces(3)
            .output(dir.resolve("expected")));
        assertEquals(Texts.contents(dir.resolve("expected")), Texts.contents(dir.resolve("out")));
        assertEquals(3, Texts.allFiles(dir.resolve("out")).size(), "the outputs and nothing else");
    }

    @Test
    @Tag("processes")
    void aTaskThatTakesItsProcessWithItCostsTimeAndNothingElse() throws Exception {
        try (Mr mr = Mr.run(words, scripted("exits", "--processes"))) {
            assertEquals(0, mr.status(), mr::err);
            assertTrue(mr.err().contains("mr: a worker has ended with status 7; another one takes its place\n"),
                mr::err);
            assertEquals(3, mr.workers());
            assertFalse(mr.leftWorkers());
        }
        assertEquals(List.of("mr-out-0"), List.copyOf(Texts.contents(dir.resolve("out")).keySet()));
    }

    @Test
    @Tag("processes")
    void aTaskThatDoesNotListenFailsItsJobAndLeavesNoProcess() throws Exception {
        final List<String> arguments = new ArrayList<>(List.of(scripted("hangs", "--processes")));
        arguments.addAll(List.of("--task-timeout", "5s")); // a new JVM loads the job's code within this time
        try (Mr mr = Mr.run(words, arguments.toArray(String[]::new))) {
            assertEquals(1, mr.status(), mr::err);
            assertTrue(mr.err().contains("a new worker takes the place of this process"), mr::err);
            assertTrue(mr.err().contains("/in0.txt: no record was read or written for 5 s"), mr::err);
            assertTrue(mr.err().contains("ScriptedJob$Lines.map(ScriptedJob.java:"), mr::err);
            assertEquals(2, mr.workers(), "a process keeps its id");
            assertFalse(mr.leftWorkers());
        }
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    @Tag("slow")
    void tasksThatUseUpTheSpareCarriersFailTheirJobByName() throws Exception {
        for (int i = 3; i < 40; i++) {
            Files.writeString(dir.resolve("in" + i + ".txt"), "line\n");
        }
        try (Mr mr = Mr.run(words, "run", ScriptedJob.class.getName(), "--jar",
            Mr.jarOf(dir.resolve("job.jar"), ScriptedJob.class).toString(), "--input", dir + "/in*.txt",
            "--out", dir + "/out", "--workers", "40", "--task-timeout", "1s", "--max-attempts", "100",
            "-D", "what=pins")) {
            assertEquals(1, mr.status(), mr::err);
            assertTrue(mr.err().lines().toList().getLast().matches("mr: job .* has failed: map \\d+ of job scripted: "
                + ".*/in\\d+.txt: it does not end, and abandoned tasks \\((3[2-9]|40)\\) leave .*"), mr::err);
        }
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    @Tag("processes")
    void aJobThatFailsEndsWithStatusOneAndItsLine() throws Exception {
        failsWithStatusOneAndALine("--memory=128m");
    }

    @Test
    @Tag("processes")
    void aJobThatFailsInProcessesEndsWithStatusOneAndItsLine() throws Exception {
        failsWithStatusOneAndALine("--processes");
    }

    @Test
    @Tag("processes")
    void aPauseOfTheJvmIsNotChargedToItsTask() throws Exception {
        final String mapper = "p=$PPID; until grep -q java /proc/$p/comm; do p=$(cut -d' ' -f4 /proc/$p/stat); done; "
            + "sleep 0.5; kill -STOP $p; sleep 6; kill -CONT $p; sleep 0.5; cat";
        try (Mr mr = Mr.run(words, "run", "--mapper", mapper, "--input", dir + "/in0.txt", "--out", dir + "/out",
            "--reduces", "0", "--task-timeout", "5s", "--max-attempts", "1")) {
            assertEquals(0, mr.status(), mr::err);
        }
    }

    private void failsWithStatusOneAndALine(String how) throws Exception {
        try (Mr mr = Mr.run(words, scripted("throws", how))) {
            assertEquals(1, mr.status(), mr::err);
            final String last = mr.err().lines().reduce("", (before, line) -> line);
            assertTrue(last.matches("mr: job .* has failed: map \\d of job scripted: "
                + ".*/in\\d.txt:0: IllegalStateException: I cannot read this"),
                mr::err);
            assertTrue(mr.err().contains("ScriptedJob$Lines.map(ScriptedJob.java:"), mr::err);
            assertFalse(mr.leftWorkers());
        }
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    /** The second heap stands for a container's limit, which keeps the default from growing. */
    @ParameterizedTest
    @ValueSource(strings = {"-XX:ActiveProcessorCount=8", "-XX:ActiveProcessorCount=64 -Xmx256m"})
    @Tag("system")
    void moreProcessorsLeaveRoomForLongLinesAndLargeWindows(String options) throws Exception {
        final byte[] packed = WindowTest.xz("word ".repeat(800_000) + "\n", 27);
        for (int i = 0; i < 8; i++) {
            Files.write(dir.resolve(i + ".xz"), packed);
        }
        // The collector's threads for 64 processors would spin on the few that there are.
        final Map<String, String> variables = Map.of("MR_OPTS", options + " -XX:ParallelGCThreads=2");
        try (Mr mr = Mr.run(words, variables, "run", "wc", "--input", dir + "/*.xz", "--out",
            dir + "/out", "--reduces", "1", "--max-attempts", "1")) {
            assertEquals(0, mr.status(), mr::err);
        }
        assertEquals("word 6400000\n", Files.readString(dir.resolve("out/mr-out-0")));
    }

    /** Unlike the JDK, gzip stores the file's name, for which the jar needs a further library. */
    @Test
    @Tag("system")
    void theJarReadsWhatGzipWrites() throws Exception {
        Launch.of("gzip", Files.writeString(dir.resolve("named"), "word\n")).run().expect(0);
        try (Mr mr = Mr.run(words, "run", "wc", "--input", dir + "/named.gz", "--out", dir + "/out",
            "--reduces", "1")) {
            assertEquals(0, mr.status(), mr::err);
        }
        assertEquals("word 1\n", Files.readString(dir.resolve("out/mr-out-0")));
    }

    @Test
    @Tag("system")
    void aWindowBeyondTheHeapGivesOneLineThatNamesTheOptionAlsoBesideALoneQuote() throws Exception {
        final Path input = Files.write(dir.resolve("in.xz"), WindowTest.xz("word", 26));
        try (Mr mr = Mr.run(words, "run", "wc", "--input", input.toString(), "--out", dir + "/out", "--memory", "48m",
            "-D", "inch=\"")) {
            assertEquals(2, mr.status(), mr::err);
            assertTrue(mr.err().matches("mr: input .* no room for 64 MiB .*--memory.*\n"), mr::err);
        }
    }

    @Test
    @Tag("slow")
    void moreWorkersThanTheHeapMayHoldAreWarnedOf() throws Exception {
        try (Mr mr = Mr.run(words, "run", "wc", "--input", dir + "/in*.txt", "--out", dir + "/out", "--workers",
            "300", "--memory", "256m")) {
            assertEquals(0, mr.status(), mr::err);
            assertTrue(mr.err().startsWith("mr: warning: 300 tasks at a time may run out of memory; "), mr::err);
        }
    }

    @Test
    @Tag("system")
    void whatCannotBeRunAsItIsEndsWithStatusTwoAndOneLine() throws Exception {
        try (Mr mr = Mr.run(words, "run", "nonsense", "--input", dir + "/in*.txt", "--out", dir + "/out")) {
            assertEquals(2, mr.status(), mr::err);
            assertTrue(mr.err().startsWith("mr: there is no job nonsense; "), mr::err);
            assertEquals(1, mr.err().lines().count(), mr::err);
        }
    }

    @Test
    @Tag("slow")
    void sigtermLeavesNoProcessAndNoFile() throws Exception {
        sigtermLeavesNothing("--processes");
    }

    @Test
    @Tag("processes")
    void sigtermOfOneProcessLeavesNoFile() throws Exception {
        sigtermLeavesNothing("--memory=128m");
    }

    private void sigtermLeavesNothing(String how) throws Exception {
        try (Mr mr = Mr.start(words, scripted("sleeps", how))) {
            mr.await(() -> Files.exists(dir.resolve("mark")), "no task has begun");
            mr.signal("TERM");
            assertEquals(143, mr.awaitEnd());
            assertEquals("mr: told to stop: the job is cancelled, and what it wrote is removed\n", mr.err());
            assertFalse(mr.leftWorkers());
        }
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    @Tag("processes")
    void workersEndWithTheRunThatStartedThem() throws Exception {
        try (Mr mr = Mr.start(words, scripted("sleeps", "--processes"))) {
            mr.await(() -> Files.exists(dir.resolve("mark")) && mr.workers() == 2, "no task has begun");
            mr.signal("KILL");
            mr.awaitEnd();
            mr.await(() -> !mr.leftWorkers(), "workers have outlived the run");
            assertEquals(2,
                mr.err().lines().filter("mr: the parent of this worker is gone, so the worker ends"::equals).count(),
                () -> "both end before they give a silent coordinator up: " + mr.err());
        }
    }

    private String[] scripted(String what, String how) throws Exception {
        return new String[] {"run", ScriptedJob.class.getName(), "--jar",
            Mr.jarOf(dir.resolve("job.jar"), ScriptedJob.class).toString(), "--input", dir + "/in*.txt",
            "--out", dir + "/out", "--reduces", "1", "--workers", "2", "-D", "what=" + what,
            "-D", "mark=" + dir.resolve("mark"), how};
    }
}
