package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.SnapshotList;
import io.balsa.raft.CommandId;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage.Founding;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Saves, restores and rescues a group of a machine that is not the store's. */
@Tag("system")
final class BackupsTest {
    private static final byte[] ONE = {1};

    @TempDir
    private Path dir;

    private static final class Counter implements StateMachine<Long> {
        private long count;
        private boolean hasHash;

        static Counter loadedWith(long count) {
            final Counter loaded = new Counter();
            loaded.count = count;
            loaded.hasHash = true;
            return loaded;
        }

        @Override
        public long stateHash() {
            return hasHash ? count + 1 : NO_HASH;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return ++count;
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = count;
            return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            count = new DataInputStream(state).readLong();
        }
    }

    static StateMachine<Long> counter() {
        return ExactlyOnce.of(new Counter(), Codec.LONG);
    }

    private static void assertSays(Class<? extends Exception> type, String words, Executable call) {
        final String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains(words), message);
    }

    private RaftNode<Long> restored(Path file) {
        final Map<Integer, String> members = Loopback.members(1);
        final Restore.Group group = Restore.of(file, members).into(Map.of(0, dir.resolve("new")));
        return BalsaNode.of(0, members, dir.resolve("new")).clusterId(group.clusterId()).start(counter());
    }

    private static Map<Path, String> filesIn(Path tree) throws IOException {
        final Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(tree)) {
            for (final Path file : files.toList()) {
                found.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return found;
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void restoreAndRescueWorkOnOtherVolumes(@TempDir(factory = MemoryDir.class) Path volumes) throws IOException {
        final BalsaNode old = BalsaNode.development(dir.resolve("old"));
        try (RaftNode<Long> node = old.start(counter())) {
            node.submit(ONE, PATIENCE).orElseThrow();
            BackupFile.save(node, old, dir.resolve("backup"), PATIENCE);
        }
        final Path home = Files.createDirectory(dir.resolve("new"));
        for (final String name : List.of("log", "snapshots")) {
            Files.createSymbolicLink(home.resolve(name), volumes.resolve(name));
            assertSays(RaftException.class, name + " is a link to", () -> restored(dir.resolve("backup")));
            Files.createDirectories(volumes.resolve(name).resolve("lost+found"));
        }
        try (RaftNode<Long> node = restored(dir.resolve("backup"))) {
            assertEquals(2, node.submit(ONE, PATIENCE).orElseThrow());
        }
        assertTrue(Files.isSymbolicLink(home.resolve("log")) && Files.isSymbolicLink(home.resolve("snapshots")));
        Files.createSymbolicLink(volumes.resolve("log/loop"), volumes);
        final Map<Path, String> before = filesIn(volumes);
        assertFalse(before.toString().contains(".restoring"), before::toString);
        final Counter rescued = new Counter();
        Rescue.of(home).oldMembersAreStopped(true).saveTo(dir.resolve("rescued"), ExactlyOnce.of(rescued, Codec.LONG));
        assertEquals(2, rescued.count);
        assertEquals(before, filesIn(volumes));
    }

    @Test
    void aRestoredGroupKeepsItsNameAndGoesOnAfterItsBackup() {
        final Map<Integer, String> members = Loopback.members(1);
        final BalsaNode old = BalsaNode.development(dir.resolve("old"));
        final Feed.Position stored;
        final BackupFile backup;
        try (RaftNode<Long> node = old.start(counter())) {
            node.enableFeed(PATIENCE);
            node.submit(ONE, PATIENCE).orElseThrow();
            stored = ((Feed.Batch<byte[]>) node.feed(Feed.Position.START, 1 << 20, PATIENCE)).next();
            backup = BackupFile.save(node, old, dir.resolve("backup"), PATIENCE);
        }
        final Path home = dir.resolve("new");
        final Restore.Group group = Restore.of(backup.file(), members).into(Map.of(0, home));
        final String printed = Long.toHexString(group.clusterId());
        assertSays(RaftException.class, "clusterId(\"" + printed + "\")",
            () -> BalsaNode.of(0, members, home).cluster("orders").open());
        try (RaftNode<Long> node =
            BalsaNode.of(0, members, home).clusterId(printed).cluster("orders").start(counter())) {
            assertEquals("orders-0", node.name());
            node.submit(new byte[] {2}, PATIENCE).orElseThrow();
        }
        try (RaftNode<Long> node =
            BalsaNode.of(0, members, home).cluster("orders").clusterId(printed).start(counter())) {
            assertEquals("orders-0", node.name());
            node.submit(new byte[] {3}, PATIENCE).orElseThrow();
            final Feed.Batch<Byte> after = (Feed.Batch<Byte>) node
                .feed(Feed.Position.after(backup.index()), 1 << 20, PATIENCE).map(command -> command[0]);
            assertEquals(List.of((byte) 2, (byte) 3),
                after.entries().stream().map(entry -> ((Feed.Command<Byte>) entry).command()).toList());
            for (final Feed.Position other : List.of(stored, Feed.Position.after(backup.index() - 1),
                Feed.Position.after(backup.index() + 1))) {
                final String reason = ((Feed.Gone<byte[]>) node.feed(other, 1, PATIENCE)).reason();
                assertTrue(reason.contains("restore"), reason);
            }
        }
    }

    @Test
    void aGroupThatIsFoundedAnewRefusesTheOldPosition() {
        Feed.Position stored = Feed.Position.START;
        for (final String home : List.of("first", "second")) {
            try (RaftNode<Long> node = BalsaNode.development(dir.resolve(home)).start(counter())) {
                node.enableFeed(PATIENCE);
                node.submit(ONE, PATIENCE).orElseThrow();
                final Feed<byte[]> answer = node.feed(stored, 1, PATIENCE);
                assertEquals(home.equals("second"), answer instanceof Feed.Gone, answer.toString());
                stored = answer instanceof Feed.Batch<byte[]> batch ? batch.next() : stored;
            }
        }
    }

    @Test
    void anOpenSnapshotIsSavedOnlyIfItsBytesAreThoseAnnounced() throws IOException {
        final StateMachine<Long> withoutView = (index, term, command, offset, length) -> index;
        try (RaftNode<Long> node = BalsaNode.development(dir.resolve("plain")).start(withoutView)) {
            assertTrue(NodeAccess.of(node).openSnapshot().isEmpty());
        }
        try (RaftNode<Long> node = BalsaNode.development(dir.resolve("old")).start(counter())) {
            node.submit(ONE, PATIENCE).orElseThrow();
            final long index = node.takeSnapshot().join();
            final OpenSnapshot open = NodeAccess.of(node).openSnapshot().orElseThrow();
            for (int newer = 0; newer < 3; newer++) {
                node.submit(ONE, PATIENCE).orElseThrow();
                node.takeSnapshot().join();
            }
            assertEquals(index, BackupFile.save(() -> open, dir.resolve("backup")).index());
            assertSays(RaftException.class, "the member announced", () -> BackupFile.save(() -> new OpenSnapshot(
                open.clusterId(), open.snapshot(), open.members(), InputStream.nullInputStream()), dir.resolve("cut")));
        }
        assertEquals(List.of("backup", "old", "plain"), names());
        try (RaftNode<Long> node = restored(dir.resolve("backup"))) {
            assertEquals(2, node.submit(ONE, PATIENCE).orElseThrow());
        }
    }

    @Test
    void aRestoredGroupSharesNoIdAndNoIndexWithAnother() {
        final BalsaNode member = BalsaNode.development(dir.resolve("old"));
        final BackupFile first;
        final BackupFile second;
        try (RaftNode<Long> node = member.start(counter())) {
            first = BackupFile.save(node, member, dir.resolve("first"), PATIENCE);
            node.submit(ONE, PATIENCE).orElseThrow();
            second = BackupFile.save(node, member, dir.resolve("second"), PATIENCE);
        }
        final Map<Integer, String> members = Loopback.members(2);
        final Restore.Group group = Restore.of(first.file(), members).durability(Durability.MEMORY_QUORUM)
            .into(Map.of(0, dir.resolve("0")));
        assertNotEquals(first.clusterId(), group.clusterId());
        assertTrue(group.index() > first.index() + 1_000_000_000);
        assertEquals(group, Restore.of(first.file(), members).durability(Durability.MEMORY_QUORUM)
            .founding(group.founding()).into(Map.of(1, dir.resolve("1"))));
        assertNotEquals(group.clusterId(), Restore.of(second.file(), members).founding(group.founding())
            .into(Map.of(1, dir.resolve("other"))).clusterId());
        try (MmapStorage storage = MmapStorage.open(dir.resolve("0"), MmapConfig.defaults())) {
            assertEquals(first.term(), storage.votes().currentTerm());
            assertEquals(Durability.MEMORY_QUORUM, storage.identity().durability());
            assertTrue(storage.identity().voter());
        }
    }

    @Test
    void whatCannotBeDoneIsRefusedAndLeavesNothing() throws IOException {
        final BalsaNode member = BalsaNode.development(dir.resolve("old"));
        final Path file = dir.resolve("backup");
        final Rescue rescue = Rescue.of(dir.resolve("old"));
        try (RaftNode<Long> node = member.start(counter())) {
            node.submit(ONE, PATIENCE).orElseThrow();
            assertEquals(BackupFile.save(node, member, file, PATIENCE), BackupFile.verify(file));
            assertSays(RaftException.class, "exists", () -> BackupFile.save(node, member, file, PATIENCE));
            assertSays(IllegalArgumentException.class, "does not run on",
                () -> BackupFile.save(node, BalsaNode.development(dir.resolve("x")), dir.resolve("y"), PATIENCE));
            assertSays(IllegalStateException.class, "may lack acknowledged commands",
                () -> rescue.saveTo(dir.resolve("y"), counter()));
            assertSays(RaftException.class, "already open",
                () -> rescue.oldMembersAreStopped(true).saveTo(dir.resolve("y"), counter()));
        }
        assertSays(IllegalArgumentException.class, "outside", () -> rescue.saveTo(dir.resolve("old/y"), counter()));
        final byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        assertThrows(LogCorruptException.class, () -> BackupFile.verify(file));
        assertThrows(LogCorruptException.class, () -> restored(file).close());
        assertEquals(List.of("backup", "old"), names());
    }

    @Test
    void aSurvivorWithoutItsLogNamesItsSnapshotWhichRestores() throws IOException {
        final Path old = dir.resolve("old");
        try (RaftNode<Long> node = BalsaNode.development(old).start(counter())) {
            node.submit(ONE, PATIENCE).orElseThrow();
            node.takeSnapshot().join();
        }
        Files.move(old.resolve("log"), dir.resolve("lost"));
        assertSays(LogCorruptException.class, "restore the newest sound file in " + old.resolve("snapshots"),
            () -> Rescue.of(old).oldMembersAreStopped(true).saveTo(dir.resolve("y"), counter()));
        try (RaftNode<Long> node = restored(SnapshotList.list(old).getLast().file())) {
            assertEquals(2, node.submit(ONE, PATIENCE).orElseThrow());
        }
    }

    @Test
    void aFounderThatHasNotStoredItsFirstStateIsRescuedOnlyWithThatState() throws IOException {
        final Path old = dir.resolve("old");
        final StateMachine<Long> loaded = ExactlyOnce.of(Counter.loadedWith(7), Codec.LONG);
        try (RaftNode<Long> node = BalsaNode.development(old).start(loaded)) {
            node.submit(ONE, PATIENCE).orElseThrow();
        }
        try (MmapStorage storage = MmapStorage.open(old, MmapConfig.defaults())) {
            final Founding noted = storage.founding().orElseThrow();
            storage.keepFounding(new Founding(noted.id(), Founding.UNSTORED, noted.firstHash(), 0));
        }
        try (Stream<Path> files = Files.list(old.resolve("snapshots"))) {
            for (final Path file : files.toList()) {
                Files.delete(file);
            }
        }
        final Rescue rescue = Rescue.of(old).oldMembersAreStopped(true);
        assertSays(RaftException.class, "has not stored the state that its group was founded with",
            () -> rescue.saveTo(dir.resolve("y"), ExactlyOnce.of(Counter.loadedWith(0), Codec.LONG)));
        final Counter rescued = Counter.loadedWith(7);
        rescue.saveTo(dir.resolve("y"), ExactlyOnce.of(rescued, Codec.LONG));
        assertEquals(8, rescued.count);
    }

    @Test
    void aSecondFoundingIsNoSurvivor() {
        try (RaftNode<Long> node = BalsaNode.development(dir.resolve("old")).start(counter())) {
            node.submit(ONE, PATIENCE).orElseThrow();
        }
        try (MmapStorage storage = MmapStorage.open(dir.resolve("old"), MmapConfig.defaults())) {
            storage.markSecondFounding();
        }
        assertSays(RaftException.class, "founded a second time",
            () -> Rescue.of(dir.resolve("old")).oldMembersAreStopped(true).saveTo(dir.resolve("y"), counter()));
    }

    @Test
    void aDamagedSnapshotIsNamedAsTheCause() throws IOException {
        final BalsaNode member = BalsaNode.development(dir.resolve("old"));
        try (RaftNode<Long> node = member.start(counter())) {
            node.submit(ONE, PATIENCE).orElseThrow();
            node.takeSnapshot().join();
        }
        final Path snapshot = SnapshotList.list(dir.resolve("old")).getLast().file();
        final byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length / 2] ^= 1;
        Files.write(snapshot, bytes);
        assertSays(RaftException.class, "at another member",
            () -> BackupFile.copyNewest(dir.resolve("old"), 1, dir.resolve("y")));
    }

    @Test
    void aRestoredGroupHandsItsLeadershipOver() {
        final BalsaNode member = BalsaNode.development(dir.resolve("old"));
        try (RaftNode<Long> node = member.start(counter())) {
            BackupFile.save(node, member, dir.resolve("backup"), PATIENCE);
        }
        final Map<Integer, String> members = Loopback.members(2);
        final long clusterId = Restore.of(dir.resolve("backup"), members)
            .into(Map.of(0, dir.resolve("0"), 1, dir.resolve("1"))).clusterId();
        // Member 0 wins the election. Member 1 takes over, and its timeout outlasts every pause of a busy computer.
        final IntFunction<RaftNode<Long>> start = id -> BalsaNode.of(id, members, dir.resolve(Integer.toString(id)))
            .raft(raft -> raft.checkQuorum(false)
                .electionTimeout(id == 0 ? Duration.ofMillis(300) : Duration.ofMinutes(9)))
            .clusterId(clusterId).start(counter());
        try (RaftNode<Long> first = start.apply(0); RaftNode<Long> leader = start.apply(1)) {
            assertEquals(1, first.submit(ONE, PATIENCE).orElseThrow());
            // An entry after TimeoutNow would cost member 1 its election. It then refuses pre-votes for its timeout.
            Poll.await("the leader has logged both storage ids", () -> first.status().members().membership().members()
                .stream().noneMatch(one -> one.store() == Membership.ANY_STORE));
            Poll.await("member 1 leads", () -> {
                first.handOver(OptionalInt.of(1), PATIENCE);
                return leader.leadership().leads();
            });
            assertEquals(2, first.submit(ONE, PATIENCE).orElseThrow());
            final long term = leader.leadership().term();
            leader.stop(PATIENCE);
            assertTrue(leader.status().term() > term, "the other member has begun a term");
        }
    }

    @Test
    void aSurvivorGivesNoBackupButARescueOfItsWholeLog() throws IOException {
        final Map<Integer, String> members = Loopback.members(2);
        final BalsaNode survivor = BalsaNode.of(0, members, dir.resolve("0")).bootstrap(true);
        final CommandId id;
        final SubmitOutcome<Long> answered;
        try (RaftNode<Long> node = survivor.start(counter());
             RaftNode<Long> lost = BalsaNode.of(1, members, dir.resolve("1")).bootstrap(true).start(counter())) {
            lost.submit(ONE, PATIENCE).orElseThrow();
            node.takeSnapshot().join();
            id = new CommandId(node.openSession(PATIENCE).orElseThrow(), 1);
            answered = node.submit(id, ONE, PATIENCE);
            assertEquals(2, answered.orElseThrow());
        }
        final Counter shown = new Counter();
        try (RaftNode<Long> node = survivor.start(ExactlyOnce.of(shown, Codec.LONG))) {
            assertTrue(node.look(() -> shown.count, Reading.STALE, PATIENCE) instanceof LookOutcome.Seen<Long> seen
                && seen.value() == 2, "the state of the clean stop, without peers");
            assertSays(RaftException.class, "no answer in time",
                () -> BackupFile.save(node, survivor, dir.resolve("backup"), Duration.ofMillis(50)));
        }
        assertFalse(Files.exists(dir.resolve("backup")));
        Files.delete(dir.resolve("0/.committed")); // as if it had never stopped cleanly

        final Map<Path, String> before = filesIn(dir.resolve("0"));
        Rescue.of(dir.resolve("0")).oldMembersAreStopped(true).saveTo(dir.resolve("rescued"), counter());
        assertEquals(before, filesIn(dir.resolve("0")));
        assertEquals(List.of("0", "1", "rescued"), names());
        try (RaftNode<Long> node = restored(dir.resolve("rescued"))) {
            assertEquals(answered, node.submit(id, ONE, PATIENCE));
            assertEquals(3, node.submit(ONE, PATIENCE).orElseThrow());
        }
    }
}
