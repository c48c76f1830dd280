package io.balsa.mapreduce.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job names its files by paths and by URIs. */
final class LocationsTest {
    private static final String REMOTE = "hdfs://127.0.0.1:1/a";

    @TempDir
    private Path directory;

    private Job job() {
        return new WordCount().define(Map.of()).input(directory + "/in").output(directory.resolve("out"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"file:/a/b|/a/b", "file:///a/b|/a/b", "FILE://localhost/a|/a",
        "file:///a%20b/caf%C3%A9+%24|/a b/caf\u00e9+$", "file:///100%/a b/?.{x,y}|/100%/a b/?.{x,y}",
        "/a/hdfs://b|/a/hdfs://b", "s3a://bucket/a%20b/*|s3a://bucket/a%20b/*", "hdfs:///a|hdfs:///a"})
    void aFileUriBecomesAPathAndOthersStay(String given, String kept) {
        assertEquals(kept, job().input(given).spec().inputs().get(1));
    }

    @Test
    void aColonAloneMakesNoUri() {
        assertEquals(Path.of("log:12").toAbsolutePath().toString(), Locations.of("log:12"));
    }

    @Test
    void whatWouldNameAnotherFileIsRefused() {
        assertThrows(InvalidJobException.class, () -> job().output("file://tmp/out"));
        assertThrows(InvalidJobException.class, () -> job().output(Path.of(REMOTE)));
    }

    @Test
    void urisTravelAsText() {
        final JobSpec spec = JobSpec.decode(job().output(REMOTE).jar(REMOTE + ".jar").file(REMOTE + "/words/")
            .file("file:///b.txt#c").spec().encode());
        assertEquals(REMOTE, spec.outDir());
        assertEquals(REMOTE + "/.mr", spec.workDir());
        assertEquals(List.of(REMOTE + ".jar"), spec.jars());
        assertEquals(Map.of("words", REMOTE + "/words/", "c", "/b.txt"), spec.files());
    }

    @Test
    void sideFilesNeedNamesOfTheirOwnAndANewerReader() {
        assertThrows(InvalidJobException.class, () -> job().file("/a/x").file("/b/x"));
        assertThrows(InvalidJobException.class, () -> job().file("/a/x#..").spec());
        assertEquals(Levels.FIRST, job().spec().firstLevel());
        assertEquals(1, job().spec().withoutStrictRules().encode()[0]);
        assertEquals(Levels.PACKED_JOBS, job().file("/a/x").spec().firstLevel());
        assertEquals(2, job().file("/a/x").spec().withoutStrictRules().encode()[0]);
    }

    @Test
    void otherSchemesAreRefusedByNameBeforeAnythingIsWritten() throws Exception {
        Files.writeString(directory.resolve("in"), "one\n");
        for (final UnaryOperator<Job> remote : List.<UnaryOperator<Job>>of(job -> job.input(REMOTE),
            job -> job.output(REMOTE), job -> job.work(REMOTE), job -> job.jar(REMOTE), job -> job.file(REMOTE))) {
            final Job job = remote.apply(job());
            for (final Executable run : List.<Executable>of(() -> MapReduce.run(job),
                () -> MapReduce.runSequentially(job),
                () -> MapReduce.runInMemory(job, OutputStream.nullOutputStream()))) {
                final String message = assertThrows(InvalidJobException.class, run).getMessage();
                assertTrue(message.contains(REMOTE + ": only Spark reaches hdfs:"), message);
            }
        }
        assertFalse(Files.exists(directory.resolve("out")));
        assertFalse(Files.exists(Path.of("hdfs:")));
    }
}
