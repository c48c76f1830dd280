package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.SnapshotList;
import io.balsa.node.BackupFile;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.node.OpenNode;
import io.balsa.node.Rescue;
import io.balsa.node.Restore;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.Sum.Add;
import io.balsa.typed.Sum.Commit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** States on disk beside real directories: starts, refusals, rebuilds, installs and backups. */
@Tag("system")
class OnDiskNodesTest {
    @TempDir
    private Path dir;
    private final Map<Integer, String> alone = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
    private final Map<Integer, String> pair = Map.of(0, alone.get(0), 1, "127.0.0.1:" + FreePorts.neighbours(2));
    private final AtomicReference<Commit> database = new AtomicReference<>(Commit.EMPTY);

    private static BalsaNode small(BalsaNode member) {
        return member.log(new MmapConfig(1 << 20, 1 << 20))
            .raft(raft -> raft.snapshotEveryBytes(200).keepLogBytes(0).maxCommandBytes(1 << 10));
    }

    private Path directory() {
        return dir.resolve("node");
    }

    private BalsaNode member() {
        return small(BalsaNode.of(0, alone, directory()));
    }

    private static void addTen(TypedNode<Add, Long> node) {
        for (int i = 0; i < 10; i++) {
            node.submit(new Add(1), PATIENCE).orElseThrow();
        }
    }

    /** Leaves a sum of 10, a log without its front and no snapshot. */
    private StateMark runsAlone() {
        try (TypedNode<Add, Long> node = TypedNode.start(member().bootstrap(true), new Sum(database))) {
            node.read(() -> true, PATIENCE); // a change does not wait for the election
            // At level 1 a mark names no members.
            assertInstanceOf(ChangeOutcome.Done.class, node.raft().change(Change.upgrade(), PATIENCE));
            addTen(node);
            Poll.await("the log loses its front", () -> node.raft().status().snapshots().firstIndex() > 5);
            Poll.await("the first snapshot goes", () -> SnapshotList.list(directory()).isEmpty());
        }
        return StateMark.decode(database.get().mark().orElseThrow());
    }

    private void assertRefused(BalsaNode member, String words) {
        final Commit before = database.get();
        final String said =
            assertThrows(RaftException.class, () -> TypedNode.start(member, new Sum(database))).getMessage();
        assertTrue(said.contains(words), said);
        assertEquals(before, database.get(), "the state stays");
    }

    /** Checks that the sole voter is advised no rebuild, and that one changes nothing. */
    private void assertKeptAsLastCopy(String words) {
        final Optional<Identity> before = MmapStorage.identityOf(directory());
        assertRefused(member(), words);
        assertRefused(member(), "only voter");
        assertRefused(member().rebuild(true), "last copy");
        assertEquals(before, MmapStorage.identityOf(directory()));
        assertFalse(Files.exists(directory().resolve("damaged")));
    }

    /** Rebuilds the member while no peer runs, and starts it again with and without that option. */
    private void assertRebuiltAs(Standing standing) {
        final Commit before = database.get();
        for (final boolean rebuilds : List.of(true, true, false)) {
            TypedNode.start(small(BalsaNode.of(0, pair, directory())).rebuild(rebuilds), new Sum(database)).close();
            assertEquals(standing, MmapStorage.identityOf(directory()).orElseThrow().standing());
            assertEquals(before, database.get(), "the state stays until a leader refills it");
        }
    }

    private void damageLastRecord() throws IOException {
        final Path segment;
        try (Stream<Path> files = Files.walk(directory().resolve("log"))) {
            segment = files.filter(file -> file.toString().endsWith(".cq4")).max(Path::compareTo).orElseThrow();
        }
        final byte[] bytes = Files.readAllBytes(segment);
        int last = bytes.length - 1;
        while (bytes[last] == 0) {
            last--;
        }
        bytes[last] ^= 1;
        Files.write(segment, bytes);
    }

    private void replaceMark(StateMark mark, long clusterId, long term, Optional<Membership.Entry> members) {
        database.set(new Commit(Optional.of(new StateMark(clusterId, 0, mark.storeId(), mark.index(), term,
            mark.stateHash(), mark.time(), mark.date(), members, mark.sessions()).encode()), 10));
    }

    /** Returns the members of {@code mark} with a second voter, as if that had been added last. */
    private Optional<Membership.Entry> withPeer(StateMark mark) {
        final Membership members = mark.members().orElseThrow().membership();
        return Optional.of(new Membership.Entry(mark.index(), members.withMembers(List.of(members.members().getFirst(),
            new Membership.Member(1, true, false, false, Membership.ANY_STORE, pair.get(1), 0)))));
    }

