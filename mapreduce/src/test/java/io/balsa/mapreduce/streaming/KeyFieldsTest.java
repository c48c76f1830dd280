package io.balsa.mapreduce.streaming;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.mapreduce.ByteBuilder;
import io.balsa.mapreduce.HashPartitioner;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Partitioner;
import io.balsa.mapreduce.data.SequentialRun;
import io.balsa.mapreduce.hadoop.KeyRules;
import io.balsa.mapreduce.internal.JobCode;
import io.balsa.mapreduce.internal.JobSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How Hadoop's rules cut, place and order the lines of commands. */
final class KeyFieldsTest {
    private static final String PARTITIONER =
        "mapred.partitioner.class=org.apache.hadoop.mapred.lib.KeyFieldBasedPartitioner";
    private static final String COMPARATOR =
        "mapred.output.key.comparator.class=org.apache.hadoop.mapred.lib.KeyFieldBasedComparator";
    private static final String PARTITION = "mapreduce.partition.keypartitioner.options=";
    private static final String ORDER = "mapreduce.partition.keycomparator.options=";
    private static final String TWO_FIELDS = "stream.num.map.output.key.fields=2";
    private static final String DOTS = "map.output.key.field.separator=.";
    private static final String ADDRESSES = "11.12.1.2\n11.14.2.3\n11.11.4.1\n11.12.1.1\n11.14.2.2\n";

    @TempDir
    private Path dir;

