package io.balsa.mapreduce.streaming;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.harness.Launch;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.LongCodec;
import io.balsa.mapreduce.LongSum;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.samples.LabWordCount;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands as mappers, combiners and reducers: what they read, and what becomes of what they write. */
@Tag("system")
final class StreamingTest {
    private static final String SCRIPTS = "src/test/resources/streaming/";
    /** More than the pipes and all buffers hold. */
    private static final String MANY_LINES =
        IntStream.range(100_000, 200_000).mapToObj(i -> i + "\tvalue\n").collect(Collectors.joining());

    @TempDir
    private Path dir;

    private Job job(String mapper, String reducer, String input) throws IOException {
        return Job.named("test").mapperCommand(mapper).reducerCommand(reducer).maxAttempts(1)
            .input(Files.writeString(dir.resolve("in"), input, ISO_8859_1).toString()).output(dir.resolve("out"))
            .overwrite(true);
    }

    private static String output(Job job) throws Exception {
        return output(MapReduce.run(job, TaskThreads.virtual(2)));
    }

    private static String output(JobResult result) throws IOException {
        final StringBuilder all = new StringBuilder();
        for (final Path file : result.outputs()) {
            all.append(Files.readString(file, ISO_8859_1));
        }
        return all.toString();
    }

    private static JobFailedException failure(Job job) {
        return assertThrows(JobFailedException.class, () -> MapReduce.run(job));
    }

    static void assumeProgram(String name) throws Exception {
        assumeTrue(Launch.of("sh", "-c", "command -v " + name).succeeds(), name + " is missing");
    }

    @Test
    void pythonAndAwkCountWordsWithASideFileAndACounter() throws Exception {
        assumeProgram("python3");
        assumeProgram("awk");
        final JobResult result = MapReduce.run(job("python3 words.py", "awk -f sum.awk", "to be or\r\nnot to be 1 1.0")
            .file(SCRIPTS + "words.py").file(SCRIPTS + "sum.awk")
            .file(Files.writeString(dir.resolve("list"), "or not") + "#stop.txt"));
        assertEquals("1\t1\n1.0\t1\nbe\t2\nto\t2\n", output(result));
        assertEquals(2, result.counters().get("words.stopped"));
    }

    @Test
    void theBytesAreThoseOfTheSequentialRunWithAndWithoutACombiner() throws Exception {
        assumeProgram("awk");
        final Job job = job("awk '{ for (i = 1; i <= NF; i++) print $i \"\\t1\" }'", "awk -f sum.awk",
            Texts.random(new SplittableRandom(1), 60_000).replaceAll("[^ -~\n]", "")).file(SCRIPTS + "sum.awk")
            .reduces(3).splitBytes(150_000).taskMemory(JobSpec.MIN_TASK_MEMORY);
        final String expected = output(MapReduce.runSequentially(job));
        assertEquals(expected, output(job));
        final JobResult combined = MapReduce.run(job.combinerCommand("awk -f sum.awk"));
        assertEquals(expected, output(combined));
        assertTrue(combined.recordsOut() < 30_000, () -> combined.recordsOut() + " pairs");
    }

    @Test
    void aKeyEndsAtTheFirstTabAndAllOtherBytesPass() throws Exception {
        assertEquals("\t\n\tno key\nb\t2\t\u00ff\nb\t1\nb\u0000\t\r \nno tab\t\nz\tlast\n",
            output(job("cat; printf 'z\\tlast'", "cat", "b\t2\t\u00ff\nno tab\nb\u0000\t\r \n\n\tno key\nb\t1")
                .encoding(JobSpec.NO_ENCODING)));
    }

    @Test
    void onlyAReduceWithAKeyRunsItsReducerWhoseLastLineIsEnded() throws Exception {
        assertEquals("2 of 3\n",
            output(job("cat", "printf \"$mapreduce_task_partition of $mapreduce_job_reduces\"", "a").reduces(3)));
    }

    @Test
    void eachFileHasItsNameInTheEnvironment() throws Exception {
        final Path second = Files.writeString(dir.resolve("in 2"), "b\nb\n");
        assertEquals("file:" + dir + "/in\t1 set\nfile:" + second + "\t2 set\n",
            output(job("printf '%s\\t%s %s\\n' \"$mapreduce_map_input_file\" $(wc -l) $my_setting", "cat", "a")
                .input(second.toString()).option("my.setting", "set")));
    }

    @Test
    void aSideFileIsRunByItsNameAndAFolderIsThereWhole() throws Exception {
        Files.writeString(Files.createDirectories(dir.resolve("data/below")).resolve("x"), "found\n");
        assertEquals("found\t\n", output(job("show", "cat", "a").file(dir + "/data")
            .file(Files.writeString(dir.resolve("show"), "#!/bin/sh\ncat data/below/x\n").toString())));
    }

    @Test
    void commandsAndClassesMix() throws Exception {
        assertEquals("a 3\n", output(job("cat", "", "a\t1\na\t2").combiner(LabWordCount.Sum.class)
            .reducer(LabWordCount.Sum.class)));
        assertEquals("a\t1\nb\t1\n", output(job("", "uniq", "b a b").mapper(LabWordCount.Count.class)));
    }

    @Test
    void neitherPipeStallsTheOther() throws Exception {
        final String longLine = "k\t" + "v".repeat(300_000) + "\n";
        assertEquals(MANY_LINES + longLine, output(job("cat", "cat", MANY_LINES + longLine)));
        assertEquals("200000\n", output(job("yes | head -n 100000; cat", "wc -l", MANY_LINES)).stripLeading());
    }

