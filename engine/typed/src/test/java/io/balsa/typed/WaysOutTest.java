package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.typed.Fees.Program.RIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.node.Rescue;
import io.balsa.node.Restore;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.FeeGroup.Kept;
import io.balsa.typed.Fees.Program;
import io.balsa.typed.Sum.Commit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows each way out that {@code docs/faulty-release.md} gives for states that differ. */
@Tag("system")
class WaysOutTest {
    private static final long AMOUNT = 100;
    private static final Program WRONG = new Program(2, 0, 0);
    private static final Program NEW_HASH = new Program(1, 0, 1);
    private static final Program SHARING = new Program(1, 0, 0, true);
    private static final Set<Integer> PAIR = Set.of(0, 1);
    private static final Set<Integer> THREE = Set.of(0, 1, 2);
    private static final SortedMap<Integer, String> ADDRESSES = new TreeMap<>();
    private static final List<BalsaHost> HOSTS = new ArrayList<>();
    private static final AtomicInteger GROUPS = new AtomicInteger();

    @TempDir
    private static Path root;
    private FeeGroup group;

    @BeforeAll
    static void openHosts() {
        THREE.forEach(id -> ADDRESSES.put(id, "127.0.0.1:" + FreePorts.neighbours(2)));
        ADDRESSES.keySet().forEach(id -> HOSTS.add(BalsaHost.of(id, ADDRESSES, root.resolve(id.toString())).open()));
    }

    @AfterAll
    static void closeHosts() {
        HOSTS.forEach(BalsaHost::close);
    }

    @AfterEach
    void closeGroup() {
        group.close();
    }

    @ParameterizedTest
    @EnumSource
    void aMemberThatTheMajorityHasStoppedReturnsWithTheRightProgram(Kept kept) throws IOException {
        create(kept, THREE);
        for (final int id : List.of(0, 2)) { // they keep their logs, since a snapshot from them would mend member 1
            group.start(id, group.member(id, raft -> raft.keepLogBytes(1 << 30)).bootstrap(true), RIGHT);
        }
        // It stores its state before a check stops it. As a leader it might send that state to another member.
        group.start(1, group.member(1, raft -> SteadyLeader.timeouts(raft.stateHashEvery(0))).bootstrap(true), WRONG);
        group.awaitFounding();
        group.charge(AMOUNT);
        group.compact(1);
        group.start(1, WRONG);
        assertStopsAsDifferent(1);

        if (kept == Kept.DISK) {
            group.database(1).set(Commit.EMPTY);
            assertSays(assertThrows(RaftException.class, () -> group.start(1, RIGHT)).getMessage(), "rebuild(true)");
            group.start(1, group.member(1).rebuild(true), RIGHT);
        } else {
            group.start(1, RIGHT);
        }
        if (kept == Kept.SNAPSHOT) {
            assertStopsAsDifferent(1);
            group.moveAside(1);
            group.start(1, group.member(1).rebuild(true), RIGHT);
        }
        group.assertAgrees(AMOUNT);
    }

    @ParameterizedTest
    @EnumSource
    void aVoterThatWasDownDecidesForTheTrustedLeader(Kept kept) throws IOException {
        create(kept, THREE);
        for (final int id : THREE) {
            group.start(id, steady(id).bootstrap(true), id == 1 ? WRONG : RIGHT);
        }
        group.awaitFounding();
        group.stop(2);
        transferLeadership(0, 1);
        assertSays(diverge(), "snapshot sides with the leader");

        transferLeadership(1, 0);
        group.start(2, steady(2), RIGHT);
        assertStopsAsDifferent(1);
        assertEquals(kept != Kept.LOG, group.status(2).snapshots().installed() > 0);
        group.assertServes(AMOUNT);

        group.moveAside(1); // the message's steps, which leave a database to the rebuild
        group.start(1, steady(1).rebuild(true), RIGHT);
        group.assertAgrees(AMOUNT);
    }

    @ParameterizedTest
    @EnumSource
    void theWrongMemberIsRemovedAndJoinsAgain(Kept kept) throws IOException {
        found(kept, RIGHT, WRONG);
        diverge();

        change(Change.remove(1));
        group.moveAside(1);
        group.assertServes(AMOUNT);
        group.database(1).set(Commit.EMPTY);
        group.start(1, group.member(1).joining(true), RIGHT);
        change(Change.add(1, ADDRESSES.get(1)));
        group.assertAgrees(AMOUNT);
    }