    private void assertRestoredWithTen(BackupFile backup) {
        final Path restored = Path.of(backup.file() + "-restored");
        Restore.of(backup.file(), alone).into(Map.of(0, restored));
        try (TypedNode<Add, Long> node = TypedNode.start(small(BalsaNode.of(0, alone, restored)),
            new Sum(new AtomicReference<>(Commit.EMPTY)))) {
            assertEquals(11, node.submit(new Add(1), PATIENCE).orElseThrow());
        }
    }

    @Test
    void aFounderKeepsItsDatabaseAndReplaysFromItsFirstSnapshot() throws IOException {
        database.set(new Commit(Optional.of(new StateMark(1, 5, 1, 0, 0, 0, 0, 0, Optional.empty(),
            new UnsafeBuffer(new byte[0])).encode()), 1_000)); // a copy of another founder's
        final BalsaNode member = BalsaNode.of(0, alone, directory()).bootstrap(true);
        for (final long sum : List.of(1_001L, 1_002L)) {
            try (TypedNode<Add, Long> node = TypedNode.start(member, new Sum(database))) {
                assertEquals(sum, node.submit(new Add(1), PATIENCE).orElseThrow());
            }
            database.set(Commit.EMPTY);
        }
        for (final SnapshotList.Item snapshot : SnapshotList.list(directory())) {
            Files.delete(snapshot.file());
        }
        assertRefused(member, "first state");
        final String said = assertThrows(RaftException.class, () -> TypedNode.rescue(
            Rescue.of(directory()).oldMembersAreStopped(true), dir.resolve("rescued"), new Sum(database))).getMessage();
        assertTrue(said.contains("the state that its group was founded with"), said);
    }

    @Test
    void aRebuildLeavesASoundMemberAloneAndItsMarkNamesTheMembers() {
        runsAlone();
        final BalsaNode withoutAddresses = small(BalsaNode.of(0, Map.of(), directory())).rebuild(true);
        try (OpenNode open = withoutAddresses.open(new Sum(database))) {
            assertEquals(OpenNode.Preparation.NONE, open.preparation());
            assertEquals(alone, open.members());
        }
        final Sum sum = new Sum(database);
        try (TypedNode<Add, Long> node = TypedNode.start(withoutAddresses, sum)) {
            assertEquals(11, node.submit(new Add(1), PATIENCE).orElseThrow());
            assertEquals(1, node.read(() -> sum.applied, PATIENCE));
        }
    }

    @Test
    void aDamagedMarkIsRefusedUntilItsStateIsDeletedAndRebuilt() throws IOException {
        runsAlone();
        database.set(new Commit(Optional.of(new byte[100]), 10));
        assertRefused(member(), "is damaged");
        assertRefused(member().rebuild(true), "delete the state");
        assertEquals(Standing.VOTER, MmapStorage.identityOf(directory()).orElseThrow().standing());
        database.set(Commit.EMPTY);
        assertKeptAsLastCopy("covers entries up to 0");
        assertRefused(small(BalsaNode.of(0, pair, directory())).rebuild(true), "last copy"); // the log hides no voter
        damageLastRecord();
        assertRebuiltAs(Standing.REBUILDING);
    }

    @Test
    void aRebuildWithoutTheMachineIsRefused() {
        runsAlone();
        final String said = assertThrows(RaftException.class, () -> member().rebuild(true).open().close()).getMessage();
        assertTrue(said.contains("whose state is on disk"), said);
        try (TypedNode<Add, Long> node = TypedNode.start(member(), new Sum(database))) {
            assertEquals(11, node.submit(new Add(1), PATIENCE).orElseThrow());
        }
    }

    @Test
    void aRebuildOfALostLogKeepsTheStateWhichCanBeRescued() throws IOException {
        final StateMark mark = runsAlone();
        Files.move(directory().resolve("log"), dir.resolve("lost"));
        try (TypedNode<Add, Long> node = TypedNode.start(member().rebuild(true), new Sum(database))) {
            Poll.await("the member reaches its mark", () -> node.raft().status().appliedIndex() >= mark.index());
            assertEquals(mark.index(), node.raft().status().appliedIndex());
        }
        assertEquals(Standing.REBUILDING, MmapStorage.identityOf(directory()).orElseThrow().standing());
        assertEquals(10, database.get().sum());
        assertEquals(mark.index(), TypedNode.rescue(Rescue.of(directory()).oldMembersAreStopped(true),
            dir.resolve("rescued"), new Sum(database)).index());
    }

