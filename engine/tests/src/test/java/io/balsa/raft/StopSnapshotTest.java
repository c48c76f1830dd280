package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;

import io.balsa.raft.internal.StopSnapshot;
import io.balsa.raft.internal.snapshot.CheckedWrite;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks in virtual time when the stop of member 1 writes a snapshot, and what its next start says of the replay. */
class StopSnapshotTest {
    /** For one of {@code HOSTED} members, a log of {@code LONG} entries is long. */
    private static final int HOSTED = 10;
    private static final int LONG = 10_100;

    private Ledger ledger = new Ledger(0);
    private AgentGroup group;

    private void start(int members, UnaryOperator<RaftConfig.Builder> settings) {
        group = new AgentGroup(members, 1 << 15, 256, 1 << 20, id -> id == 1 ? ledger : new Ledger(0), settings);
        group.cyclesTake(1);
        group.elect(1);
        commit(LONG);
    }

    /** Founds a group of three at the newest level, which can change its members. */
    private void foundToday() {
        group = new AgentGroup(3, 1 << 15, 256, 1 << 20, id -> new Ledger(0));
        List.of(1, 2, 3).forEach(id -> group.restarts(id, new Ledger(0), MemoryStorage::foundedToday));
        group.cyclesTake(1);
        group.elect(1);
        group.runsFor(1000);
    }

    private void change(int leader, Change change) {
        final Future<ChangeOutcome> outcome = group.agent(leader).change(change);
        group.runsUntil(outcome::isDone, "the change ends");
        assertInstanceOf(ChangeOutcome.Done.class, outcome.resultNow());
    }

    private void passMinutes(int minutes) {
        group.callKeepsTheLoop(1, Duration.ofMinutes(minutes).toMillis());
        group.runsFor(2_000);
    }

