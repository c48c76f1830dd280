package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens the groups that 2.0.0 founded with a first state, and those whose founding it left unfinished. */
@Tag("system")
class RecordedFoundingsTest {
    private final List<TypedNode<Hall.Booking, Boolean>> nodes = new ArrayList<>();
    @TempDir
    private Path dir;

    @AfterEach
    void stop() {
        nodes.forEach(TypedNode::close);
    }

    /** The first {@code stored} founders have a snapshot, so only the others are given the data again. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({"waiting, 0", "waiting-hash, 0", "unstored, 0", "unstored-hash, 0", "partly-stored, 1",
        "partly-stored-hash, 1", "served, 3", "served-hash, 3"})
    void eachFounderHasTheFirstStateAndTakesCommands(String name, int stored) throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources/4245c61a/foundings"))) {
            DirectoryArchive.unpack(archive, dir);
        }
        final Path group = dir.resolve(name);
        final List<Hall> halls = new ArrayList<>();
        for (int id = 0; id < Hall.FOUNDERS; id++) {
            halls.add(id < stored ? Hall.of(group) : Hall.of(group).loaded());
            nodes.add(TypedNode.start(Hall.founder(group, id), halls.get(id)));
        }
        final Hall expected = new Hall().loaded();
        final int recorded = stored == Hall.FOUNDERS ? Hall.BOOKINGS : 0;
        for (int number = 0; number < recorded; number++) {
            expected.apply(Hall.Booking.of(number));
        }

        final Hall.Booking next = Hall.Booking.of(recorded);
        assertEquals(expected.apply(next), nodes.getFirst().submit(next, PATIENCE).orElseThrow());
        for (int id = 0; id < Hall.FOUNDERS; id++) {
            assertEquals(expected.contents(), nodes.get(id).read(halls.get(id)::contents, PATIENCE), "at member " + id);
        }
    }
}
