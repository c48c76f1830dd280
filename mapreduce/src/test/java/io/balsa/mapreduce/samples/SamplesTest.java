package io.balsa.mapreduce.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.cli.Samples;
import io.balsa.mapreduce.internal.JobSpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every sample against the sequential run, byte for byte, in memory that holds all and in the least there can be. */
final class SamplesTest {
    @TempDir
    private static Path directory;
    private static Path texts;

    @BeforeAll
    static void writeTexts() throws Exception {
        texts = directory.resolve("texts");
        Texts.write(texts, 7, 7, 30_000);
        Files.writeString(texts.resolve("empty.txt"), "");
        Files.writeString(texts.resolve("odd.txt"), "\n\n  A\u0000b\u00c0\ud83d\ude00 x\r\r\n\t\u4e2d\u6587 last");
        Files.write(directory.resolve("noutf"), new byte[] {'a', (byte) 0xc3, 'b', ' ', (byte) 0xed, (byte) 0xa0,
            (byte) 0x80, 'c', (byte) 0xe4, (byte) 0xb8, '\n', (byte) 0xff, (byte) 0x80, 'd', (byte) 0xf0, (byte) 0x9f});
    }

    private static Job job(String name, Map<String, String> options, String output) {
        return Samples.named(name).orElseThrow().define(options).input(texts + "/*").reduces(5)
            .output(directory.resolve(output));
    }

    @ParameterizedTest
    @CsvSource({"wc,words,letters", "wc,words,spaces", "wc-typed,,", "wc-lab,,", "indexer,,", "grep,pattern,[ab]c.*d",
        "sort,,", "inverted-index,,"})
    @Tag("system")
    void isTheSequentialRunByteForByteHoweverLittleMemoryItHas(String name, String option, String value)
        throws Exception {
        final Map<String, String> options = option == null ? Map.of() : Map.of(option, value);
        final String id = name + value;
        final JobResult expected = MapReduce.runSequentially(job(name, options, id + "-sequential"));
        final Map<String, String> reference = Texts.contents(directory.resolve(id + "-sequential"));
        assertEquals(5, reference.size());
        assertFalse(String.join("", reference.values()).isEmpty());

        final boolean whole = job(name, options, id).spec().format() == InputFormat.WHOLE_FILES;
        for (final long memory : new long[] {whole ? 4 * JobSpec.MIN_TASK_MEMORY : JobSpec.MIN_TASK_MEMORY, 64 << 20}) {
            final Path out = directory.resolve(id + memory);
            final JobResult result = MapReduce.run(
                job(name, options, id + memory).taskMemory(memory)
                    .splitBytes(memory == JobSpec.MIN_TASK_MEMORY ? 1_000_000 : 100_000));
            assertEquals(reference, Texts.contents(out), name + " in " + memory);
            assertEquals(expected.counters(), result.counters());
            assertEquals(expected.recordsOut(), result.recordsOut());
            // Nothing is left of what was in between.
            assertEquals(reference.size(), Texts.allFiles(out).size());
        }
    }

