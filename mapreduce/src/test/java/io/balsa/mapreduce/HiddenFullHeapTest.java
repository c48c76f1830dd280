package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.harness.FullHeap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a full heap keeps its name where a {@code try} with resources has turned it into an exception. */
public final class HiddenFullHeapTest {
    @TempDir
    private Path dir;

    @Test
    void itFailsTheJobAndSkipsNoRecord() throws IOException {
        final Job job = job().skipRecords(1);
        assertNamesTheHeap(assertThrows(JobFailedException.class, () -> MapReduce.run(job.output(dir.resolve("a")))));
        assertNamesTheHeap(
            assertThrows(JobFailedException.class, () -> MapReduce.runSequentially(job.output(dir.resolve("b")))));
    }

    @Test
    void aMapperThatWrapsItSkipsNoRecordEither() throws IOException {
        final Job job = job().mapper(Wrapping.class).skipRecords(1);
        assertThrows(JobFailedException.class, () -> MapReduce.run(job.output(dir.resolve("a"))));
        assertThrows(JobFailedException.class, () -> MapReduce.runSequentially(job.output(dir.resolve("b"))));
    }

    @Test
    void theCallerGetsTheErrorAndNotTheTypeOfAnInvalidJob() {
        final IllegalArgumentException invalid = new InvalidJobException("no input");
        assertEquals(invalid, MapReduce.unlessFullHeap(invalid));
        assertThrows(OutOfMemoryError.class, () -> MapReduce.unlessFullHeap(FullHeap.hiddenByClose()));
    }

    private Job job() throws IOException {
        return Job.named("hidden").mapper(Crowded.class).reducer(SumReducer.class).values(LongCodec.class).reduces(1)
            .maxAttempts(1).input(Files.writeString(dir.resolve("in"), "line\n").toString());
    }

    private static void assertNamesTheHeap(JobFailedException failure) {
        assertTrue(failure.getMessage().contains("OutOfMemoryError: Java heap space; give the process more"),
            failure.getMessage());
    }

    /** Meets a full heap within a {@code try} with resources. */
    public static final class Crowded implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            throw FullHeap.hiddenByClose();
        }
    }

    /** Wraps the error, as many parsers do. */
    public static final class Wrapping implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            throw new IllegalStateException("cannot parse", new OutOfMemoryError("Java heap space"));
        }
    }
}