    @Test
    void aCommandMayStopReadingOrNeverRead() throws Exception {
        assertEquals("100000\tvalue\n", output(job("head -n 1", "cat", MANY_LINES)));
        assertEquals("done\n", output(job("cat", "echo done", MANY_LINES)));
    }

    @Test
    void aFailureShowsTheStatusAndTheLastLines() throws Exception {
        final JobFailedException failure = failure(
            job("echo a; { seq 11; echo reporter:status:half way; printf 'no good'; } >&2; exit 3", "cat", MANY_LINES));
        assertTrue(failure.getMessage().matches("map 0 of job test: .*/in: mapper '.*' ended with status 3: no good"),
            failure::getMessage);
        assertEquals("The command's last status: half way\nThe command's last lines on stderr:\n"
            + "\t3\n\t4\n\t5\n\t6\n\t7\n\t8\n\t9\n\t10\n\t11\n\tno good",
            assertInstanceOf(TaskFailed.class, failure.getCause()).details());
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    void aCrashBeforeTheLastStageFailsTheJobAndNamesTheStage() throws Exception {
        final String message = failure(job("cat", "sh -c 'cat; echo broken >&2; exit 3' | sort", "a")).getMessage();
        assertTrue(message.endsWith("has a stage 'sh -c 'cat; echo broken >&2; exit 3'' that ended with status 3: "
            + "broken"), message);
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    void theMessageShowsHowToAllowAGrepWithoutAMatch() throws Exception {
        final String message = failure(job("grep x | wc -l", "cat", "a")).getMessage();
        assertTrue(message.endsWith("has a stage 'grep x' that ended with status 1; to allow a grep without a match, "
            + "write { grep ... || [ $? = 1 ]; }"), message);
        final String ofScript = failure(job("false grep.py | cat", "cat", "a")).getMessage();
        assertTrue(ofScript.endsWith("has a stage 'false grep.py' that ended with status 1"), ofScript);
        assertEquals("0\t\n", output(job("{ grep x || [ $? = 1 ]; } | wc -l", "cat", "a")).stripLeading());
    }

    @Test
    void aJobThatToleratesFailuresHasNoCheckOfItsStages() throws Exception {
        assertEquals("a\t\n",
            output(job("no-such-program | cat; echo a", "cat", "").option("stream.non.zero.exit.is.failure", "false")));
    }

    @Test
    void aLineOnStderrEndsAtACarriageReturn() throws Exception {
        final String mapper = "printf 'half\\rreporter:counter:a,b,1\\r\\nreporter:counter:a,b,2\\rall\\r' >&2";
        assertEquals(3, MapReduce.run(job(mapper, "cat", "a")).counters().get("a.b"));
    }

    @Test
    void everyKindOfFailureNamesItsCommand() throws Exception {
        for (final Map.Entry<String, Job> wrong : Map.of(
            "reducer 'kill -9 $$' ended with status 137 (signal 9)", job("cat", "kill -9 $$", "a"),
            "combiner 'false' ended with status 1", job("cat", "cat", "a").combinerCommand("false"),
            "mapper 'cat /dev/zero' wrote a line of more than 262144 bytes",
            job("cat /dev/zero", "cat", "a").taskMemory(JobSpec.MIN_TASK_MEMORY),
            "reports more than 120 counters", job("seq -f reporter:counter:a,%g,1 500 >&2", "cat", "a")).entrySet()) {
            final String message = failure(wrong.getValue()).getMessage();
            assertTrue(message.contains(wrong.getKey()), message);
        }
    }

    @Test
    void whatCannotWorkIsRefusedAndTheRestNeedsLevelThree() throws Exception {
        for (final Job wrong : List.of(job(" ", "cat", ""), job("cat", "cat", "").skipRecords(1),
            job("cat", "cat", "").values(LongCodec.class).combiner(LongSum.class),
            job("cat", "cat", "").mapper(WordCount.Count.class).combinerCommand("cat"))) {
            assertThrows(InvalidJobException.class, wrong::spec);
        }
        final JobSpec spec = job("cat", "cat", "").spec();
        assertEquals(Levels.PACKED_JOBS, spec.firstLevel());
        assertEquals(spec, JobSpec.decode(spec.encode()));
    }

    @Test
    void hadoopsSettingsForKeysAreRefusedBesideAClassAndLeftToAJobOfClasses() throws Exception {
        for (final String setting : List.of("stream.num.map.output.key.fields", "mapred.textoutputformat.separator")) {
            final String message = assertThrows(InvalidJobException.class,
                job("cat", "", "").reducer(LabWordCount.Sum.class).option(setting, "2")::spec).getMessage();
            assertTrue(message.contains(setting), message);
            assertEquals("2",
                new WordCount().define(Map.of()).input("in").option(setting, "2").spec().options().get(setting));
        }
        assertEquals(",", job("cat", "cat", "").option("my.separator", ",").spec().options().get("my.separator"));
    }

    @Test
    void theCombinerRunsForEachFile() throws Exception {
        final Job job = job("cat", "cat", "a\na\n").combinerCommand("awk 'END { print NR }'");
        assertEquals("1\t\n2\t\n", output(job.input(Files.writeString(dir.resolve("in 2"), "a\n").toString())));
    }

    @Test
    void theCombinersSortSpillsToTheJobsFolder() throws Exception {
        final String mapper = "seq 200000; until ls \"$work\"/job-*/spills-*/* >/dev/null 2>&1; do sleep 0.05; done";
        assertEquals("200000\t\n", output(job(mapper, "cat", "a").combinerCommand("awk 'END { print NR }'")
            .taskMemory(JobSpec.MIN_TASK_MEMORY).work(dir.resolve("work")).option("work", dir + "/work")));
        assertEquals(List.of(), Texts.allFiles(dir.resolve("work")));
    }
}
