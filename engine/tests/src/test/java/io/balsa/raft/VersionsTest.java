package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.balsa.raft.internal.NodeReports;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ships releases of a till, whose fee is 1 under version 0, 10 under version 1 and 100 under version 2. */
class VersionsTest {
    private static final int UNDECLARED = -1;
    /** What the migration adds for each version that it passes. */
    private static final long BONUS = 10_000;

    private final Till[] tills = new Till[4];
    private UnaryOperator<RaftConfig.Builder> settings = config -> config;
    private UnaryOperator<StateMachine<Long>> wrapper = machine -> machine;
    private AgentGroup group;

    private static final class Till implements StateMachine<Long>, Versioned {
        final int oldest;
        final int newest;
        final List<String> migrations = new ArrayList<>();
        int version;
        long fees;
        boolean findsDiskFull;
        boolean offersView = true;

        Till(int oldest, int newest) {
            this.oldest = oldest;
            this.newest = newest;
        }

        @Override
        public Optional<Versioned> versioned() {
            return newest == UNDECLARED ? Optional.empty() : Optional.of(this);
        }

        @Override
        public int oldestVersion() {
            return oldest;
        }

        @Override
        public int newestVersion() {
            return newest;
        }

        @Override
        public void onVersion(int from, int to) {
            version = to;
            if (from < to) {
                migrations.add(from + ">" + to);
                fees += BONUS * (to - from);
            }
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            assertTrue(version >= oldest && version <= Math.max(0, newest), "a command runs under version " + version);
            fees += (long) Math.pow(10, version);
            return fees;
        }

        @Override
        public long stateHash() {
            return 2 * fees + 1;
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = fees;
            return !offersView ? Optional.empty() : Optional.of(out -> {
                if (findsDiskFull) {
                    throw new StorageException("the disk is full");
                }
                new DataOutputStream(out).writeLong(frozen);
            });
        }

        @Override
        public void restore(InputStream state) throws IOException {
            fees = new DataInputStream(state).readLong();
        }
    }

    /** Counts commands on a disk, and notes each version that it is told. */
    private static final class VersionedCounter extends DiskCounter implements Versioned {
        final int oldest;
        final List<String> told = new ArrayList<>();

        VersionedCounter(Database database, int oldest) {
            super(database);
            this.oldest = oldest;
        }

        @Override
        public int oldestVersion() {
            return oldest;
        }

        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public void onVersion(int from, int to) {
            told.add(from + ">" + to);
        }
    }

    private void create(int nodes) {
        group = new AgentGroup(nodes, 4096, 256, 64 << 10, id -> new Till(0, UNDECLARED),
            config -> settings.apply(config.snapshotEveryBytes(0).stateHashEvery(4)));
        group.cyclesTake(2);
        group.nodesMayStop();
    }

    private void deploy(int id, int oldest, int newest, UnaryOperator<MemoryStorage> directory) {
        tills[id] = new Till(oldest, newest);
        group.restarts(id, wrapper.apply(tills[id]), directory);
    }

    private void deploy(int id, int oldest, int newest) {
        deploy(id, oldest, newest, MemoryStorage::reopened);
        group.runsFor(200);
    }

    private void startFounders(int oldest, int... newest) {
        create(newest.length);
        for (int id = 1; id <= newest.length; id++) {
            deploy(id, oldest, newest[id - 1], MemoryStorage::foundedToday);
        }
    }

    private void found(int oldest, int... newest) {
        startFounders(oldest, newest);
        group.elect(1);
        group.runsFor(200);
    }

    /** Founds a group at version 0, commits three commands, and deploys a release that knows {@code newest}. */
    private void rollOut(int newest) {
        found(0, UNDECLARED, UNDECLARED, UNDECLARED);
        assertEquals(3, pay(3));
        for (int id = 1; id <= 3; id++) {
            deploy(id, 0, newest);
        }
        group.elect(1);
        group.runsFor(200);
    }

