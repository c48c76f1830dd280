package io.balsa.kv.labs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs the scenarios of MIT 6.824's lab 3B. An id such as 3B-02 names a {@link KvScenario} of this package. */
@DisplayName("Lab 3B: key/value service with snapshots")
class Lab3BTest {
    private static final KvScenario SPEED =
        ScriptedLab.SPEED.withMaxRaftState("3B-09", GenericLab.MAX_RAFT_STATE);
    static final List<KvScenario> SCENARIOS = List.of(SnapshotStoreLab.INSTALL, SnapshotStoreLab.SIZE,
        GenericLab.SNAPSHOTS_RESTARTS_ONE, GenericLab.SNAPSHOTS_RESTARTS_MANY, GenericLab.SNAPSHOTS_UNRELIABLE,
        GenericLab.SNAPSHOTS_RESTARTS_UNRELIABLE, GenericLab.SNAPSHOTS_ALL_FAULTS, GenericLab.SNAPSHOTS_LINEARIZABLE,
        SPEED);
    /** Lab 3A again, with a snapshot after every command. */
    static final List<KvScenario> TRIM_HARD = Lab3ATest.SCENARIOS.stream().map(Lab3BTest::trimmedHard).toList();
    static final List<KvScenario> TRIM_HARD_IN_EACH_BUILD = List.of(trimmedHard(GenericLab.ALL_FAULTS));

    private KvLabSuite suite;

    private static KvScenario trimmedHard(KvScenario scenario) {
        return scenario.withMaxRaftState("3B-10/" + scenario.id(), 1);
    }

    @BeforeEach
    void nameTheTest(TestInfo info) {
        suite = new KvLabSuite(info);
    }

    @Test
    @DisplayName("3B-01 InstallSnapshot")
    void install() throws InterruptedException {
        suite.play(SnapshotStoreLab.INSTALL);
    }

    @Test
    @DisplayName("3B-02 snapshot size")
    @Tag("system")
    void size() throws InterruptedException {
        suite.play(SnapshotStoreLab.SIZE);
    }

    /** As a file it has a head and checksums around what the simulator keeps. */
    @Test
    @DisplayName("3B-02 once more: the snapshot as a file")
    void sizeOfTheFile(@TempDir Path directory) {
        final byte[] state = SnapshotStoreLab.stateAfterSize();
        MmapStorage.format(directory, new Storage.Identity(1, 0, 1, Storage.Standing.VOTER));
        try (Storage storage = MmapStorage.open(directory, MmapConfig.defaults())) {
            final SnapshotStore.Snapshot snapshot = storage.snapshots()
                .save(1_000, 1, 1, new TreeSet<>(List.of(0, 1, 2)), out -> out.write(state));
            assertTrue(snapshot.length() <= SnapshotStoreLab.LARGEST_SNAPSHOT_BYTES, snapshot + " is too large");
        }
    }

    @Test
    @DisplayName("3B-03 restarts, one client")
    @Tag("system")
    void restartsOneClient() throws InterruptedException {
        suite.play(GenericLab.SNAPSHOTS_RESTARTS_ONE);
    }

    @Test
    @Tag("labs")
    @DisplayName("3B-04 restarts, twenty clients")
    void restartsManyClients() throws InterruptedException {
        suite.play(GenericLab.SNAPSHOTS_RESTARTS_MANY);
    }

    @Test
    @DisplayName("3B-05 unreliable net")
    @Tag("system")
    void unreliable() throws InterruptedException {
        suite.play(GenericLab.SNAPSHOTS_UNRELIABLE);
    }

    @Test
    @DisplayName("3B-06 unreliable net, restarts")
    void restartsUnreliable() throws InterruptedException {
        suite.play(GenericLab.SNAPSHOTS_RESTARTS_UNRELIABLE);
    }

    @Test
    @DisplayName("3B-07 unreliable net, restarts, partitions")
    @Tag("system")
    void allFaults() throws InterruptedException {
        suite.play(GenericLab.SNAPSHOTS_ALL_FAULTS);
    }

    @Test
    @DisplayName("3B-08 all of it, random keys: linearizable")
    @Tag("system")
    void linearizable() throws InterruptedException {
        suite.play(GenericLab.SNAPSHOTS_LINEARIZABLE);
    }

    @Test
    @DisplayName("3B-09 operations are fast enough")
    @Tag("system")
    void speed() throws InterruptedException {
        suite.play(SPEED);
    }

    @DisplayName("3B-10 lab 3A with a snapshot after every command")
    @ParameterizedTest(name = "{0}")
    @FieldSource("TRIM_HARD_IN_EACH_BUILD")
    @Tag("system")
    void trimHard(KvScenario scenario) throws InterruptedException {
        suite.play(scenario);
    }
}
