package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import io.balsa.typed.Notebook.Entry;
import io.balsa.typed.Notebook.Note;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the directory of a typed member of each older commit, and writes the same CBOR. */
class RecordedNotebookTest {
    private static final Path RECORDED = Path.of("src/test/resources");

    @Test
    void valuesAreWrittenAsBefore() throws IOException {
        assertEquals(Files.readAllLines(RECORDED.resolve("98f7ee6/values.txt")), Notebook.written());
    }

    @Test
    void exactValuesAreWrittenAndReadAsBefore() throws IOException {
        assertEquals(Files.readAllLines(RECORDED.resolve("fcb8a450/values.txt")), ExactValues.written());
    }

    @ParameterizedTest
    @ValueSource(strings = {"98f7ee6", "fcb8a450", "5df88623", "b8e52cdb", "25bf9b79", "e4ef2f68", "7d278b01",
        "c795d7e9", "d2ab1c2f", "89ba38e8", "4245c61a"})
    @Tag("system")
    void valuesTimesAndSessionsComeBackFromSnapshotAndLog(String commit, @TempDir Path dir) throws IOException {
        try (InputStream archive = Files.newInputStream(RECORDED.resolve(commit + "/member"))) {
            DirectoryArchive.unpack(archive, dir);
        }
        final Notebook book = new Notebook();
        final List<Entry> expected = new ArrayList<>();
        try (TypedNode<Note, Entry> node = TypedNode.start(BalsaNode.development(dir.resolve("0")), book)) {
            for (final String line : Files.readAllLines(dir.resolve("sessions-and-times"))) {
                final Note note = Notebook.NOTES.get(expected.size() % Notebook.NOTES.size());
                expected.add(new Entry(Long.parseLong(line.split(" ")[1]), note));
                final CommandId id = new CommandId(Long.parseLong(line.split(" ")[0]), 1);
                assertEquals(expected.getLast(), node.submit(id, note, PATIENCE).orElseThrow(), "a kept reply");
            }
            assertEquals(2 * Notebook.NOTES.size(), expected.size());
            expected.add(node.submit(new Note.Blank(), PATIENCE).orElseThrow());
            assertEquals(expected, node.read(book::snapshot, PATIENCE).entries());
        }
    }
}