    private long pay(int commands) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), commands, 8);
        group.runsUntil(() -> answers.committed == commands, "they are committed");
        group.runsFor(120);
        return answers.lastReply;
    }

    private <T> T done(CompletableFuture<T> future) {
        group.runsUntil(future::isDone, "it is answered");
        return future.join();
    }

    private long raise(int at, int version) {
        final long index =
            assertInstanceOf(ChangeOutcome.Done.class, done(group.agent(at).raiseVersion(version))).index();
        group.runsFor(200);
        return index;
    }

    private String refusal(int at, int version) {
        return assertInstanceOf(ChangeOutcome.Refused.class, done(group.agent(at).raiseVersion(version))).reason();
    }

    private int versionAt(int id) {
        return group.agent(id).status().members().membership().version();
    }

    private RaftMetrics.Versions report(int id) {
        return NodeReports.metrics(group.parts(id), group.agent(id).status()).versions();
    }

    private void assertFees(long fees, int... ids) {
        for (final int id : ids) {
            assertEquals("", group.failureOf(id));
            assertEquals(fees, tills[id].fees, "node " + id);
        }
    }

    private void assertRefusedStart(String words, int id, int oldest, int newest) {
        final String said = assertThrows(RaftException.class, () -> deploy(id, oldest, newest)).getMessage();
        assertTrue(said.contains(words) && !said.contains("\n"), said);
    }

    private void isolate(int id) {
        group.network.cut(id, id % 3 + 1);
        group.network.cut(id, (id + 1) % 3 + 1);
    }

    @Test
    void theRulesChangeAtOneIndexAndOldEntriesReplayUnderTheOldOnes() {
        rollOut(1);
        assertEquals(4, pay(1), "a deployment changes nothing");
        isolate(3);
        assertTrue(refusalOnceSilent().contains("node 3 does not answer"));
        group.network.heal();
        group.runsFor(400);
        group.offLoop(3).hold(); // so node 3 has to replay its whole log
        raise(2, 1);
        assertEquals(4 + BONUS + 20, pay(2));
        deploy(2, 0, 1);
        deploy(3, 0, 1);
        assertFees(4 + BONUS + 20, 1, 2, 3);
        assertEquals(List.of(), tills[2].migrations, "node 2 starts from its snapshot");
        assertEquals(List.of("0>1"), tills[3].migrations);
        assertEquals(4 + BONUS + 30, pay(1));
        assertFees(4 + BONUS + 30, 1, 2, 3);
    }

    private String refusalOnceSilent() {
        group.runsFor(400);
        return refusal(1, 1);
    }

    @Test
    void theRaiseIsRefusedWithNamesAndTheOldReleaseCanReturn() {
        rollOut(1);
        deploy(3, 0, UNDECLARED);
        assertEquals("the group stays at version 0: node 3 knows version 0 only; start a release that knows version 1"
            + " on all members, then ask again", refusal(2, 1));
        assertTrue(refusal(1, 2).contains("node 1 knows versions 0 to 1, node 2 knows versions 0 to 1, node 3"));
        assertInstanceOf(ChangeOutcome.Done.class, done(group.agent(1).change(Change.upgrade())));
        done(group.agent(2).takeSnapshot());
        assertEquals(0, versionAt(1));
        assertTrue(group.agent(2).status().members().membership().encode()[0] <= 3, "version 1.3.0 can read it");
        deploy(2, 0, UNDECLARED);
        assertEquals(4, pay(1));
        assertFees(4, 1, 2, 3);
    }

    @Test
    void anUpgradeOfTheLevelKeepsTheVersion() {
        create(1);
        deploy(1, 0, 1, directory -> directory.reopenedAtLevel(Levels.VERSIONS - 1));
        group.elect(1);
        assertInstanceOf(ChangeOutcome.Done.class, done(group.agent(1).change(Change.upgrade())));
        assertTrue(refusal(1, 1).startsWith("versions need level"));
        deploy(1, 0, 1, directory -> directory.reopenedAtLevel(Levels.newest()));
        group.elect(1);
        assertInstanceOf(ChangeOutcome.Done.class, done(group.agent(1).change(Change.upgrade())));
        assertEquals(0, versionAt(1));
    }

    @Test
    void aSnapshotNamesTheVersionOfItsIndex() {
        rollOut(1);
        group.log(2).room = RaftLog.Room.DISK_FULL;
        group.log(3).room = RaftLog.Room.DISK_FULL;
        final CompletableFuture<ChangeOutcome> raise = group.agent(1).raiseVersion(1);
        group.runsUntil(() -> versionAt(1) == 1, "the leader has appended the raise");
        done(group.agent(1).takeSnapshot());
        assertFalse(raise.isDone());
        assertEquals(0, group.access(1).openSnapshot().orElseThrow().members().membership().version());
    }

    @Test
    void aFollowerRefusesForALeaderThatWouldMistakeTheRaise() {
        found(0, UNDECLARED, 1, 1);
        assertTrue(refusal(2, 1).contains("node 1 knows version 0 only"));
    }

    @Test
    void theVersionNeverFallsAndSurvivesOtherChanges() {
        rollOut(2);
        raise(1, 2);
        assertEquals(List.of("0>2"), tills[1].migrations);
        raise(3, 2);
        assertTrue(refusal(1, 1).contains("a version never falls"));
        assertThrows(IllegalArgumentException.class, () -> group.agent(1).raiseVersion(0));
        done(group.agent(1).setPriorities(Map.of(1, 1)));
        done(group.agent(1).change(Change.remove(3)));
        assertEquals(2, versionAt(1));
        assertEquals(3 + 2 * BONUS + 100, pay(1));
    }

    @Test
    void aProgramThatIsTooOldOrTooNewSaysSoAndTheRightOneStillStarts() {
        rollOut(1);
        assertRefusedStart("data need version 0 of the rules, and this program knows versions 1 to 2", 3, 1, 2);
        deploy(3, 0, 1);
        done(group.agent(3).takeSnapshot());
        assertRefusedStart("data need version 0", 3, 1, 2);
        deploy(3, 0, 1);
        raise(1, 1);
        assertRefusedStart("raised to version 1 of its rules, and this program knows version 0 only", 3, 0, UNDECLARED);
        deploy(3, 1, 2);
        assertEquals(3 + BONUS + 10, pay(1));
        assertFees(3 + BONUS + 10, 3);
    }

    /** Node 3 says that it knows version 1, and is rolled back before the entry of the raise reaches it. */
    private void rollBackDuringTheRaise() {
        rollOut(1);
        isolate(3);
        final CompletableFuture<ChangeOutcome> raise = group.agent(1).raiseVersion(1);
        deploy(3, 0, UNDECLARED, MemoryStorage::reopened);
        assertInstanceOf(ChangeOutcome.Done.class, done(raise));
    }

    @Test
    void aMemberThatWasRolledBackDuringTheRaiseGetsNoEntryAndStops() {
        rollBackDuringTheRaise();
        final long lastIndex = group.agent(3).status().lastIndex();
        group.network.heal();
        group.runsUntil(() -> !group.failureOf(3).isEmpty(), "node 3 stops");
        assertTrue(group.failureOf(3).contains("start a release that knows version 1"), group.failureOf(3));
        assertEquals(lastIndex, group.log(3).lastIndex());
        deploy(3, 0, 1);
        assertFees(3 + BONUS, 3);
    }

    @Test
    void aMemberThatIgnoresVersionsIsFencedAndNamed() {
        settings = config -> config.checkQuorum(false);
        rollBackDuringTheRaise();
        group.network.port(1).dropsHandshakeFlags = true; // version 1.3.0 does not read them
        final long lastIndex = group.agent(3).status().lastIndex();
        group.network.heal();
        isolate(2);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        group.runsFor(1_000);
        assertEquals(0, answers.committed);
        assertEquals("", group.failureOf(3));
        assertEquals(lastIndex, group.agent(3).status().lastIndex());
        assertTrue(group.agent(1).status().quorumTrouble().orElseThrow()
            .startsWith("node 3 knows version 0 only, and the group is at version 1"));
    }

    @Test
    void aMajorityThatWasRolledBackDiscardsThePendingRaise() {
        rollOut(1);
        group.log(2).room = RaftLog.Room.DISK_FULL;
        group.log(3).room = RaftLog.Room.DISK_FULL;
        final CompletableFuture<ChangeOutcome> raise = group.agent(1).raiseVersion(1);
        group.runsUntil(() -> versionAt(1) == 1, "the leader has appended the raise");
        isolate(1);
        group.cycle();
        group.log(2).room = RaftLog.Room.YES;
        group.log(3).room = RaftLog.Room.YES;
        assertEquals(0, report(1).committed());
        assertEquals(1, report(1).requested());
        deploy(2, 0, UNDECLARED, MemoryStorage::reopened);
        deploy(3, 0, UNDECLARED, MemoryStorage::reopened);
        group.network.heal();
        assertInstanceOf(ChangeOutcome.Unknown.class, done(raise));
        group.runsFor(3_000);
        assertEquals(0, versionAt(1));
        assertEquals(List.of(), tills[1].migrations);
        assertEquals(OptionalInt.of(0), group.agent(1).versionAt(group.agent(1).status().commitIndex()));
        assertFees(3, 1, 2, 3);
    }

    @Test
    void aNewGroupBeginsAtTheNewestVersionThatAllFoundersKnow() {
        startFounders(0, 2, 1, 2);
        group.winsElection(1);
        assertEquals(BONUS + 10, pay(1), "the first command waits for the first membership");
        assertEquals(List.of("0>1"), tills[3].migrations);
    }

    private int storedAt(int id) {
        return report(id).members().get(id).stored();
    }

    /** The snapshot of a first state holds the version. A group that starts empty needs one for the version alone. */
    @ParameterizedTest
    @CsvSource({"1, false", "3, false", "1, true", "3, true"})
    void aNewGroupStoresItsVersionAtItsFoundingAndMigratesOnce(int founders, boolean startsEmpty) {
        settings = config -> config.stateHashEvery(0);
        create(founders);
        for (int id = 1; id <= founders; id++) {
            deploy(id, 0, 1, directory -> (startsEmpty ? directory.withoutFirstState() : directory).foundedToday());
        }
        group.elect(1);
        group.runsFor(200);
        pay(1);
        assertEquals(OptionalInt.of(1), report(1).oldestStored());
        deploy(founders, 1, 1);
        assertEquals(List.of(), tills[founders].migrations);
    }

    @Test
    void aFounderForWhichTheGroupHasWaitedStoresTheVersionAtOnce() {
        settings = config -> config.stateHashEvery(0);
        offerWithoutTheThirdFounder(1);
        deploy(3, 1, 1);
        group.runsFor(500);
        assertEquals(OptionalInt.of(1), report(3).oldestStored());
    }

    /** Leaves directories as version 1.4.0 did: founded at version 1, with a command and without a snapshot. */
    private void foundWithoutSnapshots(int... newest) {
        startFounders(0, newest);
        for (int id = 1; id <= newest.length; id++) {
            tills[id].offersView = false;
        }
        group.elect(1);
        assertEquals(BONUS + 10, pay(1));
    }

    @Test
    void aMachineWithoutSnapshotsServesAndStoresNoVersion() {
        foundWithoutSnapshots(1, 1, 1);
        assertEquals(BONUS + 20, pay(1));
        assertEquals(OptionalInt.of(0), report(1).oldestStored());
        assertEquals(Optional.empty(), group.agent(1).status().snapshots().failure());
        assertEquals(Optional.empty(), group.agent(1).status().quorumTrouble());
    }

    @Test
    void aReplayedFoundingIsStoredOnceItsHashIsAgreed() {
        foundWithoutSnapshots(1, 1, 1);
        deploy(3, 1, 1, MemoryStorage::reopened);
        tills[3].fees = 7; // a faulty release
        group.runsFor(500);
        pay(4);
        assertTrue(group.failureOf(3).contains("differs"), group.failureOf(3));
        assertEquals(Optional.empty(), group.snapshots(3).newest());
        deploy(3, 1, 1);
        assertFees(pay(4), 3);
        group.runsUntil(() -> storedAt(3) == 1, "node 3 stores the version");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void aLoneMemberStoresAReplayedFoundingAfterAnHour(int hashEvery) {
        settings = config -> config.stateHashEvery(hashEvery);
        foundWithoutSnapshots(1);
        deploy(1, 1, 1);
        group.elect(1);
        pay(8);
        group.cyclesTake(1_000);
        group.runsFor(Duration.ofMinutes(59).toMillis());
        assertEquals(0, storedAt(1));
        group.runsFor(Duration.ofMinutes(2).toMillis());
        assertEquals(1, storedAt(1));
    }

    @Test
    void aFounderThatMissedTheFoundingAndARebuiltMemberDoubtTheirReplay() {
        settings = config -> config.stateHashEvery(0);
        create(3);
        for (int id = 1; id <= 3; id++) {
            deploy(id, 0, 1, directory -> directory.foundedToday().withoutFirstState());
        }
        group.log(1).keepsAll = true;
        group.log(3).room = RaftLog.Room.DISK_FULL;
        group.winsElection(1);
        pay(1);
        group.log(3).room = RaftLog.Room.YES;
        deploy(3, 1, 1);
        deploy(2, 1, 1, directory -> directory.wipedAs(Storage.Standing.VOTE_LOST));
        group.runsFor(2_000);
        assertFees(BONUS + 10, 2, 3);
        assertEquals(List.of(1, 0, 0), List.of(storedAt(1), storedAt(2), storedAt(3)));
    }

    @Test
    void aRaiseIsStoredAtOnceThoughTheReplayIsInDoubt() {
        settings = config -> config.stateHashEvery(0);
        foundWithoutSnapshots(1);
        deploy(1, 1, 2);
        group.elect(1);
        raise(1, 2);
        assertEquals(2, storedAt(1));
    }

    @Test
    void noVersionIsStoredWhileTheStatesDiffer() {
        settings = config -> config.foundingVersion(0);
        found(0, 1, 1);
        tills[2].fees = 7;
        AgentGroup.offer(group.agent(1), 4, 8);
        group.runsFor(500);
        raise(1, 1);
        assertEquals(List.of(0, 0), List.of(storedAt(1), storedAt(2)));
    }

    @Test
    void aStateOnDiskStoresItsFirstVersionWithItsFirstState() {
        create(1);
        group.restarts(1, new VersionedCounter(new DiskCounter.Database(), 1), MemoryStorage::foundedToday);
        group.elect(1);
        pay(1);
        assertEquals(1, storedAt(1));
        assertEquals(0, group.agent(1).status().snapshots().taken());
    }

    @Test
    void aLearnerThatLacksTheVersionPreventsTheRaise() {
        rollOut(1);
        done(group.agent(1).change(Change.remove(3)));
        deploy(3, 0, UNDECLARED, directory -> directory.wipedAs(Storage.Standing.JOINING));
        assertInstanceOf(ChangeOutcome.Done.class, done(group.agent(1).change(Change.addLearner(3, ""))));
        group.runsFor(1_000);
        assertTrue(refusal(1, 1).contains("node 3 knows version 0 only"), refusal(1, 1));
        deploy(3, 0, 1);
        raise(1, 1);
        assertFees(3 + BONUS, 1, 2, 3);
    }

    @Test
    void anUpgradeAtTheStartFoundsAtThatVersionToo() {
        startFounders(1, 1, 1, 1);
        group.winsElection(1);
        assertInstanceOf(ChangeOutcome.Done.class, done(group.agent(1).change(Change.upgrade())));
        assertEquals(BONUS + 10, pay(1));
    }

    @Test
    void anyFounderMayNameAnOlderVersion() {
        startFounders(0, 2, 2, 2);
        settings = config -> config.foundingVersion(0);
        deploy(3, 0, 2, MemoryStorage::reopened);
        assertTrue(assertThrows(IllegalArgumentException.class, () -> deploy(2, 1, 2)).getMessage()
            .contains("correct foundingVersion"));
        settings = config -> config;
        deploy(2, 0, 2, MemoryStorage::reopened);
        group.elect(1);
        assertEquals(1, pay(1));
    }

    private AgentGroup.Answers offerWithoutTheThirdFounder(int oldest) {
        startFounders(oldest, 1, 1, 1);
        group.foundersMeet();
        group.stops(3);
        group.runsUntil(() -> group.agent(1).leadership().hasLeader(), "one leads");
        final AgentGroup.Answers answers =
            AgentGroup.offer(group.agent(group.agent(1).leadership().leaderId()), 1, 8);
        group.runsFor(2_000);
        assertEquals(0, answers.committed + answers.rejected);
        group.runsFor(2_000);
        return answers;
    }

    @Test
    void withoutAFounderCommandsWaitBrieflyAndThenPinVersionZero() {
        assertEquals(1, offerWithoutTheThirdFounder(0).lastReply);
        deploy(3, 0, 1);
        group.runsFor(500);
        assertEquals(Levels.newest(), group.agent(3).leadership().level());
        assertEquals(0, versionAt(3));
        assertFees(1, 1, 2, 3);
    }

    @Test
    void aProgramWithoutVersionZeroRefusesAndStoresNothingUntilTheFounding() {
        assertEquals(1, offerWithoutTheThirdFounder(1).rejected);
        final RaftAgent<Long> leader = group.agent(group.agent(1).leadership().leaderId());
        assertTrue(leader.status().quorumTrouble().orElseThrow().contains("lacks node 3"));
        final CompletableFuture<Long> snapshot = leader.takeSnapshot();
        group.runsFor(100);
        assertTrue(snapshot.isCompletedExceptionally());
        deploy(3, 1, 1);
        group.runsFor(500);
        assertFees(BONUS, 1, 2, 3);
    }

    @Test
    void foundersWithoutACommonVersionAreNamed() {
        startFounders(0, 0, 2, 2);
        deploy(2, 1, 2, MemoryStorage::reopened);
        group.elect(1);
        group.runsFor(1_000);
        assertTrue(group.agent(1).status().quorumTrouble().orElseThrow()
            .contains("node 1 knows version 0 only, node 2 knows versions 1 to 2"));
        assertEquals(Levels.FIRST, group.agent(1).leadership().level());
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        group.runsFor(10);
        assertEquals(1, answers.rejected, "node 2 could not apply it");
    }

    @Test
    void aNewcomerThatLacksTheOldRulesGetsASnapshotOfTheNewOnes() {
        rollOut(1);
        group.log(1).keepsAll = true;
        done(group.agent(1).takeSnapshot());
        tills[1].findsDiskFull = true;
        raise(1, 1);
        assertEquals(3 + BONUS + 10, pay(1));
        deploy(3, 1, 2, directory -> directory.wipedAs(Storage.Standing.VOTE_LOST));
        group.runsFor(1_500);
        assertEquals(0, group.agent(3).status().lastIndex(), "neither the old log nor the old snapshot is sent");
        assertTrue(group.agent(1).status().quorumTrouble().orElseThrow().contains("waits for a snapshot"));
        tills[1].findsDiskFull = false;
        group.runsFor(10_000); // until the quiet leader tries again
        assertEquals(1, group.log(1).firstIndex());
        assertFees(3 + BONUS + 10, 3);
        assertEquals(3 + BONUS + 20, pay(1));
        assertFees(3 + BONUS + 20, 3);
        assertEquals(Optional.empty(), group.agent(1).status().quorumTrouble());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewcomerThatLacksVersionZeroGetsNoSnapshotFromBeforeTheFirstMembership(boolean isInDoubt) {
        settings = config -> config.stateHashEvery(0);
        startFounders(0, 1, 1, 1);
        group.foundersMeet();
        group.stops(3);
        group.runsFor(6_000);
        for (int id = 1; id <= 2; id++) {
            assertEquals(1, group.snapshots(id).newest().orElseThrow().index(), "the first state is of version 0");
            group.log(id).keepsAll = true;
            tills[id].findsDiskFull = isInDoubt;
        }
        deploy(3, 0, 1);
        group.runsFor(500);
        if (isInDoubt) {
            deploy(1, 0, 1);
            deploy(2, 0, 1);
        }
        group.elect(1);
        assertEquals(BONUS + 10, pay(1));
        deploy(3, 1, 2, directory -> directory.wipedAs(Storage.Standing.VOTE_LOST));
        group.runsFor(3_000);
        assertFees(BONUS + 10, 3);
    }

    @Test
    void everyMemberStoresTheNewVersionAndTheOthersLearnIt() {
        rollOut(2);
        assertEquals(new RaftMetrics.Versions.Member(0, 2, 0), report(2).members().get(3));
        group.offLoop(3).hold();
        raise(1, 1);
        group.runsFor(1_000);
        assertEquals(OptionalInt.of(0), report(2).oldestStored());
        group.offLoop(3).release();
        group.runsFor(1_000);
        for (int id = 1; id <= 3; id++) {
            assertEquals(1, report(id).committed());
            assertEquals(OptionalInt.of(1), report(id).oldestStored());
            assertEquals(1, group.agent(id).status().snapshots().taken());
        }
    }

    @Test
    void theFeedTellsTheVersionOfEachEntryAlsoBeforeTheSnapshotOfARestartedMember() {
        rollOut(2);
        group.log(2).keepsAll = true;
        final long first = raise(1, 1);
        pay(1);
        final long second = raise(1, 2);
        pay(2);
        deploy(2, 0, 2);
        final RaftAgent<Long> member = group.agent(2);
        final List<String> batches = new ArrayList<>();
        Feed.Position position = Feed.Position.after(0);
        while (position.index() < member.status().appliedIndex()) {
            final Feed.Batch<?> batch =
                assertInstanceOf(Feed.Batch.class, done(member.feed(position, 1 << 20, Duration.ofSeconds(1))));
            batches.add(batch.entries().stream().map(entry -> member.versionAt(entry.index()).orElseThrow()).toList()
                .toString());
            position = batch.next();
        }
        assertEquals(List.of("[0, 0, 0]", "[1]", "[2, 2]"), batches);
        assertEquals(OptionalInt.of(0), member.versionAt(first - 1));
        assertEquals(OptionalInt.of(2), member.versionAt(second));
        assertEquals(OptionalInt.empty(), member.versionAt(position.index() + 1));
    }

    @Test
    void aLogThatBeginsBeforeARaiseStillKnowsTheFormerVersion() {
        rollOut(2);
        raise(1, 1);
        pay(2);
        group.log(2).keepsAll = true;
        final long second = raise(1, 2);
        deploy(2, 0, 2);
        assertTrue(group.log(2).firstIndex() > 1);
        assertEquals(OptionalInt.of(1), group.agent(2).versionAt(second - 1));
        assertEquals(OptionalInt.empty(), group.agent(2).versionAt(1));
    }

    @Test
    void aRetryAcrossTheRaiseGetsItsFirstReply() {
        wrapper = machine -> ExactlyOnce.of(machine, Codec.LONG);
        rollOut(1);
        final Duration timeout = Duration.ofSeconds(10);
        final CommandId id = new CommandId(done(group.agent(2).openSession(timeout)).orElseThrow(), 1, 1);
        assertEquals(4, done(group.agent(2).submit(id, new byte[1], timeout)).orElseThrow());
        raise(1, 1);
        deploy(3, 1, 1);
        assertEquals(4, done(group.agent(3).submit(id, new byte[1], timeout)).orElseThrow());
        assertFees(4 + BONUS, 1, 2, 3);
    }

    @Test
    void aStateOnDiskResumesUnderItsVersionAndARefusalLeavesItAlone() {
        final DiskCounter.Database database = new DiskCounter.Database();
        create(1);
        group.restarts(1, new DiskCounter(database), MemoryStorage::foundedToday);
        group.elect(1);
        group.runsFor(200);
        pay(2);
        group.restarts(1, new VersionedCounter(database, 0));
        group.agent(1).close();
        database.calls.clear();
        assertThrows(RaftException.class, () -> group.restarts(1, new VersionedCounter(database, 1)));
        assertEquals(List.of(), database.calls);

        group.restarts(1, new VersionedCounter(database, 0));
        group.elect(1);
        raise(1, 1);
        assertEquals(OptionalInt.of(0), report(1).oldestStored());
        group.runsFor(5_500);
        assertEquals(OptionalInt.of(1), report(1).oldestStored());
        final VersionedCounter newest = new VersionedCounter(database, 1);
        group.restarts(1, newest);
        group.elect(1);
        assertEquals(3, pay(1));
        assertEquals(List.of("1>1"), newest.told);
    }

    @Test
    void aStateOnDiskIsNotMarkedWithAnEntryBeforeItsFirstVersion() {
        final DiskCounter.Database database = new DiskCounter.Database();
        startFounders(1, 1, 1, 1);
        group.restarts(1, new VersionedCounter(database, 1));
        group.foundersMeet();
        group.stops(3);
        group.runsFor(7_000);
        assertTrue(group.agent(1).status().appliedIndex() > 0);
        group.restarts(1, new VersionedCounter(database, 1));
        assertEquals(0, database.committed.index(), "only the mark of the given state is there");
    }

    @Test
    void aMigrationThatThrowsNamesItsOnlyCure() {
        startFounders(0, UNDECLARED);
        tills[1].offersView = false;
        group.elect(1);
        group.runsFor(200);
        group.restarts(1, new StateMachine<>() {
            @Override
            public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
                return index;
            }

            @Override
            public Optional<Versioned> versioned() {
                return Optional.of(new Versioned() {
                    @Override
                    public int newestVersion() {
                        return 1;
                    }

                    @Override
                    public void onVersion(int from, int to) {
                        if (from < to) {
                            throw new IllegalStateException("half migrated");
                        }
                    }
                });
            }
        });
        group.elect(1);
        done(group.agent(1).raiseVersion(1));
        group.runsFor(10);
        assertTrue(group.failureOf(1).endsWith("fix onVersion and start it again"), group.failureOf(1));
        deploy(1, 0, 1);
        assertFees(BONUS, 1);
    }
}
