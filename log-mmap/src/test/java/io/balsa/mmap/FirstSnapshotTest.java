package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.balsa.mmap.internal.directory.FoundingFile;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage.Founding;
import io.balsa.raft.spi.Storage.Standing;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the snapshot of a group's first state stays while the log continues it, and that its loss is found. */
@Tag("system")
class FirstSnapshotTest {
    private static final long CLUSTER = Directories.IDENTITY.clusterId();
    private static final int NODE = Directories.IDENTITY.nodeId();
    private static final Founding FOUNDING = new Founding(0xF0, 2, 7, 8);

    @TempDir
    private Path temp;
    private Path dir;
    private Snapshot first;

    @BeforeEach
    void theFirstStateFollowsTwoNoOps() {
        dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> {
            storage.votes().persist(2, NODE);
            storage.log().append(2, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
            storage.log().append(2, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
            first = Snapshots.save(storage.snapshots(), 2);
            storage.keepFounding(FOUNDING);
            Directories.appendBatchDurably(storage.log(), 2, 8, 8);
        });
    }

    private List<Long> files() {
        return Snapshots.files(dir).stream().map(SnapshotDirectory::indexOf).toList();
    }

    private static void compact(RaftLog log, long index) {
        assertTrue(log.compact(index, 0));
        Directories.pollUntil(log, "the log loses its front", () -> log.firstIndex() == index + 1);
    }

    @Test
    void itStaysBesideTheNewestTwoUntilTheLogMovesOn() {
        Directories.use(dir, storage -> List.of(4, 5, 6).forEach(index -> Snapshots.save(storage.snapshots(), index)));
        Directories.use(dir, storage -> {
            assertEquals(List.of(2L, 5L, 6L), files());
            assertEquals(Optional.of(first), storage.snapshots().first());
            assertArrayEquals(Snapshots.state(2), Snapshots.stateOf(storage.snapshots(), first));
            assertEquals(Snapshots.sent(temp.resolve("other"), 2).bytes(), Snapshots.bytes(storage.snapshots(), first));
            compact(storage.log(), 6);
            assertEquals(Optional.empty(), storage.snapshots().first());
        });
        Directories.use(dir, storage -> assertEquals(List.of(5L, 6L), files()));
    }

    @Test
    void itStaysAlsoBeforeTheNoteNamesIt() {
        Directories.use(dir, storage -> {
            storage.keepFounding(new Founding(0xF0, Founding.UNSTORED, 7, 8));
            List.of(4, 5, 6).forEach(index -> Snapshots.save(storage.snapshots(), index));
            storage.keepFounding(FOUNDING);
            assertEquals(List.of(2L, 5L, 6L), files());
            assertEquals(Optional.of(first), storage.snapshots().first());
        });
    }

    @Test
    void aMarkDisplacesItOnlyOnceTheLogHasMovedOn() {
        Directories.use(dir, storage -> {
            Snapshots.save(storage.snapshots(), 5);
            storage.snapshots().discardUpTo(6);
            assertEquals(List.of(2L), files());
            assertEquals(Optional.of(first), storage.snapshots().newest());
            compact(storage.log(), 6);
            storage.snapshots().discardUpTo(6);
            assertEquals(List.of(), files());
            assertEquals(Optional.empty(), storage.snapshots().newest());
        });
    }

    @Test
    void aNewcomerKeepsItThoughItsLogBeginsBehindIt() {
        dir = Directories.formatted(temp.resolve("newcomer"));
        Directories.use(dir, storage -> {
            storage.keepFounding(FOUNDING);
            assertTrue(Snapshots.receive(storage.snapshots(), Snapshots.sent(temp.resolve("leader"), 2)));
            storage.log().reset(2, 2);
            storage.snapshots().discardUpTo(2);
            assertEquals(Optional.of(first), storage.snapshots().first());
        });
    }

    @Test
    void itsLossIsAGapThatARebuildCuresAndTheRebuiltDirectoryKeepsOnlyTheId() throws IOException {
        assertEquals(List.of(), LogVerify.verify(dir));
        assertEquals(Optional.empty(), MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE));
        Files.delete(Snapshots.files(dir).getFirst());
        final String said = LogVerify.verify(dir).getFirst();
        assertTrue(said.contains("builds on the group's first state, but the snapshot of entry 2"), said);
        assertEquals(Optional.of(Standing.REBUILDING), MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE));
        Directories.use(dir, storage -> assertEquals(Optional.of(new Founding(0xF0, 0, 0, 0)), storage.founding()));
    }

    @Test
    void aLogWithoutCommandsDoesNotNeedIt() throws IOException {
        Directories.use(dir, storage -> storage.log().truncateFrom(3));
        Files.delete(Snapshots.files(dir).getFirst());
        assertEquals(List.of(), LogVerify.verify(dir));
    }

    @Test
    void aMarkStandsForIt() throws IOException {
        Directories.use(dir, storage -> storage.noteStateOnDisk(true));
        Files.delete(Snapshots.files(dir).getFirst());
        assertEquals(List.of(), LogVerify.verify(dir));
        final StateMark mark = new StateMark(CLUSTER, NODE, Directories.IDENTITY.storeId(), 4, 2, 0, 0, 0,
            Optional.empty(), new UnsafeBuffer(new byte[0]));
        assertEquals(Optional.empty(),
            MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE, Durability.FORCED, Optional.of(mark)));
        assertEquals(Optional.of(Standing.REBUILDING),
            MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE, Durability.FORCED, Optional.empty()));
    }

    @Test
    void aDamagedNoteIsRefusedUntilARebuild() {
        Directories.flipBit(FoundingFile.path(dir), 7);
        assertThrows(LogCorruptException.class, () -> MmapStorage.open(dir, Directories.SMALL));
        assertEquals(1, LogVerify.verify(dir).size());
        assertEquals(Optional.of(Standing.REBUILDING), MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE));
        Directories.use(dir, storage -> assertEquals(Optional.of(Founding.UNKNOWN), storage.founding()));
    }
}
