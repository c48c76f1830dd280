package io.balsa.raft.labs;

import io.balsa.raft.testkit.lab.LabScenario;
import io.balsa.raft.testkit.lab.SnapshotLab;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

@DisplayName("Lab 2D: log compaction")
class Lab2DTest {
    private LabSuite suite;

    @BeforeEach
    void nameTheTest(TestInfo info) {
        suite = new LabSuite(info);
    }

    @Test
    void everyScenarioWithAFewSeeds() throws InterruptedException {
        for (final LabScenario scenario : SnapshotLab.ALL) {
            suite.playAFewSeeds(scenario);
        }
    }

    @Test
    @DisplayName("2D-01 snapshots basic")
    @Tag("system")
    void basic() throws InterruptedException {
        suite.play(SnapshotLab.BASIC);
    }

    @Test
    @DisplayName("2D-02 install snapshots, disconnect")
    @Tag("system")
    void installDisconnect() throws InterruptedException {
        suite.play(SnapshotLab.INSTALL_DISCONNECT);
    }

    @Test
    @DisplayName("2D-03 install snapshots, disconnect, unreliable")
    @Tag("system")
    void installDisconnectUnreliable() throws InterruptedException {
        suite.play(SnapshotLab.INSTALL_DISCONNECT_UNRELIABLE);
    }

    @Test
    @DisplayName("2D-04 install snapshots, crash")
    @Tag("system")
    void installCrash() throws InterruptedException {
        suite.play(SnapshotLab.INSTALL_CRASH);
    }

    @Test
    @DisplayName("2D-05 install snapshots, crash, unreliable")
    @Tag("system")
    void installCrashUnreliable() throws InterruptedException {
        suite.play(SnapshotLab.INSTALL_CRASH_UNRELIABLE);
    }

    @Test
    @DisplayName("2D-06 crash and restart all")
    @Tag("system")
    void allCrash() throws InterruptedException {
        suite.play(SnapshotLab.ALL_CRASH);
    }

    @Test
    @DisplayName("2D-07 the snapshot is there after one restart and another")
    @Tag("system")
    void init() throws InterruptedException {
        LabSuite.requireCommits(14, suite.play(SnapshotLab.INIT));
    }
}
