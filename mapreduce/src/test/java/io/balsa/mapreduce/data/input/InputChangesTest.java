package io.balsa.mapreduce.data.input;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

import io.balsa.mapreduce.ByteMapper;
import io.balsa.mapreduce.ByteOutput;
import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.Split;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A job reads the bytes that were submitted, or fails and names the file. */
final class InputChangesTest {
    /** A file that is read at once, and one that is longer than both of its checked ends. */
    private static final List<Integer> LINES = List.of(10, 50_000);
    private static final FileTime LONG_AGO = FileTime.fromMillis(1_000_000);

    @TempDir
    private Path dir;

    enum Change {
        ROTATED, ROTATED_AND_REGROWN, DELETED, TRUNCATED, TRUNCATED_AND_REGROWN, REWRITTEN_IN_THE_MIDDLE,
        REWRITTEN_AT_THE_END_AND_GROWN, REPLACED_WITH_ITS_TIME;

        void apply(Path log) throws IOException {
            final String old = Files.readString(log);
            final String middle = old.substring(0, old.length() / 2) + "new\n" + old.substring(old.length() / 2 + 4);
            switch (this) {
                case ROTATED, ROTATED_AND_REGROWN -> {
                    Files.move(log, log.resolveSibling("rotated"), REPLACE_EXISTING);
                    Files.writeString(log, this == ROTATED ? "new\n" : middle + "new\n");
                }
                case DELETED -> Files.delete(log);
                case TRUNCATED -> Files.writeString(log, old.substring(4));
                case TRUNCATED_AND_REGROWN -> Files.writeString(log, "new\n" + old);
                case REWRITTEN_IN_THE_MIDDLE -> Files.writeString(log, middle);
                case REWRITTEN_AT_THE_END_AND_GROWN -> Files.writeString(log, old.substring(4) + "new\nnew\n");
                case REPLACED_WITH_ITS_TIME -> {
                    final Path other = Files.writeString(log.resolveSibling("other"), middle);
                    Files.move(Files.setLastModifiedTime(other, LONG_AGO), log, REPLACE_EXISTING);
                }
            }
        }
    }

    private Path log(int lines) throws IOException {
        return Files.setLastModifiedTime(Files.writeString(dir.resolve("app.log"), "old\n".repeat(lines)), LONG_AGO);
    }

    private Job job() {
        return new WordCount().define(Map.of()).format(InputFormat.LINES).input(dir + "/*.log").splitBytes(60_000)
            .output(dir.resolve("out"));
    }

    private List<Split> submit(JobSpec spec) {
        return Splits.of(spec, dir, InputFiles.LOCAL);
    }

    private static void assertNamesTheFile(Path log, Exception failure) {
        assertTrue(failure.getMessage().contains("input " + log + " cannot be read: it was "), failure::getMessage);
    }

    @ParameterizedTest
    @EnumSource
    void everySplitOfAChangedFileFails(Change change) throws IOException {
        for (final int lines : LINES) {
            final Path log = log(lines);
            final JobSpec spec = job().spec();
            final List<Split> splits = submit(spec);
            change.apply(log);
            for (final Split split : splits) {
                assertNamesTheFile(log,
                    assertThrows(IOException.class, () -> Records.of(spec, List.of(split), InputFiles.LOCAL)));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFileThatGrowsIsReadToItsSubmittedLength(InputFormat format) throws Exception {
        for (final int lines : LINES) {
            final Path log = Files.writeString(log(lines), "half a", APPEND);
            final JobSpec spec = job().format(format).spec();
            final List<String> expected = Records.of(spec).texts();
            final List<Split> splits = submit(spec);
            Files.writeString(log, " line\nnew\n", APPEND);
            assertEquals(expected, Records.of(spec, splits, InputFiles.LOCAL).texts());
            assertTrue(expected.getLast().endsWith("half a"));
        }
    }

    @Test
    void aMemberThatIsAppendedToAPackedFileIsLeftOut() throws Exception {
        final Path log = log(0);
        appendPacked(log, "old\n");
        final JobSpec spec = job().spec();
        final List<Split> splits = submit(spec);
        appendPacked(log, "new\n");
        assertEquals(List.of("0:old"), Records.of(spec, splits, InputFiles.LOCAL).texts());
    }

    private static void appendPacked(Path file, String text) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file, APPEND))) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void aHostThatNumbersInodesAnewReadsAnUnchangedFile() throws Exception {
        log(3);
        final JobSpec spec = job().spec();
        final InputFiles otherHost = new Local() {
            @Override
            public Optional<Status> status(String name) throws IOException {
                return LOCAL.status(name).map(file -> new Status(name, file.kind(), false, file.length(),
                    file.modified(), file.inode() + 1, file.changed()));
            }
        };
        assertEquals(3, Records.of(spec, submit(spec), otherHost).texts().size());
    }

    @Test
    void aChangeWhileTheFileIsReadFails() throws IOException {
        final Path log = log(LINES.getLast());
        final JobSpec spec = job().spec();
        final Split last = submit(spec).getLast();
        final InputFiles changing = new Local() {
            @Override
            public InputStream open(String file, long position) throws IOException {
                if (position == last.from() - 1) {
                    Change.REWRITTEN_IN_THE_MIDDLE.apply(log);
                }
                return LOCAL.open(file, position);
            }
        };
        assertNamesTheFile(log, assertThrows(IOException.class, () -> Records.of(spec, List.of(last), changing)));
    }

    @Test
    void aSplitWithoutAStampStillNoticesTruncation() throws IOException {
        final Path log = log(10);
        final JobSpec spec = job().spec();
        final Split stamped = submit(spec).getFirst();
        final List<Split> splits = List.of(new Split(stamped.file(), stamped.from(), stamped.to()));
        Change.TRUNCATED.apply(log);
        assertNamesTheFile(log, assertThrows(IOException.class, () -> Records.of(spec, splits, InputFiles.LOCAL)));
    }

    @Test
    void everyEngineFailsAndPublishesNothing() throws IOException {
        final Job job = job().mapper(Rotating.class).option("log", dir + "/app.log").maxAttempts(1).skipRecords(5);
        for (final Executable run : List.<Executable>of(() -> MapReduce.run(job), () -> MapReduce.runSequentially(job),
            () -> MapReduce.runInMemory(job, OutputStream.nullOutputStream()))) {
            final Path log = log(10);
            assertNamesTheFile(log, assertThrows(JobFailedException.class, run));
            assertFalse(Files.exists(dir.resolve("out/_SUCCESS")));
        }
    }

    /** Rotates its input after the submission, and before the first record. */
    public static final class Rotating implements ByteMapper {
        @Override
        public void open(TaskContext context) throws IOException {
            Change.ROTATED.apply(Path.of(context.option("log", "")));
        }

        @Override
        public void map(InputRecord record, ByteOutput output) {
            throw new AssertionError("it was given " + record.text());
        }
    }

    /** This machine's files, for tests that change one answer. */
    static class Local implements InputFiles {
        @Override
        public Optional<Status> status(String name) throws IOException {
            return LOCAL.status(name);
        }

        @Override
        public List<Status> list(String folder) throws IOException {
            return LOCAL.list(folder);
        }

        @Override
        public InputStream open(String file, long position) throws IOException {
            return LOCAL.open(file, position);
        }

        @Override
        public String realName(String name) throws IOException {
            return LOCAL.realName(name);
        }
    }
}
