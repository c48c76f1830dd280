package io.balsa.mmap.internal.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.balsa.mmap.Directories;
import io.balsa.mmap.Directories.Place;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process was killed, and the end of its log is gone when it starts again: it must not vote with what is left. */
@Tag("system")
class LostEndTest {
    @TempDir
    private Path temp;
    private Path killed;
    private Path olderLog;

    @BeforeEach
    void kill() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 3, 100));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL)) {
            Directories.appendDurably(storage.log(), 1, 15, 50_000);
            olderLog = Directories.copy(dir, temp.resolve("older")).resolve("log");
            Directories.appendDurably(storage.log(), 1, 15, 50_000);
            killed = Directories.copy(dir, temp.resolve("killed"));
        }
    }

    private void assertLost() {
        final LogCorruptException refused =
            assertThrows(LogCorruptException.class, () -> MmapStorage.open(killed, Directories.SMALL).close());
        assertTrue(refused.getMessage().contains("BalsaNode.rebuild(true)"), refused.getMessage());
        assertFalse(refused.getMessage().contains("\n"), "one line");
        assertEquals(List.of(refused.getMessage()), LogVerify.verify(killed));
        assertEquals(Optional.of(Standing.REBUILDING), MmapStorage.rebuildIfDamaged(killed,
            Directories.IDENTITY.clusterId(), Directories.IDENTITY.nodeId()));
        Directories.use(killed, storage -> assertEquals(0, storage.log().lastIndex()));
    }

    @Test
    void withAllOfItsFilesItIsOpened() {
        Directories.use(killed, storage -> assertEquals(33, storage.log().lastIndex()));
    }

    @Test
    void withoutItsNewestSegment() throws IOException {
        Files.delete(Directories.segments(killed).getLast());
        assertLost();
    }

    @Test
    void withItsNewestFileCutShort() throws IOException {
        final Place last = Directories.records(killed).getLast();
        try (FileChannel file = FileChannel.open(last.file(), StandardOpenOption.WRITE)) {
            file.truncate(last.payload() - SegmentView.WORD);
        }
        assertLost();
    }

    @Test
    void withItsLastRecordDamaged() {
        final Place last = Directories.records(killed).getLast();
        Directories.flipBit(last.file(), last.payload() + 60);
        assertLost();
    }

    @Test
    void withTheLogOfAnEarlierMoment() throws IOException {
        Directories.delete(killed.resolve("log"));
        Files.move(olderLog, killed.resolve("log"));
        assertLost();
    }

    @Test
    void withoutTheFolderOfItsLastRun() {
        Directories.delete(Directories.segments(killed).getLast().getParent());
        assertLost();
    }

    @Test
    void withoutAnyOfItsSegments() {
        Directories.delete(killed.resolve("log"));
        assertLost();
    }

    /** An older program counts its run, and what it finds, in the slots of votes, and leaves the notes as they are. */
    @Test
    void theNotesCountNoMoreWhenAnOlderProgramHasOpenedIt() throws IOException {
        Files.delete(Directories.segments(killed).getLast());
        final int found = Directories.records(killed).size();
        try (VoteFile votes = VoteFile.open(killed, RealDisk.REAL)) {
            votes.raiseBoot(found);
        }
        assertEquals(List.of(), LogVerify.verify(killed));
        Directories.use(killed, storage -> assertTrue(storage.log().lastIndex() < 33));
    }

    @Test
    void aVoteFileOfAnOlderProgramGetsRoomForNotes() throws IOException {
        final Path votes = VoteFile.path(killed);
        Files.write(votes, Arrays.copyOf(Files.readAllBytes(votes), 2 * VoteFile.SLOT_DISTANCE));
        Directories.use(killed, storage -> {
            Directories.appendDurably(storage.log(), 1, 1, 100);
            killed = Directories.copy(killed, temp.resolve("killed-again"));
        });
        Files.delete(Directories.segments(killed).getLast());
        assertLost();
    }
}
