package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.samples.Indexer;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.worker.LocalRun;
import io.balsa.mapreduce.worker.TaskClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a job asks for is done where it runs in the caller's process, as it is in a service. */
@Tag("system")
final class MapReduceTest {
    private static final String MARKS = "marks";
    private static final String TROUBLE = "trouble";
    private static final int FILES = 4;
    private static final int LINES = 30;
    private static final Duration TIMEOUT = Duration.ofMillis(400);

    /** Static, since the job makes its mappers itself. */
    private static volatile TaskClock clock;
    private static volatile CountDownLatch toldOfAMap;

    @TempDir
    private Path dir;
    private final List<JobStatus> told = Collections.synchronizedList(new ArrayList<>());

    @BeforeEach
    void writeInput() throws Exception {
        Files.createDirectories(dir.resolve(MARKS));
        for (int file = 0; file < FILES; file++) {
            Files.writeString(dir.resolve("in" + file + ".txt"), ("line of file " + file + "\n").repeat(LINES));
        }
    }

    /** Counts lines, and has the trouble that the job's option names; that of files in the last one only. */
    public static final class Troubled implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) throws Exception {
            output.count("lines", 1);
            output.emit(record.text(), 1L);
            final boolean last = record.position() > 0 && record.file().endsWith("in3.txt");
            switch (output.option(TROUBLE, "")) {
                case "throws once" -> throwIf(last && isFirst(output));
                case "throws" -> throwIf(last && mark(output));
                case "throws on some" -> throwIf(record.position() % 2 == 0);
                case "hangs once" -> hangIf(last && isFirst(output), output);
                case "times out once" -> {
                    if (last && isFirst(output)) {
                        clock.hang(TIMEOUT);
                    }
                }
                case "waits for the caller" -> toldOfAMap.await();
                case "is slow" -> clock.pass(Duration.ofMillis(25));
                case "thinks" -> {
                    final boolean thinks = last && isFirst(output);
                    for (int i = 0; thinks && i < 25; i++) {
                        clock.pass(Duration.ofMillis(40));
                        output.progress();
                    }
                }
                default -> {
                    // none
                }
            }
        }

        private static void throwIf(boolean condition) {
            if (condition) {
                throw new IllegalStateException("trouble\nin two lines");
            }
        }

        /** Frees its processor, which may be the only one. */
        private static void hangIf(boolean condition, TaskContext context) throws Exception {
            if (condition) {
                context.blocking(new CompletableFuture<>()::get);
            }
        }

        private static boolean isFirst(TaskContext context) throws Exception {
            try {
                Files.createFile(Path.of(context.option(MARKS, ""), "first"));
                return true;
            } catch (FileAlreadyExistsException e) {
                return false;
            }
        }

        private static boolean mark(TaskContext context) throws Exception {
            return Files.exists(Files.createTempFile(Path.of(context.option(MARKS, "")), "mark", ""));
        }
    }

    @Test
    void aTaskThatFailsIsTriedAgainAndItsCountersCountOnce() throws Exception {
        final JobResult result = run(job("throws once"));
        assertEquals(1, end().map().failures());
        assertEquals(FILES + 1, end().map().attempts());
        assertEquals(FILES * LINES, result.counters().get("lines"));
        assertEquals(FILES * LINES, result.recordsIn());
        isRight(result);
    }

    @Test
    void aTaskThatFailsTooOftenEndsTheJobWithOneLineAndItsCause() throws Exception {
        final JobFailedException failed =
            assertThrows(JobFailedException.class, () -> run(job("throws").maxAttempts(3)));
        assertEquals(1, failed.getMessage().lines().count());
        assertTrue(failed.getMessage().matches("map 3 of job troubled: .*in3.txt:\\d+: IllegalStateException: trouble"),
            failed.getMessage());
        assertInstanceOf(IllegalStateException.class, failed.getCause().getCause());
        assertEquals(3, dir.resolve(MARKS).toFile().list().length, "attempts");
        assertEquals(Ended.FAILED, end().ended());
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    /** Fails after the reduces before it have written their outputs. */
    public static final class FailsLast implements Reducer<String, Long> {
        @Override
        public void reduce(String key, Iterable<Long> values, ReduceOutput output) {
            output.line(key, "");
            if (key.contains("3")) {
                throw new IllegalStateException(TROUBLE);
            }
        }
    }

    /** Sends each line to the reduce with the number of its file. */
    public static final class ByFile implements Partitioner {
        @Override
        public int partition(byte[] key, int offset, int length, int reduces) {
            return key[offset + length - 1] - '0';
        }
    }

    @Test
    void aReduceThatFailsInTheSequentialRunLeavesNoFile() {
        final Job job = job("").reducer(FailsLast.class).partitioner(ByFile.class).reduces(FILES);
        assertThrows(JobFailedException.class, () -> MapReduce.runSequentially(job));
        assertEquals(0, dir.resolve("out").toFile().list().length);
    }

    @Test
    void aTaskThatHangsIsTriedAgainAfterItsTimeout() throws Exception {
        assertEquals(1, mapsWithTimeout("times out once").failures());
    }

    @Test
    void recordsThatTakeLongAreProgress() throws Exception {
        assertEquals(FILES, mapsWithTimeout("is slow").attempts()); // each map takes longer than the timeout
    }

    @Test
    void whoSaysThatItGoesOnIsBelieved() throws Exception {
        assertEquals(FILES, mapsWithTimeout("thinks").attempts()); // one record takes longer than the timeout
    }

    @Test
    void aLateTaskIsTriedTwiceWhereTheJobAsksForIt() throws Exception {
        isRight(MapReduce.run(job("hangs once").backups(), TaskThreads.platform(2), told::add));
        assertEquals(FILES + 1, end().map().attempts());
        assertEquals(0, end().map().failures());
    }

    @Test
    void allSkippedRecordsAreReportedAndNotOnlySome() throws Exception {
        final JobResult result = run(job("throws on some").skipRecords(LINES));
        assertEquals(FILES * LINES / 2, result.recordsOut());
        assertEquals(FILES * LINES / 2, result.skipped().size());
        assertTrue(result.skipped().get(0).toString().endsWith("in0.txt:0: IllegalStateException: trouble"),
            result.skipped()::toString);
    }

    @Test
    void textThatIsNotUtf8FailsATypedJobInItsFirstAttempt() throws Exception {
        Files.write(dir.resolve("in0.txt"), new byte[] {'a', '\n', (byte) 0xe9, '\n'});
        final Job job = job("").combiner(LongSum.class).skipRecords(9);
        for (final Executable run : List.<Executable>of(() -> run(job), () -> MapReduce.runSequentially(job),
            () -> MapReduce.runInMemory(job, OutputStream.nullOutputStream()))) {
            final String message = assertThrows(JobFailedException.class, run).getMessage();
            assertTrue(message.startsWith("bad input: " + dir + "/in0.txt, line 2 has bytes that are not"), message);
        }
        assertEquals(1, end().map().failures());
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    void aJobFailsIfAnotherHasPublishedInItsFolderMeanwhile() throws Exception {
        toldOfAMap = new CountDownLatch(1);
        final FutureTask<JobResult> other = new FutureTask<>(() -> MapReduce.runSequentially(job("")));
        final JobFailedException failed = assertThrows(JobFailedException.class,
            () -> MapReduce.run(job("waits for the caller"), status -> {
                other.run();
                toldOfAMap.countDown();
            }));
        assertTrue(failed.getMessage().contains("another job's result meanwhile"), failed.getMessage());
        isRight(other.get());
    }

    @Test
    void theCallerIsToldHowTheJobIsAndAtLastHowItEnded() throws Exception {
        toldOfAMap = new CountDownLatch(1);
        isRight(MapReduce.run(job("waits for the caller"), status -> {
            told.add(status);
            if (status.map().running() > 0) {
                toldOfAMap.countDown();
            }
        }));
        assertTrue(told.stream().anyMatch(status -> status.ended() == Ended.RUNNING && status.map().running() > 0),
            told::toString);
        assertEquals(1, told.stream().filter(status -> status.ended() != Ended.RUNNING).count());
        assertEquals(Ended.DONE, end().ended());
    }

    @Test
    void anInterruptedCallLeavesNoTaskAndNoFile() throws Exception {
        final Thread caller = Thread.currentThread();
        assertThrows(InterruptedException.class, () -> MapReduce.run(job("hangs once"), status -> {
            if (status.map().done() == FILES - 1) {
                caller.interrupt();
            }
        }));
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    void filesOfOneNameAreNamedAlikeWhereverTheJobRuns() throws Exception {
        for (final String folder : List.of("a", "b")) {
            Files.createDirectories(dir.resolve("books").resolve(folder));
            Files.writeString(dir.resolve("books").resolve(folder).resolve("notes"), "word");
        }
        final Job job = new Indexer().define(Map.of()).input(dir + "/books");
        MapReduce.run(job.output(dir.resolve("out")));
        MapReduce.runSequentially(job.output(dir.resolve("expected")));
        assertEquals(Map.of("mr-out-0", "word 2 a/notes,b/notes\n"), Texts.contents(dir.resolve("out")));
        assertEquals(Texts.contents(dir.resolve("expected")), Texts.contents(dir.resolve("out")));
    }

    private JobResult run(Job job) throws Exception {
        return MapReduce.run(job, told::add);
    }

    /** Runs a job whose maps move the clock of their timeout, and checks its output. */
    private JobStatus.Phase mapsWithTimeout(String trouble) throws Exception {
        clock = new TaskClock();
        final LocalRun.End end =
            TaskClock.run(job(trouble).taskTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS), new Tasks(), clock);
        assertEquals(Ended.DONE, end.status().ended(), end.status()::message);
        areRight(end.outputs().stream().map(output -> dir.resolve("out").resolve(output.name())).toList());
        return end.status().map();
    }

    private JobStatus end() {
        return told.get(told.size() - 1);
    }

    private void isRight(JobResult result) throws Exception {
        areRight(result.outputs());
    }

    private void areRight(List<Path> outputs) throws Exception {
        final JobResult expected = MapReduce.runSequentially(job("").output(dir.resolve("expected")));
        assertEquals(Texts.contents(dir.resolve("expected")), Texts.contents(dir.resolve("out")));
        assertEquals(expected.outputs().stream().map(Path::getFileName).toList(),
            outputs.stream().map(Path::getFileName).toList());
        assertTrue(outputs.stream().allMatch(Files::exists));
    }

    private Job job(String trouble) {
        return Job.named("troubled").mapper(Troubled.class).reducer(SumReducer.class).values(LongCodec.class)
            .option(TROUBLE, trouble).option(MARKS, dir.resolve(MARKS).toString()).input(dir + "/in*.txt").reduces(2)
            .output(dir.resolve("out"));
    }
}
