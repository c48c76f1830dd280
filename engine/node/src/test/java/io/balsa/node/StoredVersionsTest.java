package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.harness.Poll;
import io.balsa.mmap.LogDump;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.SnapshotList;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a group's version through real files: restarts, backups, rescues and rebuilds. */
@Tag("system")
final class StoredVersionsTest {
    /** One command under version 0, the migration, and one command under version 1. */
    private static final String RAISED = "0>1";

    @TempDir
    private Path dir;

    /** Notes the version of each command, and each migration as {@code >}. */
    private static final class Diary implements StateMachine<String>, Versioned {
        private final int oldest;
        private final int newest;
        private int version;
        private volatile String notes = "";

        Diary(int oldest, int newest) {
            this.oldest = oldest;
            this.newest = newest;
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
            notes = notes.concat(from < to ? ">" : "");
            version = to;
        }

        @Override
        public String apply(long index, long term, DirectBuffer command, int offset, int length) {
            notes = notes.concat(Integer.toString(version));
            return notes;
        }

        @Override
        public Optional<View> freeze() {
            final byte[] frozen = Codec.STRING.encode(notes);
            return Optional.of(out -> out.write(frozen));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            notes = Codec.STRING.decode(state.readAllBytes());
        }
    }

    private static StateMachine<String> knowing(int oldest, int newest) {
        return ExactlyOnce.of(new Diary(oldest, newest), Codec.STRING);
    }

    private static BalsaNode withSmallLog(BalsaNode member) {
        return member.log(Hosting.LOG).raft(raft -> raft.maxCommandBytes(64 << 10)).foundingVersion(0);
    }

    private BalsaNode alone(String name) {
        return withSmallLog(BalsaNode.development(dir.resolve(name)));
    }

    private static String write(RaftNode<String> node) {
        return node.submit(new byte[1], PATIENCE).orElseThrow();
    }

    /** Writes {@link #RAISED}, waits for the snapshot that follows the raise, and returns the raise's index. */
    private static long raise(RaftNode<String> node) {
        write(node);
        Poll.await("the raise is done", () -> node.raiseVersion(1, PATIENCE) instanceof ChangeOutcome.Done);
        final long index = node.status().members().index();
        Poll.await("the version is stored", () -> node.metrics().versions().oldestStored().orElse(0) == 1);
        assertEquals(RAISED, write(node));
        return index;
    }

    /** Lists all that a start reads. The files' bytes differ after any opening, which begins a new segment. */
    private List<Object> contents(String name) {
        try (MmapStorage storage = MmapStorage.open(dir.resolve(name), Hosting.LOG)) {
            final List<Object> found = new ArrayList<>(List.of(storage.identity(), storage.votes().currentTerm(),
                storage.votes().votedFor(), storage.committed(), storage.snapshots().newest()));
            final RaftLog log = storage.log();
            for (long next = log.firstIndex(); next <= log.lastIndex();) {
                next = 1 + log.read(next, log.lastIndex(), (index, term, kind, buffer, offset, length) -> found
                    .add(List.of(index, term, kind, buffer.getStringWithoutLengthAscii(offset, length))));
            }
            return found;
        }
    }

    private void assertRefusedUnchanged(String words, StateMachine<String> release) {
        final List<Object> before = contents("one");
        for (final BalsaNode member : List.of(alone("one"), alone("one").bootstrap(false).rebuild(true))) {
            final RaftException refusal = assertThrows(RaftException.class, () -> member.start(release));
            assertEquals(RaftException.class, refusal.getClass(), "the directory is not reported as damaged");
            assertTrue(refusal.getMessage().contains(words) && refusal.getMessage().lines().count() == 1,
                refusal::getMessage);
            assertEquals(before, contents("one"));
        }
    }

    @Test
    void aRestartKnowsTheVersionOfEachEntryAndAnUnfitProgramChangesNothing() {
        // Under this durability, a refusal that counted as a crash would cost the member its vote.
        alone("one").durability(Durability.MEMORY_QUORUM).start(knowing(0, 1)).close();
        assertRefusedUnchanged("data need version 0 of the rules", knowing(1, 2));
        final long raise;
        try (RaftNode<String> node = alone("one").start(knowing(0, 1))) {
            raise = raise(node);
        }
        assertRefusedUnchanged("raised to version 1 of its rules", knowing(0, 0));
        assertRefusedUnchanged("data need version 1 of the rules", knowing(2, 2));

        final List<String> dump = new ArrayList<>();
        LogDump.dump(dir.resolve("one"), dump::add);
        assertTrue(dump.stream().anyMatch(line -> line.matches(".* entry index " + raise + " .*, version 1: .*")),
            dump::toString);
        try (RaftNode<String> node = alone("one").start(knowing(1, 2))) {
            assertEquals(RAISED + "1", write(node));
            assertTrue(node.status().snapshots().index() >= raise);
            assertEquals(OptionalInt.of(0), node.versionAt(raise - 1));
            assertEquals(OptionalInt.of(1), node.versionAt(raise));
        }
    }

    @Test
    void aBackupAndARescueKeepTheVersion() throws IOException {
        final BalsaNode member = alone("one");
        try (RaftNode<String> node = member.start(knowing(0, 2))) {
            raise(node);
            BackupFile.save(node, member, dir.resolve("backup"), PATIENCE);
        }
        for (final SnapshotList.Item snapshot : SnapshotList.list(dir.resolve("one")).stream().skip(1).toList()) {
            Files.delete(snapshot.file()); // so the rescue replays both versions
        }
        final Rescue rescue = Rescue.of(dir.resolve("one")).oldMembersAreStopped(true);
        assertThrows(RaftException.class, () -> rescue.saveTo(dir.resolve("rescue"), knowing(0, 0)));
        rescue.saveTo(dir.resolve("rescue"), knowing(0, 2));

        for (final String file : List.of("backup", "rescue")) {
            final Map<Integer, String> members = Loopback.members(1);
            final Path home = dir.resolve("from-" + file);
            final long clusterId = Restore.of(dir.resolve(file), members).into(Map.of(0, home)).clusterId();
            final BalsaNode restored = BalsaNode.of(0, members, home).clusterId(clusterId);
            try (RaftNode<String> node = restored.start(knowing(1, 2))) {
                Elections.awaitLeader(List.of(node));
                assertEquals(RAISED + "1", write(node), file);
                assertEquals(1, node.metrics().versions().committed());
            }
        }
    }

    @Test
    void aRebuiltMemberGetsTheOldLogOrASnapshotThatItKnows() throws IOException {
        final Diary[] release = {null};
        try (LocalGroup<RaftNode<String>> group = LocalGroup.start(3, dir, member -> release[0] == null
            ? withSmallLog(member).start(knowing(0, 1))
            : withSmallLog(member).bootstrap(false).rebuild(true).start(ExactlyOnce.of(release[0], Codec.STRING)))) {
            final long raise = raise(group.leader());
            final int follower = (group.leaderId() + 1) % 3;
            for (final int oldest : List.of(0, 1)) {
                group.stop(follower);
                Trees.delete(dir.resolve("node" + follower));
                release[0] = new Diary(oldest, 1);
                group.restart(follower);
                Poll.await("the member is rebuilt",
                    () -> release[0].notes.equals(RAISED) && group.member(follower).status().voter());
                assertEquals(1, group.member(follower).status().snapshots().installed());
                assertEquals(oldest == 0, group.member(follower).status().snapshots().firstIndex() < raise,
                    "it got the first snapshot, and the log after that");
            }
        }
    }
}