    private static Job overNoText(String name, String output) {
        return Samples.named(name).orElseThrow().define(Map.of()).input(directory + "/noutf")
            .output(directory.resolve("noutf-" + output));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wc", "wc-typed", "wc-lab", "indexer", "grep", "top-k", "inverted-index"})
    void aSampleOfTextFailsAtOtherBytes(String name) {
        final String message =
            assertThrows(JobFailedException.class, () -> MapReduce.runSequentially(overNoText(name, name)))
                .getMessage();
        assertTrue(message.contains("noutf, line 1 has bytes that are not UTF-8"), message);
    }

    @Test
    @Tag("system")
    void sortAndJobsWithoutAnEncodingTakeAnyBytes() throws Exception {
        assertEquals(Files.readString(directory.resolve("noutf"), StandardCharsets.ISO_8859_1) + "\n", Files.readString(
            MapReduce.run(overNoText("sort", "sorted")).outputs().getFirst(), StandardCharsets.ISO_8859_1));
        for (final String name : List.of("wc", "wc-typed", "wc-lab")) {
            assertEquals("a 1\nb 1\nc 1\nd 1\n",
                Files.readString(MapReduce.run(overNoText(name, "raw-" + name).encoding("none")).outputs().getFirst()));
        }
    }

    @Test
    @Tag("system")
    void theThreeWordCountsAgree() throws Exception {
        MapReduce.run(job("wc", Map.of(), "a"));
        MapReduce.run(job("wc-typed", Map.of(), "b"));
        MapReduce.run(job("wc-lab", Map.of(), "c"));
        assertEquals(Texts.contents(directory.resolve("a")), Texts.contents(directory.resolve("b")));
        assertEquals(Texts.contents(directory.resolve("a")), Texts.contents(directory.resolve("c")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"letters", "spaces"})
    @Tag("system")
    void aCountInMemoryIsTheCountWithFiles(String words) throws Exception {
        final ByteArrayOutputStream lines = new ByteArrayOutputStream();
        MapReduce.runInMemory(job("wc", Map.of("words", words), "unused"), lines);
        MapReduce.run(job("wc", Map.of("words", words), "m" + words));
        assertEquals(String.join("", Texts.contents(directory.resolve("m" + words)).values()),
            lines.toString(StandardCharsets.ISO_8859_1));
        assertFalse(Files.exists(directory.resolve("unused")));
    }

    @Test
    @Tag("system")
    void countsWhatIsThere() throws Exception {
        Files.writeString(directory.resolve("small.txt"), "b a\nb, c-b 'a\n");
        MapReduce.run(Samples.named("wc").orElseThrow().define(Map.of()).input(directory + "/small.txt")
            .output(directory.resolve("small")));
        assertEquals(Map.of("mr-out-0", "a 2\nb 3\nc 1\n"), Texts.contents(directory.resolve("small")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wc", "wc-typed"})
    @Tag("system")
    void aMarkBelongsToItsLetterExceptInTheLab(String sample) throws Exception {
        final Path text = Files.writeString(directory.resolve("marks.txt"),
            "\u092d\u093e\u0937\u093e re\u0301sume\u0301 1\u20e3");
        final Job job = Samples.named(sample).orElseThrow().define(Map.of()).input(text.toString())
            .output(directory.resolve("marks")).overwrite(true);
        assertEquals("re\u0301sume\u0301 1\n\u092d\u093e\u0937\u093e 1\n",
            Files.readString(MapReduce.run(job).outputs().getFirst()));
        assertEquals("re\u0301sume\u0301 1\n\u092d\u093e\u0937\u093e 1\n",
            Files.readString(MapReduce.runSequentially(job).outputs().getFirst()));
        assertEquals("re 1\nsume 1\n\u092d 1\n\u0937 1\n",
            Files.readString(MapReduce.run(job.lab()).outputs().getFirst()));
    }

    @Test
    @Tag("system")
    void tellsWhereWordsAre() throws Exception {
        Files.writeString(directory.resolve("two.txt"), "x yy\nx x\n");
        MapReduce.run(Samples.named("inverted-index").orElseThrow().define(Map.of()).input(directory + "/two.txt")
            .output(directory.resolve("where")));
        assertEquals(Map.of("mr-out-0", "x two.txt:0,5,7\nyy two.txt:2\n"), Texts.contents(directory.resolve("where")));
    }

    @Test
    @Tag("system")
    void sortedOutputsOneAfterTheOtherAreAllLinesInOrder() throws Exception {
        MapReduce.run(job("sort", Map.of(), "sorted").splitBytes(50_000));
        final List<String> lines = new ArrayList<>();
        for (int reduce = 0; reduce < 5; reduce++) {
            lines.addAll(latin(directory.resolve("sorted/mr-out-" + reduce)));
        }
        assertEquals(lines.stream().sorted().toList(), lines);
        assertTrue(lines.size() > 1_000);
    }

    @Test
    @Tag("system")
    void sortedOutputsAreInOrderAsAShellNamesThem() throws Exception {
        MapReduce.run(job("sort", Map.of(), "shell").reduces(23));
        final List<String> lines = Texts.contents(directory.resolve("shell")).values().stream().flatMap(String::lines)
            .toList(); // by name
        assertEquals(lines.stream().sorted().toList(), lines);
        assertEquals(23, Texts.contents(directory.resolve("shell")).size());
    }

    @Test
    @Tag("system")
    void filesOfOneNameStayTwo() throws Exception {
        for (final String name : List.of("one/a/notes.txt", "one/b/notes.txt")) {
            Files.createDirectories(directory.resolve(name).getParent());
            Files.writeString(directory.resolve(name), "x");
        }
        for (final String sample : List.of("indexer", "inverted-index", "grep")) {
            MapReduce.run(Samples.named(sample).orElseThrow().define(Map.of()).input(directory + "/one")
                .output(directory.resolve("names-" + sample)));
        }
        assertEquals("x 2 a/notes.txt,b/notes.txt\n", Files.readString(directory.resolve("names-indexer/mr-out-0")));
        assertEquals("x a/notes.txt:0 b/notes.txt:0\n",
            Files.readString(directory.resolve("names-inverted-index/mr-out-0")));
        assertEquals("a/notes.txt:0:x\nb/notes.txt:0:x\n", Files.readString(directory.resolve("names-grep/mr-out-0")));
    }

    @Test
    @Tag("system")
    void findsTheGreatestCounts() throws Exception {
        MapReduce.run(job("wc", Map.of(), "counts"));
        final Map<String, String> counts = Texts.contents(directory.resolve("counts"));
        MapReduce.run(Samples.named("top-k").orElseThrow().define(Map.of("k", "7"))
            .input(directory + "/counts/mr-out-*").output(directory.resolve("top")).reduces(4)
            .splitBytes(3_000));

        final Map<String, Long> all = new TreeMap<>();
        counts.values().stream().flatMap(String::lines).map(line -> line.split(" "))
            .forEach(pair -> all.put(pair[0], Long.parseLong(pair[1])));
        final String expected = all.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry.comparingByKey()))
            .limit(7).map(entry -> entry.getKey() + " " + entry.getValue() + "\n").collect(Collectors.joining());
        assertEquals(Map.of("mr-out-0", expected), Texts.contents(directory.resolve("top")));
    }

    private static List<String> latin(Path file) throws Exception {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.toList();
        }
    }
}
