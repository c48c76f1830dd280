package io.balsa.mapreduce.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.samples.Indexer;
import io.balsa.mapreduce.samples.WordCount;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files in an output folder keep a job from starting. */
final class EarlierResultsTest {
    @TempDir
    private Path dir;

    private Job jobBeside(String... names) throws IOException {
        final Path out = Files.createDirectory(dir.resolve("out"));
        for (final String name : names) {
            Files.writeString(out.resolve(name), "old");
        }
        return new WordCount().define(Map.of()).input(Files.writeString(dir.resolve("in"), "a").toString())
            .reduces(1).output(out);
    }

    private static void assertRefused(String text, Executable run) {
        final String message = assertThrows(InvalidJobException.class, run).getMessage();
        assertTrue(message.contains(text), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"part-00000", "part-r-00003.gz", "errors-m-00001", "part-00000-1f3a-c000.csv", "000000_0"})
    void aResultOfAnotherProgramIsRefusedAndKept(String name) throws IOException {
        final Job job = jobBeside(name);
        assertRefused("holds " + name, () -> MapReduce.run(job));
        assertRefused("holds " + name, () -> MapReduce.runSequentially(job));
        assertRefused("holds " + name, () -> MapReduce.run(job.reduces(0)));
        assertEquals(List.of(dir.resolve("out").resolve(name)), Texts.allFiles(dir.resolve("out")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mr-out-0", "_SUCCESS"})
    void anotherJobsResultIsReplacedOnlyOnRequest(String name) throws Exception {
        final Job job = jobBeside(name);
        assertRefused("holds " + name + " of another job; give --overwrite", () -> MapReduce.run(job));
        assertRefused("holds " + name, () -> MapReduce.runSequentially(job));
        assertEquals("old", Files.readString(dir.resolve("out").resolve(name)));
        MapReduce.runSequentially(job.overwrite(true));
        assertEquals("a 1\n", Files.readString(dir.resolve("out/mr-out-0")));
        assertRefused("holds mr-out-0", () -> MapReduce.run(job.overwrite(false)));
        assertEquals(1, MapReduce.runSequentially(job.lab()).outputs().size());
    }

    @Test
    void aSampleOfTheLabReplacesNothingUnasked() throws IOException {
        final Path out = Files.createDirectory(dir.resolve("out"));
        final String input = Files.writeString(out.resolve("mr-out-0"), "old").toString();
        assertRefused("holds mr-out-0", () -> MapReduce.run(new Indexer().define(Map.of()).input(input).output(out)));
    }

    @Test
    void aJobOfLevel9ReplacesResultsWithoutTheOption() throws IOException {
        final Job job = jobBeside();
        assertTrue(job.spec().withoutStrictRules().replacesResults());
        assertEquals(job.spec().withoutStrictRules(), job.overwrite(true).spec().withoutStrictRules());
    }

    @Test
    void otherFilesMayStay() throws Exception {
        MapReduce.runSequentially(jobBeside("notes", "part-1.txt", ".part-r-00000.crc", "202401_1"));
        assertEquals("a 1\n", Files.readString(dir.resolve("out/mr-out-0")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void surplusOutputsGoOnlyWhenAJobThatOverwritesHasSucceeded(int reduces) throws Exception {
        final Job job = jobBeside("mr-out-0", "mr-out-1", "mr-out-10", "mr-out-1.bak", "_SUCCESS").reduces(reduces);
        final Path out = dir.resolve("out");
        final Map<String, String> before = Texts.contents(out);
        assertRefused("of another job; give --overwrite", () -> MapReduce.run(job));
        Files.write(dir.resolve("in"), new byte[] {'a', (byte) 0xff, 'a'});
        assertThrows(JobFailedException.class, () -> MapReduce.run(job.overwrite(true)));
        assertEquals(before, Texts.contents(out));
        assertTrue(Files.exists(out.resolve("_SUCCESS")));

        Files.writeString(dir.resolve("in"), "a");
        MapReduce.run(job);
        assertEquals(Set.of("mr-out-0", "mr-out-1.bak"), Texts.contents(out).keySet());
        assertTrue(Files.exists(out.resolve("_SUCCESS")));
    }

    @Test
    void anInputOrAFileThatNoJobHasWrittenIsNoSurplus() throws IOException {
        final Job job = jobBeside("mr-out-07", "mr-out-2").overwrite(true);
        assertRefused("holds mr-out-07, which is no output", () -> MapReduce.run(job));
        Files.delete(dir.resolve("out/mr-out-07"));
        Files.createDirectory(dir.resolve("out/mr-out-7"));
        assertRefused("holds mr-out-7, which is no output", () -> MapReduce.run(job));
        assertRefused("only this job's own output", () -> MapReduce.run(job.input(dir + "/out/mr-out-2")));
    }
}
