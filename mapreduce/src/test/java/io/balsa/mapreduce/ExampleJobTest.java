package io.balsa.mapreduce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.mapreduce.example.CountWords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the job that docs/mapreduce.md quotes. */
final class ExampleJobTest {
    @Test
    void theProgramCountsWords(@TempDir Path books, @TempDir Path out) throws Exception {
        Files.writeString(books.resolve("one.txt"), "raft raft\n");
        CountWords.main(new String[] {books.toString(), out.toString()});
        assertEquals("raft 2\n", String.join("", Texts.contents(out).values()));
    }

    @Test
    void theResultNamesTheOutputs(@TempDir Path books, @TempDir Path out) throws Exception {
        Files.writeString(books.resolve("one.txt"), "raft log\nraft\n");
        final JobResult result = MapReduce.run(new CountWords().define(Map.of()).input(books + "/*.txt").output(out));
        final List<String> lines = new ArrayList<>();
        for (final Path file : result.outputs()) {
            lines.addAll(Files.readAllLines(file));
        }
        assertEquals(List.of("log 1", "raft 2"), lines.stream().sorted().toList());
    }
}
