package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

import io.balsa.node.BalsaNode;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the groups in which former releases wrote snapshots of a {@link Depot} at a founding and at a stop. */
@ParameterizedClass
@ValueSource(strings = {"c795d7e9", "d2ab1c2f", "89ba38e8", "4245c61a"})
@Tag("system")
class RecordedDepotTest {
    @Parameter
    private String commit;

    @ParameterizedTest(name = "{0}")
    @CsvSource({"founded, 0, 2", "stopped, 130, 0", "restarted, 130, 2"})
    void aGroupStartsFromItsSnapshotAndTakesMoreWrites(String group, int inSnapshot, int inLog, @TempDir Path dir)
        throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources", commit, "depots"))) {
            DirectoryArchive.unpack(archive, dir);
        }
        final int parcels = inSnapshot + inLog;
        final Depot depot = new Depot();
        try (TypedNode<Depot.Parcel, Integer> node =
            TypedNode.start(BalsaNode.development(dir.resolve(group)), depot)) {
            assertHolds(parcels, node, depot);
            assertEquals(inLog, node.read(() -> depot.applied, PATIENCE), "the snapshot holds the other parcels");
            assertTrue(node.raft().status().snapshots().index() > inSnapshot);
            assertEquals(0, node.raft().status().snapshots().taken(), "the snapshot is the recorded one");
            assertEquals(parcels + 1, node.submit(Depot.Parcel.of(parcels), PATIENCE).orElseThrow());
        }
        final Depot restarted = new Depot();
        try (TypedNode<Depot.Parcel, Integer> node =
            TypedNode.start(BalsaNode.development(dir.resolve(group)), restarted)) {
            assertHolds(parcels + 1, node, restarted);
        }
    }

    private static void assertHolds(int parcels, TypedNode<?, ?> node, Depot depot) {
        final Depot.State state = node.read(depot::snapshot, PATIENCE);
        assertEquals(IntStream.range(0, parcels).boxed().toList(), state.numbers());
        assertEquals((long) parcels * Depot.PARCEL_BYTES, state.bytes());
        assertEquals(1, node.read(() -> depot.version, PATIENCE));
    }
}