    @Test
    void aWipedDirectoryIsNotFormattedBesideItsState() throws IOException {
        final StateMark mark = runsAlone();
        Files.move(directory(), dir.resolve("gone"));
        assertRefused(member().bootstrap(true), "is empty, but the state on disk is that of node 0");
        assertKeptAsLastCopy("rescue its state on disk with an empty folder");
        assertFalse(Files.exists(directory()));
        assertRestoredWithTen(TypedNode.rescue(Rescue.of(Files.createDirectory(directory())).oldMembersAreStopped(true),
            dir.resolve("rescued"), new Sum(new AtomicReference<>(database.get()))));

        replaceMark(mark, mark.clusterId(), mark.term(), withPeer(mark));
        assertRebuiltAs(Standing.VOTE_LOST);
        try (OpenNode open = small(BalsaNode.of(0, Map.of(), directory())).open(new Sum(database))) {
            assertEquals(pair, open.members(), "as the mark had named them");
        }
    }

    @Test
    void aSecondFounderIsRebuiltOnceItsStateIsMovedAwayToo() throws IOException {
        runsAlone();
        Files.move(directory(), dir.resolve("gone"));
        assertRefused(small(BalsaNode.of(0, pair, directory())).rebuild(true),
            "another group is the real one, move this node's directory and its state on disk away");
        database.set(Commit.EMPTY);
        assertRebuiltAs(Standing.VOTE_LOST);
    }

    @Test
    void aWrongOrForeignStateIsNeverClearedAndOneOfALaterTermCostsTheVote() {
        final StateMark mark = runsAlone();
        database.set(new Commit(database.get().mark(), 11));
        assertRefused(member().rebuild(true), "delete the state");
        replaceMark(mark, mark.clusterId() + 1, mark.term(), mark.members());
        assertRefused(member(), "belongs to cluster");
        assertRefused(member().rebuild(true), "belongs to cluster");
        assertEquals(Standing.VOTER, MmapStorage.identityOf(directory()).orElseThrow().standing());

        replaceMark(mark, mark.clusterId(), mark.term() + 100, mark.members());
        assertKeptAsLastCopy("older copy");
        replaceMark(mark, mark.clusterId(), mark.term() + 100, withPeer(mark));
        assertRebuiltAs(Standing.VOTE_LOST);
    }

    @Test
    @Tag("slow")
    void aMemberThatWasAwayIsSentAFileWhichIsThenDeleted() {
        final List<AtomicReference<Commit>> databases =
            List.of(database, new AtomicReference<>(Commit.EMPTY), new AtomicReference<>(Commit.EMPTY));
        final int[] starts = {0};
        try (LocalGroup<TypedNode<Add, Long>> group = LocalGroup.start(3, dir,
            member -> TypedNode.start(small(member), new Sum(databases.get(Math.min(starts[0]++, 2)))))) {
            group.member(0).enableFeed(PATIENCE).orElseThrow(); // waits for the level, which takes all founders
            group.stop(2);
            final long behind = group.member(0).raft().status().lastIndex() + 10;
            final AtomicLong added = new AtomicLong();
            Poll.await("two logs lose their fronts", () -> {
                // The leader may hold some bytes of its log for the member that has just left.
                group.member(0).submit(new Add(1), PATIENCE); // a member that is sent a snapshot may miss a reply
                return added.incrementAndGet() >= 30 && Stream.of(0, 1)
                    .map(id -> group.member(id).raft().status().snapshots())
                    .allMatch(files -> files.firstIndex() > behind && files.index() == 0 && !files.writing());
            });
            group.restart(2);
            Poll.await("member 2 catches up", () -> databases.get(2).get().sum() == added.get());
            Poll.await("member 2 installs a file", () -> group.member(2).raft().status().snapshots().installed() > 0);
            assertEquals(added.get() + 1, group.member(2).submit(new Add(1), PATIENCE).orElseThrow());
            Poll.await("the file is deleted", () -> group.member(2).raft().status().snapshots().index() == 0
                && SnapshotList.list(dir.resolve("node2")).isEmpty());
        }
    }

    @Test
    void aBackupAndARescueFoundNewGroups() {
        runsAlone();
        final BackupFile rescued = TypedNode.rescue(Rescue.of(directory()).oldMembersAreStopped(true),
            dir.resolve("rescued"), new Sum(new AtomicReference<>(database.get())));
        final BackupFile saved;
        try (TypedNode<Add, Long> node = TypedNode.start(member(), new Sum(database))) {
            saved = node.backup(dir.resolve("saved"), PATIENCE);
        }
        assertRestoredWithTen(rescued);
        assertRestoredWithTen(saved);
    }

    @Test
    void theStateAsAValueIsWhatTheViewWrites() {
        final Sum sum = new Sum(database);
        sum.apply(new Add(3));
        final byte[] seven = {0, 0, 0, 0, 0, 0, 0, 7};
        sum.restore(seven);
        sum.checkpoint(new byte[0]);
        assertArrayEquals(seven, sum.snapshot());
    }
}
