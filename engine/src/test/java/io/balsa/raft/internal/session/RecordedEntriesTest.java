package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Reads and writes the short headers and the close of a session as commit 5df88623 did. */
final class RecordedEntriesTest {
    @Test
    void theyAreWrittenAndReadAsBefore() throws IOException {
        final List<String> recorded = Files.readAllLines(Path.of("src/test/resources/5df88623/entries.txt")).stream()
            .map(line -> line.replaceFirst("^level \\d ", "")).toList(); // that commit's rule for leaders, and no field
        assertEquals(recorded, LevelEightEntries.read(recorded.getFirst()), "read");
        assertEquals(recorded, LevelEightEntries.written(), "written");
    }
}
