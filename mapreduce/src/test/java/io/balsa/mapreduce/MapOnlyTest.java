package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.mapreduce.samples.WordCount;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In a job without reduces, each map writes an output. */
final class MapOnlyTest {
    @TempDir
    private Path dir;

    /** Emits a line's number without a value, and then twice that number with one. */
    public static final class Doubles implements Mapper<Long, String> {
        @Override
        public void map(InputRecord record, MapOutput<Long, String> output) {
            output.emit(record.position(), "");
            output.emit(2 * Long.parseLong(record.text()), "doubled");
        }
    }

    private Job over(Job job, String... files) throws IOException {
        for (int i = 0; i < files.length; i++) {
            job.input(Files.writeString(dir.resolve("in" + i), files[i]).toString());
        }
        return job.reduces(0).maxAttempts(1).output(dir.resolve("out"));
    }

    private Map<String, String> outputs() throws IOException {
        return Texts.contents(dir.resolve("out"));
    }

    @Test
    @Tag("system")
    void pairsStayInTheirOrderUncombined() throws Exception {
        final Job job = over(new WordCount().define(Map.of()), "b a b", "", "c");
        assertEquals(Levels.PACKED_JOBS, job.spec().firstLevel());
        final JobResult result = MapReduce.run(job);
        assertEquals(Map.of("mr-out-0", "b 1\na 1\nb 1\n", "mr-out-1", "", "mr-out-2", "c 1\n"), outputs());
        assertEquals(dir.resolve("out/mr-out-2"), result.outputs().getLast());
        assertTrue(Files.exists(dir.resolve("out/_SUCCESS")));
    }

    @Test
    @Tag("system")
    void aJobNeedsNoReducerAndASkippedRecordLeavesNoLine() throws Exception {
        MapReduce
            .run(over(Job.named("doubles").mapper(Doubles.class).keys(LongCodec.class).skipRecords(1), "4\nx\n-1"));
        assertEquals(Map.of("mr-out-0", "0\n8 doubled\n4\n-2 doubled\n"), outputs());
    }

    @Test
    @Tag("system")
    void aCommandsLinesStayAsTheyAreAlsoInTheLab() throws Exception {
        final Job job = over(Job.named("upper").mapperCommand("tr a-z A-Z"), "z\t\ny\tx\n\nno tab");
        MapReduce.run(job);
        assertEquals(Map.of("mr-out-0", "Z\t\nY\tX\n\nNO TAB\n"), outputs());
        MapReduce.run(job.lab());
        assertEquals(Map.of("mr-out-0", "Z\t\nY\tX\n\nNO TAB\n"), outputs());
    }

    @Test
    @Tag("slow")
    void eachOfThePackedFilesOfAMapHasItsOwnCommand() throws Exception {
        final Path in = Files.createDirectory(dir.resolve("in"));
        for (int i = 1000; i < 2100; i++) {
            Files.writeString(in.resolve("f" + i), i < 1002 ? "line\n" : "");
        }
        MapReduce.run(over(Job.named("names").mapperCommand("echo \"${map_input_file##*/}\"").input(in.toString())));
        assertTrue(outputs().get("mr-out-0").startsWith("f1000\nf1001\nf1002\n"), "an empty file has one too");
        assertEquals(1100, outputs().values().stream().flatMap(String::lines).distinct().count());
    }

    @Test
    @Tag("system")
    void aFailureOfOneMapPublishesNothing() throws Exception {
        final Job job = over(Job.named("picky").mapperCommand("grep good"), "good", "bad", "good");
        assertThrows(JobFailedException.class, () -> MapReduce.run(job));
        assertEquals(List.of(), Texts.allFiles(dir.resolve("out")));
    }

    @Test
    @Tag("slow")
    void outputsOfMoreMapsAreRemoved() throws Exception {
        MapReduce.run(over(new WordCount().define(Map.of()), "a", "b"));
        final Job fewer = over(new WordCount().define(Map.of()), "c").overwrite(true);
        MapReduce.run(fewer);
        assertEquals(Map.of("mr-out-0", "c 1\n"), Texts.contents(dir.resolve("out")));
    }
}
