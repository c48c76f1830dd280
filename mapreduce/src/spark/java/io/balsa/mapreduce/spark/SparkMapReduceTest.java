package io.balsa.mapreduce.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.LongCodec;
import io.balsa.mapreduce.MapOutput;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Mapper;
import io.balsa.mapreduce.ReduceOutput;
import io.balsa.mapreduce.Reducer;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.cli.Samples;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same job, the same names, the same bytes: on Spark in this process. */
@Timeout(120)
final class SparkMapReduceTest {
    private static final int REDUCES = 5;

    @TempDir
    private Path directory;

    @BeforeEach
    void writeTexts() throws Exception {
        Texts.write(directory.resolve("texts"), 5, 4, 8_000);
    }

    private Job job(String sample, String output) {
        return Samples.named(sample).orElseThrow().define(Map.of("pattern", "ab")).input(directory + "/texts/*")
            .reduces(REDUCES).output(directory.resolve(output));
    }

    private JobResult runOnSpark(Job job, String master) throws Exception {
        return new SparkEngine().run(job.spec(),
            Map.of("spark.master", master, "spark.local.dir", directory.resolve("spark").toString()));
    }

    private JobResult runOnSpark(Job job) throws Exception {
        return runOnSpark(job, "local[2]");
    }

    private void assertSameOutputs() throws Exception {
        final Map<String, String> local = Texts.contents(directory.resolve("local"));
        assertEquals(local, Texts.contents(directory.resolve("spark-out")));
        assertTrue(Files.exists(directory.resolve("spark-out/_SUCCESS")));
        assertTrue(local.values().stream().anyMatch(lines -> !lines.isEmpty()), "there is something to compare");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wc", "wc-typed", "wc-lab", "indexer", "grep", "inverted-index", "sort"})
    void theOutputsAreThoseOfTheLocalEngine(String sample) throws Exception {
        final JobResult local = MapReduce.run(job(sample, "local"));
        final JobResult spark = runOnSpark(job(sample, "spark-out"));
        assertSameOutputs();
        assertEquals(local.counters(), spark.counters());
        assertEquals(local.recordsIn(), spark.recordsIn());
        assertEquals(local.recordsOut(), spark.recordsOut());
        assertEquals(REDUCES, Texts.allFiles(directory.resolve("spark-out")).size());
    }

    @Test
    void tenTimesTheMemoryGoesThroughToo() throws Exception {
        final UnaryOperator<Job> small = job -> job.taskMemory(1 << 20).splitBytes(1 << 22);
        Texts.write(directory.resolve("texts"), 6, 6, 400_000);
        MapReduce.run(small.apply(job("inverted-index", "local")));
        runOnSpark(small.apply(job("inverted-index", "spark-out")));
        assertSameOutputs();
    }

    @Test
    void commandsHaveTheNumberOfMaps() throws Exception {
        Files.writeString(directory.resolve("lines"), "aa\nbb\ncc\n");
        runOnSpark(Job.named("counted").mapperCommand("echo $mapreduce_job_maps")
            .reducerCommand("cut -f1; echo $mapreduce_job_maps").reduces(1).splitBytes(3).input(directory + "/lines")
            .output(directory.resolve("spark-out")));
        assertEquals(Map.of("mr-out-0", "3\n".repeat(4)), Texts.contents(directory.resolve("spark-out")));
    }

    @Test
    void commandsHaveHadoopsSecondarySort() throws Exception {
        Files.writeString(directory.resolve("pairs"), "a\t9\r\nb\t1\na\t10\nb\t-2\na\t1.5\n");
        runOnSpark(Job.named("sorted").mapperCommand("cat").combinerCommand("cat").reducerCommand("xargs")
            .options(Map.of("mapreduce.job.reduces", "3", "stream.num.map.output.key.fields", "2",
                "mapred.partitioner.class", "org.apache.hadoop.mapred.lib.KeyFieldBasedPartitioner",
                "mapred.output.key.comparator.class", "org.apache.hadoop.mapred.lib.KeyFieldBasedComparator",
                "mapred.text.key.partitioner.options", "-k1,1", "mapred.text.key.comparator.options", "-k2nr"))
            .splitBytes(10).input(directory + "/pairs").output(directory.resolve("spark-out")));
        assertEquals(Map.of("mr-out-0", "", "mr-out-1", "a 10 a 9 a 1.5\n", "mr-out-2", "b 1 b -2\n"),
            Texts.contents(directory.resolve("spark-out")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\t", ","})
    void aCombinerChangesNoOutput(String separator) throws Exception {
        final Path fruits = Files.createDirectory(directory.resolve("fruits"));
        for (int times = 0; times < 4; times++) {
            Files.writeString(fruits.resolve("in" + times), "fig,1\nlime,1\npear,1\n".repeat(times));
        }
        final Job job = Job.named("totals").mapperCommand("cat").reducerCommand("awk -f totals.awk").reduces(REDUCES)
            .file("src/test/resources/streaming/totals.awk").option("stream.map.output.field.separator", separator)
            .variable("READS", separator.equals(",") ? "\t" : ",").variable("WRITES", ",").input(fruits.toString());
        MapReduce.run(job.output(directory.resolve("local")));
        job.combinerCommand("awk -f totals.awk").output(directory.resolve("spark-out"));
        assertEquals(9, runOnSpark(job).recordsOut());
        assertSameOutputs();
    }

    /** Counts lines. */
    public static final class CountLines implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            output.count("lines", 1);
            output.emit(record.text().isEmpty() ? "empty" : "full", 1L);
        }
    }

    /** Counts keys, and writes each into a second output. */
    public static final class CountKeys implements Reducer<String, Long> {
        @Override
        public void reduce(String key, Iterable<Long> values, ReduceOutput output) {
            long sum = 0;
            for (final long value : values) {
                sum += value;
            }
            output.count("keys", 1);
            output.line(key, sum);
            output.named("names").line(key, "");
        }
    }

    @Test
    void countersAndNamedOutputsComeAlong() throws Exception {
        final UnaryOperator<Job> counting = job -> job.mapper(CountLines.class).reducer(CountKeys.class);
        final JobResult local = MapReduce.run(counting.apply(job("wc-typed", "local")));
        final JobResult spark = runOnSpark(counting.apply(job("wc-typed", "spark-out")));
        assertSameOutputs();
        assertEquals(local.counters(), spark.counters());
        assertEquals(local.recordsIn(), spark.counters().get("lines"));
        assertEquals(local.outputs().stream().map(Path::getFileName).toList(),
            spark.outputs().stream().map(Path::getFileName).toList());
    }

    @Test
    void theCommandsOfAJobShareHadoopsLimitOfCounters() throws Exception {
        final Job job = Job.named("counts").input(directory + "/texts/*").output(directory.resolve("spark-out"))
            .mapperCommand("seq -f reporter:counter:$mapreduce_task_partition,%g,1 61 >&2").reducerCommand("cat");
        final String told = assertThrows(JobFailedException.class, () -> runOnSpark(job)).getMessage();
        assertTrue(told.startsWith("the job has more than 120 counters"), told);
        assertTrue(Texts.allFiles(directory.resolve("spark-out")).isEmpty());
    }

    @Test
    void bytesThatAreNoTextFailTheJobWithTheirLine() throws Exception {
        Files.writeString(directory.resolve("texts/latin"), "a\n\u00e9\n", StandardCharsets.ISO_8859_1);
        assertFailsAsLocally(job("wc", "local"), job("wc", "spark-out"));
    }

    @Test
    void anotherJobsResultIsReplacedOnlyOnRequest() throws Exception {
        runOnSpark(job("grep", "spark-out"));
        assertTrue(assertThrows(InvalidJobException.class, () -> runOnSpark(job("wc", "spark-out"))).getMessage()
            .contains("give --overwrite"));
        runOnSpark(job("wc", "spark-out").overwrite(true));
        MapReduce.run(job("wc", "local"));
        assertSameOutputs();
    }

    @Test
    void outputsOfAJobWithMoreReducesDoNotStayBesideNewOnes() throws Exception {
        Files.createDirectories(directory.resolve("spark-out"));
        Files.writeString(directory.resolve("spark-out/mr-out-" + REDUCES), "old");
        assertTrue(assertThrows(InvalidJobException.class, () -> runOnSpark(job("wc", "spark-out"))).getMessage()
            .contains("give --overwrite"));
        runOnSpark(job("wc", "spark-out").overwrite(true));
        MapReduce.run(job("wc", "local"));
        assertSameOutputs();
    }

    @Test
    void hadoopsOutputsDoNotStayBesideNewOnes() throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("spark-out")).resolve("part-00000"), "old");
        assertTrue(assertThrows(InvalidJobException.class, () -> runOnSpark(job("wc", "spark-out"))).getMessage()
            .contains("holds part-00000"));
    }

    private void assertRefused(String option, UnaryOperator<Job> asking) {
        final InvalidJobException refused = assertThrows(InvalidJobException.class,
            () -> runOnSpark(asking.apply(job("wc-typed", "out"))));
        assertTrue(refused.getMessage().contains(option), refused.getMessage());
        assertEquals(1, refused.getMessage().lines().count());
        assertFalse(Files.exists(directory.resolve("out")));
    }

    @Test
    void whatIsNotKeptOnSparkIsRefusedByName() {
        assertRefused("skipRecords", job -> job.skipRecords(1));
        assertRefused("backups", Job::backups);
        assertRefused("taskTimeout", job -> job.taskTimeout(1, TimeUnit.MINUTES));
    }

    /** Throws. */
    public static final class Refuses implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            throw new IllegalStateException("not today");
        }
    }

    /** Throws at one key, when the tasks of other keys may have ended. */
    public static final class RefusesLate implements Reducer<String, Long> {
        @Override
        public void reduce(String key, Iterable<Long> values, ReduceOutput output) {
            output.line(key, "seen");
            if (key.equals("b")) {
                throw new IllegalStateException("not this key");
            }
        }
    }

    private void assertFailsAsLocally(Job local, Job spark) throws Exception {
        final String expected = assertThrows(JobFailedException.class, () -> MapReduce.run(local)).getMessage();
        final String told = assertThrows(JobFailedException.class, () -> runOnSpark(spark)).getMessage();
        assertEquals(expected.replaceFirst("^map \\d+", "map"), told.replaceFirst("^map \\d+", "map"));
        assertEquals(1, told.lines().count());
        assertTrue(Texts.allFiles(directory.resolve("spark-out")).isEmpty());
        assertTrue(Texts.allFiles(directory.resolve("spark")).isEmpty());
    }

    @Test
    void aMapperThatThrowsEndsTheJobWithItsLine() throws Exception {
        Files.writeString(directory.resolve("one"), "a line\n");
        final Function<String, Job> failing = output -> Job.named("failing").mapper(Refuses.class)
            .reducer(RefusesLate.class).values(LongCodec.class).input(directory + "/one")
            .output(directory.resolve(output));
        assertFailsAsLocally(failing.apply("local"), failing.apply("spark-out"));
    }

    @Test
    void aReducerThatThrowsEndsTheJobWithItsLineAndNothingIsPublished() throws Exception {
        Files.writeString(directory.resolve("one"), "b\n");
        assertFailsAsLocally(
            job("wc-typed", "local").input(directory + "/one").reducer(RefusesLate.class),
            job("wc-typed", "spark-out").input(directory + "/one").reducer(RefusesLate.class));
    }

    @Test
    void aMasterThatIsNoneIsSaidInOneLine() {
        final JobFailedException failed = assertThrows(JobFailedException.class,
            () -> runOnSpark(job("wc", "out"), "nowhere"));
        assertTrue(failed.getMessage().contains("nowhere"), failed.getMessage());
        assertEquals(1, failed.getMessage().lines().count());
    }
}