    @ParameterizedTest
    @EnumSource
    void theFormerReleaseHelpsUntilTheWrongStateIsStored(Kept kept) {
        found(kept, RIGHT, WRONG);
        diverge();

        final long lastCheck = group.status(0).stateCheck().index();
        group.start(1, RIGHT);
        if (kept != Kept.LOG) {
            group.awaitAll("a new check", id -> group.status(id).stateCheck().index() > lastCheck);
            group.awaitRefusal();
            change(Change.remove(1));
            group.stop(1);
        }
        group.assertAgrees(AMOUNT);
    }

    @Test
    void aWrongMajorityOnDiskIsRepairedByAReplayIntoEmptyDatabases() {
        final IntFunction<BalsaNode> withWholeLog = id -> group.member(id, raft -> raft.keepLogBytes(1 << 30));
        outvoteTheRightMember(Kept.DISK, withWholeLog);
        group.close();

        THREE.forEach(id -> group.start(id, withWholeLog.apply(id), RIGHT));
        assertStopsAsDifferent(2); // the former release alone is no way out
        group.assertServes(3 * AMOUNT);
        group.close();

        THREE.forEach(id -> group.database(id).set(Commit.EMPTY));
        THREE.forEach(id -> group.start(id, withWholeLog.apply(id), RIGHT));
        group.assertAgrees(2 * AMOUNT);
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOT", "DISK"})
    void aRescueOfAWrongMemberWithOnlyItsFirstSnapshotKeepsAllCommands(Kept kept) throws IOException {
        outvoteTheRightMember(kept, id -> group.member(id, raft -> raft.keepLogBytes(1 << 30)));
        group.charge(AMOUNT); // the right member lacks this one
        group.node(0).takeSnapshot().join();
        group.close();

        group.deleteSnapshots(0, 1);
        restore(rescue(group.copy(0), Commit.EMPTY, RIGHT), RIGHT);
        group.assertAgrees(3 * AMOUNT);
    }

    @Test
    void aWrongMajorityOnDiskLeavesOnlyARescueAfterACompaction() throws IOException {
        outvoteTheRightMember(Kept.DISK, id -> group.member(id));
        group.compact();
        group.close();

        final Path rightDirectory = group.copy(2);
        final Commit rightDatabase = group.database(2).get();
        THREE.forEach(id -> group.database(id).set(Commit.EMPTY));
        for (final int id : PAIR) {
            // A leader may have written a snapshot for member 2, and would start from it with the same wrong state.
            group.deleteSnapshots(id, 0);
            assertSays(assertThrows(RaftException.class, () -> group.start(id, RIGHT)).getMessage(), "rebuild(true)");
        }
        assertThrows(RaftException.class, () -> rescue(0, RIGHT), "the log no longer reaches back to entry 1");

        restore(rescue(rightDirectory, rightDatabase, RIGHT), RIGHT);
        group.assertAgrees(2 * AMOUNT);
    }

    @ParameterizedTest
    @EnumSource
    void aRescueAfterASnapshotKeepsTheChosenState(Kept kept) throws IOException {
        found(kept, new Program(3, 0, 0), new Program(5, 0, 0));
        group.compact();
        group.charge(AMOUNT);
        assertSays(group.awaitRefusal(), "take a snapshot");

        group.node(1).takeSnapshot().join();
        group.close();
        restore(rescue(1, RIGHT), RIGHT);
        group.assertAgrees(5 * AMOUNT);
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOT", "DISK"})
    void aRescueWithACorrectedHashNeedsANewHashVersion(Kept kept) throws IOException {
        found(kept, new Program(1, 1, 0), new Program(1, 2, 0));
        diverge();

        group.node(1).takeSnapshot().join();
        group.close();
        assertSays(assertThrows(RaftException.class, () -> rescue(1, RIGHT)).getMessage(), "stateHashVersion");
        restore(rescue(1, NEW_HASH), NEW_HASH);
        group.assertAgrees(AMOUNT);
    }

    @ParameterizedTest
    @EnumSource
    void aCorrectedHashIsRolledOutUnderANewHashVersion(Kept kept) {
        assertSays(refuseForFaultyHashes(kept), "stateHashVersion");

        for (int id = 0; id < 3; id++) {
            group.start(id, NEW_HASH);
            group.awaitAll("an election", member -> group.status(member).leaderId() >= 0);
        }
        group.assertAgrees(AMOUNT);
    }

    @ParameterizedTest
    @EnumSource
    void aFaultyHashIsTurnedOffUnlessTheStateIsOnDisk(Kept kept) {
        assertSays(refuseForFaultyHashes(kept), "stateHashEvery(0)");

        for (final int id : ADDRESSES.keySet()) {
            final Program nextProcess = new Program(1, 10L + id, 0);
            if (kept == Kept.DISK) {
                assertSays(assertThrows(RaftException.class, () -> group.start(id, withoutChecks(id), nextProcess))
                    .getMessage(), "correct it and raise stateHashVersion");
                group.start(id, NEW_HASH);
            } else {
                group.start(id, withoutChecks(id), nextProcess);
            }
        }
        group.assertServes(AMOUNT);
    }

    @Test
    void changedSnapshotsAreReplacedFromTheMemoryOfTheRunningMembers() throws IOException {
        stopAtAChangedSnapshot();

        PAIR.forEach(this::takeQuietSnapshot);
        rebuildFromASnapshot(2);
        for (final int id : PAIR) {
            group.start(id, RIGHT);
            group.assertAgrees(3 * AMOUNT);
        }
    }

    @Test
    void withoutAHashAMemberThatHasRestoredAChangedSnapshotIsRebuilt() throws IOException {
        changeAllSnapshots(Fees.WithoutHash::new, () -> group.charge(AMOUNT));
        group.start(2, RIGHT);
        assertEquals(4 * AMOUNT, group.read(2), "it runs, with the last charge applied twice");

        group.stop(2);
        PAIR.forEach(this::takeQuietSnapshot);
        rebuildFromASnapshot(2);
        for (final int id : PAIR) {
            group.start(id, RIGHT);
            group.assertServes(3 * AMOUNT);
        }
    }

    @Test
    void whereTimersChangeTheNewSnapshotsTooTheRebuildIsRepeated() throws IOException {
        final AtomicLong clock = new AtomicLong(Fees.WithTimer.FIRST_MILLIS);
        final Runnable timer = () -> group.passDay(clock);
        changeAllSnapshots(program -> new Fees.WithTimer(program, clock::get), timer);
        group.stop(2);

        PAIR.forEach(id -> group.storeDuring(id, timer));
        group.moveAside(2);
        group.start(2, group.member(2).rebuild(true), RIGHT);
        assertSays(group.awaitStop(2), "could not be restored from its snapshot");
        group.store();
        rebuildFromASnapshot(2);
        group.assertAgrees(5);

        group.storeDuring(1, timer);
        Poll.await("member 2 leads", () -> {
            PAIR.forEach(id -> group.node(id).handOver(OptionalInt.of(2), PATIENCE));
            return group.status(2).leaderId() == 2;
        });
        group.start(1, RIGHT);
        assertSays(group.awaitStop(1), "could not be restored from its snapshot");
        rebuildFromASnapshot(1);
        group.start(0, RIGHT);
        group.assertAgrees(6);
    }

    @Test
    void theLastMemberThatRunsBesideChangedSnapshotsIsRescued() throws IOException {
        stopAtAChangedSnapshot();
        group.stop(1);

        takeQuietSnapshot(0);
        group.close();
        restore(rescue(0, RIGHT), RIGHT);
        group.assertAgrees(3 * AMOUNT);
    }

    @Test
    void aNewHashVersionAcceptsAChangedSnapshot() {
        stopAtAChangedSnapshot();

        group.start(2, NEW_HASH);
        assertEquals(4 * AMOUNT, group.read(2), "the last charge is in the snapshot, and is replayed too");
    }

    /** Lets a charge change the snapshot of each of three members, and restarts member 2 with the right program. */
    private void stopAtAChangedSnapshot() {
        changeAllSnapshots(Fees.InMemory::new, () -> group.charge(AMOUNT));
        group.start(2, RIGHT);
        final String why = group.awaitStop(2);
        assertSays(why, "keep the other members running, since the right state may be only in their memory");
        assertSays(why, "if later commands changed the snapshot while it was written, follow \"A changed snapshot\"");
    }

    private void changeAllSnapshots(Function<Program, Fees.InMemory> kind, Runnable charge) {
        create(Kept.SNAPSHOT, THREE);
        group.use(kind);
        THREE.forEach(id -> group.start(id, group.member(id).bootstrap(true), SHARING));
        group.awaitFounding();
        group.compact();
        for (int id = 0; id < 3; id++) {
            group.storeDuring(id, charge);
        }
    }

    private void rebuildFromASnapshot(int member) throws IOException {
        group.moveAside(member);
        group.start(member, group.member(member).rebuild(true), RIGHT);
        group.awaitAll("the rebuild", id -> group.status(id).voter() && group.status(id).appliedIndex() > 0);
        assertTrue(group.status(member).snapshots().installed() > 0);
    }

    private void takeQuietSnapshot(int id) {
        Poll.await("the same index twice",
            () -> group.node(id).takeSnapshot().join().equals(group.node(id).takeSnapshot().join()));
    }

    private void create(Kept kept, Set<Integer> founders) {
        group = new FeeGroup(HOSTS, root, "fees" + GROUPS.incrementAndGet(), kept, founders);
    }

    private void found(Kept kept, Program... programs) {
        create(kept, programs.length == 2 ? PAIR : THREE);
        for (int id = 0; id < programs.length; id++) {
            group.start(id, group.member(id).bootstrap(true), programs[id]);
        }
        group.awaitFounding();
    }

    /** Charges once before and once after members 0 and 1 get a faulty release, upon which they stop member 2. */
    private void outvoteTheRightMember(Kept kept, IntFunction<BalsaNode> member) {
        create(kept, THREE);
        THREE.forEach(id -> group.start(id, member.apply(id).bootstrap(true), RIGHT));
        group.awaitFounding();
        group.charge(AMOUNT);
        group.store();
        for (final int id : PAIR) {
            group.start(id, member.apply(id), WRONG);
            group.assertAgrees(AMOUNT); // it has replayed no charge
        }
        group.charge(AMOUNT);
        assertSays(group.awaitStop(2), "may be the only right one: keep its directory and any database");
        group.assertServes(3 * AMOUNT);
    }

    private BalsaNode withoutChecks(int id) {
        return group.member(id, raft -> raft.stateHashEvery(0));
    }

    /** Returns a member of a group in which only member 0 campaigns unasked. */
    private BalsaNode steady(int id) {
        return group.member(id, SteadyLeader::timeouts);
    }

    /** Lets the members store different states, and returns the message of their refusal. */
    private String diverge() {
        group.compact();
        group.charge(AMOUNT);
        final String refusal = group.awaitRefusal();
        group.store();
        return refusal;
    }

    /** Lets three members store equal states with different hashes, and returns the message of their refusal. */
    private String refuseForFaultyHashes(Kept kept) {
        found(kept, new Program(1, 1, 0), new Program(1, 2, 0), new Program(1, 3, 0));
        return diverge();
    }

    private void transferLeadership(int from, int to) {
        Poll.await("member " + to + " leads", () -> {
            group.node(from).handOver(OptionalInt.of(to), PATIENCE);
            return group.status(to).leaderId() == to;
        });
    }

    /** Asks both members of a pair, since either may lead. */
    private void change(Change change) {
        Poll.await(change + " is done",
            () -> PAIR.stream().anyMatch(id -> group.node(id).change(change, PATIENCE) instanceof ChangeOutcome.Done));
    }

    private Path rescue(int id, Program program) {
        return rescue(group.directory(id), group.database(id).get(), program);
    }

    private Path rescue(Path directory, Commit database, Program program) {
        return TypedNode.rescue(Rescue.of(directory).oldMembersAreStopped(true), root.resolve(GROUPS.get() + ".backup"),
            group.machine(program, new AtomicReference<>(database))).file();
    }

    private void restore(Path backup, Program program) throws IOException {
        final Map<Integer, Path> directories = new TreeMap<>();
        for (final int id : PAIR) {
            group.moveAside(id);
            group.database(id).set(Commit.EMPTY);
            directories.put(id, group.directory(id));
        }
        final long clusterId = Restore.of(backup, ADDRESSES.headMap(PAIR.size())).into(directories).clusterId();
        PAIR.forEach(id -> group.start(id, group.member(id).clusterId(clusterId), program));
    }

    private void assertStopsAsDifferent(int id) {
        assertSays(group.awaitStop(id), "the state of this node differs");
    }

    private static void assertSays(String message, String words) {
        assertTrue(message.contains(words), message);
    }
}