    private void commit(int commands) {
        for (int left = commands; left > 0; left -= 1000) {
            final int batch = Math.min(left, 1000);
            final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), batch, 8);
            group.runsUntil(() -> answers.committed == batch, "they are committed");
        }
        group.runsFor(200);
    }

    /** The commit index is lost, as in a crash. */
    private void restart() {
        ledger = new Ledger(0);
        group.restarts(1, ledger);
        group.elect(1);
    }

    private void takeSnapshot() {
        group.runsUntil(group.agent(1).takeSnapshot()::isDone, "the request is answered");
        group.runsFor(200);
    }

    private StopSnapshot stop() {
        return group.parts(1).stopSnapshot;
    }

    private void beginStop() {
        assertTrue(stop().begin(HOSTED));
        stop().write();
        group.runsFor(10);
    }

    private void assertOutcome(String words, long snapshotsTaken) {
        final Future<String> outcome = stop().outcome();
        group.runsUntil(outcome::isDone, "the attempt ends");
        group.runsFor(10);
        assertTrue(outcome.resultNow().contains(words), outcome.resultNow());
        assertEquals(snapshotsTaken, group.agent(1).status().snapshots().taken());
    }

    private void assertStop(String words, long snapshotsTaken) {
        beginStop();
        assertOutcome(words, snapshotsTaken);
    }

    @Test
    void aFoundersStopSparesTheReplayButItsSecondRunKeepsTheWayBack() {
        start(3, config -> config);
        assertStop("stops with a snapshot", 1);
        restart();
        commit(LONG);
        assertEquals(LONG, ledger.applied.size());
        assertEquals(2 * LONG, ledger.entries().size());
        assertStop("by replay", 0);
    }

    @Test
    void aPriorityDoesNotBringTheLeadershipBack() {
        foundToday();
        group.runsUntil(group.agent(1).setPriorities(Map.of(1, 2))::isDone, "the priority is set");
        group.elect(2);
        group.runsUntil(() -> group.agent(1).leadership().leads(), "the priority brings it back");
        commit(LONG);
        assertTrue(stop().begin(HOSTED));
        group.elect(3);
        group.cyclesTake(10);
        group.runsFor(60_000);
        assertTrue(group.agent(3).leadership().leads());
    }

    /** Stops the member after so many minutes of its run. */
    private void assertWaitsAnHour(int minutes) {
        passMinutes(minutes);
        if (minutes < 60) {
            assertStop("by replay", 0);
        } else {
            assertStop("stops with a snapshot", 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {59, 61})
    void aRestartedMemberWaitsAnHour(int minutes) {
        start(1, config -> config);
        restart();
        assertWaitsAnHour(minutes);
    }

    @ParameterizedTest
    @ValueSource(ints = {59, 61})
    void aJoinedMemberWaitsAnHour(int minutes) {
        foundToday();
        commit(LONG);
        group.elect(2);
        change(2, Change.remove(1));
        group.restarts(1, ledger, MemoryStorage::wiped);
        change(2, Change.add(1, "at1"));
        assertWaitsAnHour(minutes);
    }

    @ParameterizedTest
    @ValueSource(ints = {59, 61})
    void aRebuiltMemberWaitsAnHour(int minutes) {
        start(3, config -> config);
        group.elect(2);
        group.restarts(1, new Ledger(0), directory -> directory.wipedAs(Storage.Standing.VOTE_LOST));
        group.runsFor(2_000);
        assertWaitsAnHour(minutes);
    }

    /** A restore leaves a voter with a snapshot, and a log without entries that begins behind it. */
    @ParameterizedTest
    @ValueSource(ints = {59, 61})
    void aRestoredMemberWaitsAnHour(int minutes) {
        start(1, config -> config);
        takeSnapshot();
        group.restarts(1, new Ledger(0), directory -> {
            directory.snapshots.newest().ifPresent(backup -> directory.log.reset(backup.index(), backup.term()));
            return directory.reopened();
        });
        group.elect(1);
        commit(LONG);
        assertWaitsAnHour(minutes);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 61})
    void aMemberWithPeersAndNoHashWritesNone(int minutes) {
        ledger.hasHash = false;
        start(3, config -> config);
        passMinutes(minutes);
        assertStop("implement stateHash if it is missing or was removed, let it return 1 in place of a sum of 0", 0);
    }

    @Test
    void aMemberWithPeersWritesNoneWhileChecksAreOff() {
        start(3, config -> config.stateHashEvery(0));
        assertStop("keep stateHashEvery above 0", 0);
    }

    @Test
    void aStopBeforeTheFirstCheckAsksForTheHash() {
        start(3, config -> config.stateHashEvery(1 << 20));
        assertStop("stops with a snapshot", 1);
        ledger = new Ledger(0);
        ledger.hasHash = false;
        start(3, config -> config.stateHashEvery(1 << 20));
        assertStop("implement stateHash", 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1024})
    void aMemberWithoutPeersNeedsNoHash(int stateHashEvery) {
        ledger.hasHash = false;
        start(1, config -> config.stateHashEvery(stateHashEvery));
        assertStop("stops with a snapshot", 1);
    }

    @Test
    void aWriteEndsWhereTheSpaceRunsOutThoughTheViewGoesOn() {
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        final StateMachine.View checked =
            CheckedWrite.of(out -> assertDoesNotThrow(() -> out.write(new byte[20 << 20])), () -> {
                if (file.size() > 0) {
                    throw new StorageException("no space");
                }
            });
        assertThrows(StorageException.class, () -> checked.writeTo(file));
        assertEquals(8 << 20, file.size());
    }

    @Test
    void aShortLogNeedsNone() {
        start(1, config -> config);
        assertFalse(stop().begin(HOSTED - 1));
        takeSnapshot();
        commit(LONG - 200);
        assertFalse(stop().begin(100 * HOSTED));
    }

    @Test
    void aLogThatIsShortBesideItsSnapshotNeedsNone() {
        ledger = new Ledger(2 << 20);
        start(1, config -> config);
        takeSnapshot();
        commit(LONG);
        assertFalse(stop().begin(HOSTED));
        commit(LONG);
        assertStop("stops with a snapshot", 2);
    }

    @Test
    void noneIsWrittenWithoutPeriodicSnapshots() {
        start(1, AgentGroup.MANUAL_SNAPSHOTS);
        assertFalse(stop().begin(HOSTED));
    }

    @Test
    void noneIsWrittenWithPassOver() {
        start(1, config -> config.passedOver(Set.of(new EntryId(1, 1))));
        assertStop("passOver", 0);
    }

    @Test
    void noneIsWrittenAfterAFailedSnapshot() {
        start(1, config -> config);
        group.snapshots(1).setBroken(true);
        takeSnapshot();
        group.snapshots(1).setBroken(false);
        assertStop("has failed", 0);
    }

    @Test
    void noneIsWrittenToAFullDisk() {
        start(1, config -> config);
        group.log(1).room = RaftLog.Room.DISK_FULL;
        assertStop("disk is full", 0);
    }

    @Test
    void aFailureDiscardsARunningWrite() {
        start(1, config -> config);
        group.offLoop(1).hold();
        beginStop();
        group.agent(1).fail("planted");
        assertTrue(group.offLoop(1).runNext());
        assertTrue(stop().outcome().isDone());
        assertTrue(group.snapshots(1).newest().isEmpty());
    }

    @Test
    void statesThatDifferDiscardARunningWrite() {
        start(2, config -> config.stateHashEvery(1024));
        ledger.whileWriting = () -> {
            ledger.hashIsOffBy = 1;
            AgentGroup.offer(group.agent(1), 1000, 8);
            group.runsFor(500);
        };
        group.offLoop(1).hold();
        beginStop();
        group.offLoop(1).release();
        assertOutcome("states differ", 0);
        assertNull(group.parts(1).snapshots.warningToLog());
    }

    @Test
    void aRunningWriteSparesASecondOne() {
        start(1, config -> config);
        group.offLoop(1).hold();
        final Future<Long> earlier = group.agent(1).takeSnapshot();
        commit(5);
        beginStop();
        group.offLoop(1).release();
        group.runsUntil(earlier::isDone, "it is written");
        assertOutcome("up to entry " + earlier.resultNow(), 1);
    }

    @Test
    void anAgreedHashDoesNotEndTheWayBack() {
        start(3, config -> config.stateHashEvery(1024));
        restart();
        commit(2048);
        assertTrue(group.agent(1).status().stateCheck().agreedIndex() > LONG + 1024);
        assertStop("by replay", 0);
    }

    @Test
    void aRequestedSnapshotDoesNotEndTheWait() {
        start(1, config -> config);
        restart();
        takeSnapshot();
        commit(LONG);
        assertStop("by replay", 1);
    }

    @Test
    void aSlowReplayIsAnnouncedAndAQuickOneIsNot() {
        start(1, config -> config);
        restart();
        group.runsFor(3000);
        assertNull(group.parts(1).replayNotices.takeLine());

        final long entries = group.log(1).lastIndex();
        group.appliesOneInACycle(1);
        restart();
        group.runsUntil(() -> ledger.applied.size() == LONG - 1, "one command is left");
        assertTrue(group.parts(1).replayNotices.takeLine().contains("up to " + entries + " entries wait"));
        assertNull(group.parts(1).replayNotices.takeLine());
        group.runsFor(1000);
        assertTrue(group.parts(1).replayNotices.takeLine().contains("has replayed its log, and serves"));
        assertNull(group.parts(1).replayNotices.takeLine());
    }
}
