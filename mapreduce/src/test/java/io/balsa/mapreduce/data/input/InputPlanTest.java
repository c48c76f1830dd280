package io.balsa.mapreduce.data.input;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.MapOutput;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Mapper;
import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.worker.LocalRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small files share maps, and no mapper can tell. */
final class InputPlanTest {
    private static final String FOLDER = "mem://host/in";

    @TempDir
    private Path dir;

    /** One folder of files of two bytes. */
    private record ManyFiles(int count) implements InputFiles {
        @Override
        public Optional<Status> status(String name) {
            return name.equals(FOLDER) ? Optional.of(new Status(name, Kind.FOLDER, 0, 0)) : Optional.empty();
        }

        @Override
        public List<Status> list(String folder) {
            return IntStream.range(0, count).mapToObj(i -> new Status(name(count - 1 - i), Kind.FILE, 2, 0)).toList();
        }

        @Override
        public InputStream open(String file, long position) {
            return new ByteArrayInputStream(new byte[] {'x', '\n'});
        }

        @Override
        public String realName(String name) {
            return name;
        }

        static String name(int number) {
            return FOLDER + "/" + (100_000 + number);
        }
    }

    private InputPlan plan(Job job, int files) {
        return InputPlan.of(job.input(FOLDER + "/*").spec(), dir, new ManyFiles(files));
    }

    private static Job wordCount() {
        return new WordCount().define(Map.of());
    }

    @Test
    @Tag("slow")
    void seventyThousandFilesShareAFewMapsInTheOrderOfTheirNames() {
        final InputPlan plan = plan(wordCount().splitBytes(1 << 30), 70_000);
        assertEquals(65, plan.maps().size());
        assertEquals(IntStream.range(0, 70_000).mapToObj(ManyFiles::name).toList(),
            plan.splits().stream().map(Split::file).toList());
        assertEquals(70_000, plan.files());
        assertEquals(140_000, plan.bytes());
    }

    @Test
    void fewFilesSmallSplitsAndTheLabKeepAMapForEachFile() {
        assertEquals(1024, plan(wordCount(), 1024).maps().size());
        assertEquals(2000, plan(wordCount().splitBytes(4096), 2000).maps().size());
        assertEquals(2000, plan(wordCount().lab(), 2000).maps().size());
    }

    @Test
    void aMapsInputTravelsAsBytes() throws Exception {
        final MapInput input = plan(wordCount(), 2000).maps().getFirst();
        assertEquals(input, MapInput.decode(input.encode()));
    }

    /** Emits its file's name with the number of its lines, and throws on a line that says so. */
    public static final class LinesOfFile implements Mapper<String, Long> {
        private String name = "";
        private long lines;

        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            if (record.text().startsWith("bad")) {
                throw new IllegalArgumentException("a bad line");
            }
            name = record.name();
            lines++;
        }

        @Override
        public void close(MapOutput<String, Long> output) {
            output.emit(name, lines);
        }
    }

    @Test
    @Tag("system")
    void eachPackedFileHasItsOwnMapperNameSkipsAndWarningOnEveryEngine() throws Exception {
        final Path in = Files.createDirectory(dir.resolve("in"));
        final int files = 1100;
        for (int i = 0; i < files; i++) {
            Files.writeString(in.resolve("f" + (1000 + i)), i < 40 ? "x\nbad\u00e9\ny\n" : "x\ngoodx\n",
                StandardCharsets.ISO_8859_1);
        }
        final String expected =
            IntStream.range(0, files).mapToObj(i -> "f" + (1000 + i) + " 2\n").collect(Collectors.joining());
        final Job job = wordCount().mapper(LinesOfFile.class).format(InputFormat.LINES).input(in.toString())
            .taskMemory(4 << 20).output(dir.resolve("out"));

        final LocalRun.End lenient = LocalRun.run(job.skipRecords(1).spec().withoutStrictRules(), new Tasks(),
            TaskThreads.platform(2), status -> {});
        assertEquals(expected, Files.readString(dir.resolve("out/mr-out-0")));
        final List<String> warnings = lenient.status().warnings();
        assertEquals(4, warnings.size());
        assertTrue(warnings.getFirst().startsWith(in + "/f1000, line 2 has bytes"), warnings::toString);
        assertEquals("the like holds for 37 more files", warnings.getLast());

        final JobResult local = MapReduce.run(job.encoding("ISO-8859-1").overwrite(true));
        assertEquals(expected, Files.readString(local.outputs().getFirst()));
        assertEquals(40, local.skipped().size());

        final JobResult sequential = MapReduce.runSequentially(job.skipRecords(40));
        assertEquals(expected, Files.readString(sequential.outputs().getFirst()));
        final ByteArrayOutputStream lines = new ByteArrayOutputStream();
        final JobResult inMemory = MapReduce.runInMemory(job, lines);
        assertEquals(expected, lines.toString(StandardCharsets.UTF_8));
        for (final JobResult result : List.of(local, sequential, inMemory)) {
            assertEquals(files, result.inputFiles());
            assertEquals(40 * 9 + (files - 40) * 8, result.inputBytes());
        }
    }
}
