package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the job that docs/mapreduce.md quotes. */
public final class ExampleJobTest {
    public static final class Words implements Mapper<String, Long> {
        @Override
        public void map(InputRecord record, MapOutput<String, Long> output) {
            for (String word : record.text().split(" ", -1)) {
                output.emit(word, 1L);
            }
        }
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
