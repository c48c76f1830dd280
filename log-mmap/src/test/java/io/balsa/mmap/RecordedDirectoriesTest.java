package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.VoteStore;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that older commits wrote open whole, and serve on. */
@ParameterizedClass
@ValueSource(strings = {"f1143fa", "98f7ee6", "fcb8a450", "5df88623", "b8e52cdb", "25bf9b79", "e4ef2f68", "7d278b01",
    "c795d7e9", "d2ab1c2f", "89ba38e8", "4245c61a"})
@Tag("slow")
class RecordedDirectoriesTest {
    @Parameter
    private String commit;
    @TempDir
    private Path temp;

    @BeforeEach
    void unpack() throws IOException {
        try (InputStream archive = RecordedDirectoriesTest.class.getResourceAsStream("/" + commit + "/directories")) {
            DirectoryArchive.unpack(archive, temp);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"forced-killed", "forced-stopped", "forced-reset", "memory-quorum-killed",
        "memory-quorum-stopped"})
    @DisplayName("vote and records are read as the program read them that wrote them")
    void recordsAreReadAsBefore(String name) throws IOException {
        final Path dir = temp.resolve(name);
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, line -> lines.add(line.replace(dir + "/", "")));
        assertEquals(Files.readAllLines(temp.resolve(name + ".dump")), lines);
        assertEquals(List.of(), LogVerify.verify(dir));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "forced-killed,         VOTER,      5, 1, 99,   80",
        "forced-stopped,        VOTER,      2, 3, 95,   80",
        "forced-reset,          VOTER,      6, 3, 1002, 1000",
        "memory-quorum-killed,  REBUILDING, 5, 1, 99,   80",
        "memory-quorum-stopped, VOTER,      2, 3, 95,   80"})
    @DisplayName("term, vote, entries and snapshot are there, more is written, and it opens again")
    @Tag("system")
    void aDirectoryOpensWholeAndServesOn(String name, Standing standing, long term, int votedFor, long lastIndex,
                                         long snapshotIndex) {
        final Path dir = temp.resolve(name);
        final Durability durability = name.startsWith("forced") ? Durability.FORCED : Durability.MEMORY_QUORUM;
        final Identity identity = new Identity(0xC105, 2, 0x5704E, standing, durability);
        Directories.use(dir, storage -> {
            assertEquals(identity, storage.identity());
            assertVote(term, votedFor, storage.votes());
            assertSnapshot(snapshotIndex, storage);
            assertEntries(lastIndex, storage.log());
            storage.votes().persist(7, 2);
            Directories.appendDurably(storage.log(), 7, 1, 100);
        });
        Directories.use(dir, storage -> {
            assertEquals(identity, storage.identity());
            assertVote(7, 2, storage.votes());
            assertSnapshot(snapshotIndex, storage);
            assertEquals(lastIndex + 1, storage.log().lastIndex());
            assertEntries(lastIndex, storage.log());
        });
    }

    private static void assertVote(long term, int votedFor, VoteStore votes) {
        assertEquals(term, votes.currentTerm());
        assertEquals(votedFor, votes.votedFor());
    }

    private static void assertSnapshot(long index, MmapStorage storage) {
        final Snapshot snapshot = storage.snapshots().newest().orElseThrow();
        assertEquals(index, snapshot.index());
        assertEquals(termOf(index), snapshot.term());
        assertEquals(0xD16E57, snapshot.stateHash());
        try (InputStream state = storage.snapshots().open(snapshot)) {
            assertEquals("state at " + index, new String(state.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void assertEntries(long lastIndex, RaftLog log) {
        final long first = log.firstIndex();
        assertEquals(lastIndex > 1000 ? 1001 : 81, first);
        assertEquals(termOf(first - 1), log.baseTerm());
        final long read = log.read(first, lastIndex, (index, term, kind, buffer, offset, length) -> {
            final byte[] command = new byte[length];
            buffer.getBytes(offset, command);
            final byte[] expected = new byte[(int) (1000 * (index % 30))];
            Arrays.fill(expected, (byte) index);
            assertArrayEquals(expected, command, () -> "entry " + index);
            assertEquals(expected.length == 0 ? RaftLog.NO_OP : RaftLog.COMMAND, kind);
            assertEquals(termOf(index), term);
            return true;
        });
        assertEquals(lastIndex, read);
    }

    private static long termOf(long index) {
        return index > 1000 ? 6 : index == 1000 ? 4 : index > 95 ? 3 : index > 90 ? 2 : 1;
    }
}
