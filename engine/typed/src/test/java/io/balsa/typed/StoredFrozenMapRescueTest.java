package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.typed.StoredFrozenMapMachineTest.move;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;

import io.balsa.node.BalsaNode;
import io.balsa.node.Rescue;
import io.balsa.node.Restore;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.StoredFrozenMapMachineTest.Move;
import io.balsa.typed.StoredFrozenMapMachineTest.Stock;
import io.balsa.typed.StoredFrozenMapMachineTest.Store;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class StoredFrozenMapRescueTest {
    @Test
    void aRescueKeepsTheSnapshotAndTheEntriesAfterIt(@TempDir Path dir) {
        final Map<Integer, String> alone = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
        final Path survivor = dir.resolve("survivor");
        final SplittableRandom random = new SplittableRandom(1);
        final Store model = new Store();
        try (TypedNode<Move, Stock> node =
            TypedNode.start(BalsaNode.of(0, alone, survivor).cluster("store").bootstrap(true), new Store())) {
            for (int i = 0; i < 40; i++) {
                final Move move = move(random);
                assertEquals(model.apply(move), node.submit(move, PATIENCE).orElseThrow());
                if (i == 20) {
                    node.raft().takeSnapshot().join();
                }
            }
        }

        final Path backup =
            TypedNode.rescue(Rescue.of(survivor).oldMembersAreStopped(true), dir.resolve("backup"), new Store()).file();
        final Path restored = dir.resolve("restored");
        final long clusterId = Restore.of(backup, alone).into(Map.of(0, restored)).clusterId();
        final Store store = new Store();
        try (TypedNode<Move, Stock> node =
            TypedNode.start(BalsaNode.of(0, alone, restored).clusterId(clusterId), store)) {
            assertEquals(model.snapshot(), node.read(store::snapshot, PATIENCE));
            assertEquals(model.stateHash(), node.read(store::stateHash, PATIENCE));
        }
    }
}
