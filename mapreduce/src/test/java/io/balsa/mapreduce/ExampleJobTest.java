package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the jobs that docs/mapreduce.md quotes. */
public final class ExampleJobTest {
    public static final class Words implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            for (String word : record.text().split(" ", -1)) {
                output.emit(word, 1L);
            }
        }
    }

    public static final class CountWords implements JobDefinition {
        @Override
        public Job define(Map<String, String> options) {
            return Job.named("words").mapper(Words.class).combiner(LongSum.class).reducer(SumReducer.class)
                .values(LongCodec.class).reduces(4);
        }
    }

    @Test
    void aDefinitionNeedsOnlyInputAndOutput(@TempDir Path books, @TempDir Path out) throws Exception {
        Files.writeString(books.resolve("one.txt"), "raft raft\n");
        MapReduce.run(new CountWords().define(Map.of()).input(books.toString()).output(out));
        assertEquals("raft 2\n", String.join("", Texts.contents(out).values()));
    }

    @Test
    void countsWords(@TempDir Path books, @TempDir Path out) throws Exception {
        Files.writeString(books.resolve("one.txt"), "raft log\nraft\n");
        JobResult result = MapReduce.run(Job.named("words")
            .mapper(Words.class).combiner(LongSum.class).reducer(SumReducer.class).values(LongCodec.class)
            .input(books + "/*.txt").reduces(10).output(out));
        final List<String> lines = new ArrayList<>();
        for (final Path file : result.outputs()) {
            lines.addAll(Files.readAllLines(file));
        }
        assertEquals(List.of("log 1", "raft 2"), lines.stream().sorted().toList());
    }
}