    private static Map<String, String> options(String... settings) {
        return Stream.of(settings).map(setting -> setting.split("=", 2))
            .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));
    }

    private Job job(String input, String... settings) throws IOException {
        return Job.named("test").mapperCommand("cat").reducerCommand("cat").maxAttempts(1).options(options(settings))
            .input(Files.writeString(dir.resolve("in"), input).toString())
            .output(Files.createTempDirectory(dir, "out")).overwrite(true);
    }

    private static List<String> read(List<Path> files) throws IOException {
        final List<String> outputs = new ArrayList<>();
        for (final Path file : files) {
            outputs.add(Files.readString(file));
        }
        return outputs;
    }

    private static String output(Job job) throws Exception {
        return String.join("|", read(MapReduce.run(job).outputs()));
    }

    @Test
    @Tag("system")
    void theFirstFieldsChooseTheReduceAndAllAreSorted() throws Exception {
        assertEquals("|11.14.2.2\t\n11.14.2.3\t\n|11.11.4.1\t\n|11.12.1.1\t\n11.12.1.2\t\n",
            output(job(ADDRESSES, "stream.map.output.field.separator=.", "stream.num.map.output.key.fields=4", DOTS,
                PARTITIONER, PARTITION + "-k1,2").reduces(4)));
    }

    @Test
    @Tag("system")
    void keysThatCompareAsEqualKeepTheirOrderUnlessValuesAreSorted() throws Exception {
        final Job job = job(ADDRESSES, DOTS, COMPARATOR, ORDER + "-k2,2nr").reducerCommand("xargs");
        assertEquals("11.14.2.3 11.14.2.2 11.12.1.2 11.12.1.1 11.11.4.1\n", output(job));
        assertEquals("11.14.2.2 11.14.2.3 11.12.1.1 11.12.1.2 11.11.4.1\n", output(job.sortValues()));
    }

    @Test
    @Tag("system")
    void aSecondarySortHoldsAcrossMapsSpillsAndACombiner() throws Exception {
        final SplittableRandom random = new SplittableRandom(1);
        final List<String> lines = Stream.generate(() -> "k" + random.nextInt(10) + "\t"
            + BigDecimal.valueOf(random.nextInt(-2_000, 2_000), random.nextInt(3)) + "\t" + random.nextInt())
            .limit(40_000).toList();
        final Job job = job(String.join("\n", lines), TWO_FIELDS, PARTITIONER, PARTITION + "-k1,1", COMPARATOR,
            ORDER + "-k1,1r -k2,2n").reduces(2).splitBytes(500_000).taskMemory(JobSpec.MIN_TASK_MEMORY);
        final String expected = Stream.of(1, 0).map(parity -> lines.stream()
            .filter(line -> line.charAt(1) % 2 == parity)
            .sorted(Comparator.<String, Character>comparing(line -> line.charAt(1)).reversed()
                .thenComparing(line -> new BigDecimal(line.split("\t", -1)[1])))
            .collect(Collectors.joining("\n", "", "\n"))).collect(Collectors.joining("|"));
        assertEquals(expected, output(job));
        assertEquals(expected, output(job.combinerCommand("cat")));
    }

    @Test
    @Tag("system")
    void aCombinerReadsInTheComparatorsOrderAndIsCutAsAReducer() throws Exception {
        assertEquals("a\t9 a 10\n", output(job("a\t10\na\t9\n", TWO_FIELDS, COMPARATOR, ORDER + "-k2n")
            .combinerCommand("xargs | sed 's/ /\t/'")));
        assertEquals("a.b\t1\na.c\t2\n", output(job("a.c.2\na.b.1\na.c.2\n", TWO_FIELDS,
            "stream.map.output.field.separator=.").combinerCommand("uniq")));
    }

    @Test
    @Tag("system")
    void eachSeparatorStandsWhereHadoopPutsIt() throws Exception {
        final String comma = "mapreduce.output.textoutputformat.separator=,";
        assertEquals("a\tb:c\n", output(job("a::b:c", "stream.map.output.field.separator=::")));
        assertEquals("a=b\tc\n", output(job("a\tb\tc", "stream.reduce.input.field.separator==")));
        assertEquals("a;b\tc\t\n", output(job("a;b;c", "stream.reduce.output.field.separator=;",
            "stream.num.reduce.output.key.fields=2")));
        assertEquals("a,b\tc\n", output(job("a\tb\tc", TWO_FIELDS, comma)));
        assertEquals("a\tb,c\n", output(job("a\tb\tc", TWO_FIELDS, comma)
            .reducerCommand("org.apache.hadoop.mapred.lib.IdentityReducer")));
        assertEquals("a\tb,c\nd\n", output(job("a\tb\tc\nd", TWO_FIELDS, comma).reduces(0)));
        assertEquals("a:b\nc:\n", output(job("a\tb\nc", "mapred.input.format.class=KeyValueTextInputFormat")
            .mapperCommand("tr '\t' :").reduces(0)));
    }

    @Test
    @Tag("system")
    void aCarriageReturnEndsALineOfEveryCommand() throws Exception {
        final String returns = "printf 'b\\t1\\r\\na\\rc\\r\\n'";
        assertEquals("a\t\nb\t1\nc\t\n", output(job("x").mapperCommand(returns)));
        assertEquals("a\t\nb\t1\nc\t\n", output(job("x").combinerCommand(returns)));
        assertEquals("b\t1\na\nc\n", output(job("x").reducerCommand(returns)));
        assertEquals("b\t1\na\nc\n", output(job("x").mapperCommand(returns).reduces(0)));
        assertEquals("b\t1\r\na\rc\r\n", output(job("x").reducerCommand(returns).encoding(JobSpec.NO_ENCODING)));
        assertEquals("a\rc\r\t\nb\t1\r\n",
            output(job("x").mapperCommand(returns).combinerCommand("cat").encoding(JobSpec.NO_ENCODING)));
    }

    /** The manual names both as differences from Hadoop, which gives "0" and two lines. */
    @Test
    @Tag("system")
    void anEmptyFileStartsAMapperAndAFileNamedTwiceIsReadOnce() throws Exception {
        assertEquals("0\t\n", output(job("").mapperCommand("echo 0")));
        assertEquals("a\t\n", output(job("a").input(dir.resolve("in").toString())));
    }

    @Test
    void aLineEndMayLieAcrossTwoReads() {
        final byte[] written = "a\r\n\r\r\n\nb\r".getBytes(UTF_8);
        for (int size = 1; size <= written.length; size++) {
            final ByteArrayOutputStream taken = new ByteArrayOutputStream();
            final LineEnds ends = new LineEnds(taken::writeBytes);
            for (int from = 0; from < written.length; from += size) {
                ends.take(Arrays.copyOfRange(written, from, Math.min(from + size, written.length)));
            }
            assertEquals("a\n\n\n\nb\n", taken.toString(UTF_8));
        }
    }

    @Test
    @Tag("system")
    void aJobOfAnEarlierVersionKeepsItsRules() throws Exception {
        final JobSpec former = job("x", "mapred.input.format.class=TextInputFormat")
            .mapperCommand("printf 'a\\r\\n'").reducerCommand("cat; printf 'end\\r\\n'").reduces(2).spec()
            .withoutHadoopRules();
        assertEquals(List.of("a\r\t\nend\r\n", "end\r\n"),
            read(new SequentialRun(former).run().outputs()).stream().sorted().toList());
        try (JobCode code = JobCode.load(former)) {
            final Partitioner partitioner = code.partitioner();
            assertEquals(HashPartitioner.class, partitioner.getClass());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"-n | -10 -9.5 -9.25 -9 -.1 0 .01 0.1 1 1.05 1.5 09 10 99999999999999999999",
        "-nr | 10 9 0 -1", "-r | b ab a", "-k2,2 | z y__1 x_a_2 w_a\u0000 v_ab u_\u00ff", "-k2,2r | x_ab y_a z",
        "-k1.2,1.3 | zaaz yaba", "-r -k1,1n -k 2 | 2_b 2_a 10_c", "-k2n,2 -k1,1r | b_1 a_1 c_2",
        "-k1.5,1 | abc _xxxxx a_xxxx ab_xxx abcd_x abcde", "-k3,1r | a__z a_b_y a_bb_x a"})
    void sortKeysAscend(String order, String keys) {
        final KeyRules rules = KeyRules.of(options(COMPARATOR, ORDER + order, "map.output.key.field.separator=_"));
        byte[] before = {};
        for (final String key : keys.split(" ", -1)) {
            final ByteBuilder encoded = new ByteBuilder(1);
            SortKeys.append(rules.order(), ("_" + key + "_1").getBytes(ISO_8859_1), 1, 1 + key.length(), encoded);
            final byte[] bytes = Arrays.copyOf(encoded.array(), encoded.length());
            assertEquals(-1, Integer.signum(Arrays.compareUnsigned(before, bytes)), key);
            before = bytes;
        }
    }

    /** The numbers are those that the partitioners of Hadoop 3.5.0 give for 1,000 reduces. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"a=b | c=d | 616", PARTITIONER + " | a=b | 116",
        PARTITIONER + " | " + PARTITION + "-k2,2 -k1.2,1.3 -k9 | 282",
        PARTITIONER + " | num.key.fields.for.partition=2 | 693"})
    void aKeyGoesToTheReduceThatHadoopChooses(String partitioner, String fields, int reduce) {
        final byte[] key = "gr\u00fcn.12.x".getBytes(UTF_8);
        assertEquals(reduce, KeyRules.of(options(partitioner, fields, DOTS)).reduceOf(key, 0, key.length, 1_000));
    }
}
