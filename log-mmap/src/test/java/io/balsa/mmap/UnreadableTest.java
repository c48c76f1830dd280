package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.StorageException;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sector that the disk does not give is told in one line that names file and place, wherever it is met. */
@Tag("system")
class UnreadableTest {
    private static final int COUNT = 40;
    private static final int LENGTH = 20_000;

    @TempDir
    private Path temp;
    private final BadSector disk = new BadSector();
    private Path dir;

    @BeforeEach
    void fill() {
        dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, COUNT, LENGTH));
    }

    /** In the midst of an entry's command, where only its checksum looks. */
    private Path makeBad(int record) {
        final Directories.Place place = Directories.records(dir).get(record);
        disk.at(place.file(), place.payload() + LENGTH / 2);
        return place.file();
    }

    private static void assertTells(RaftException told, Path file) {
        assertTells(told.getMessage(), file);
    }

    private static void assertTells(String line, Path file) {
        assertTrue(line.contains(file + " cannot be read at "), line);
        assertTrue(line.contains("Input/output error") && line.contains("BalsaNode.rebuild(true)"), line);
        assertFalse(line.contains("\n"), line);
    }

    @Test
    void aStartIsRefusedAndNothingIsChanged() {
        final Path file = makeBad(5);
        assertTells(assertThrows(LogCorruptException.class,
            () -> MmapStorage.open(dir, Directories.SMALL, disk)), file);
        Directories.use(dir, storage -> assertEquals(COUNT, Directories.terms(storage.log()).size()));
    }

    @Test
    void aVoteFileIsNamedWithThePlace() {
        final Path file = VoteFile.path(dir);
        for (int page = 0; page <= LogLength.LAST_PAGE; page++) {
            final String place = file + " cannot be read at " + page * VoteFile.SLOT_DISTANCE + ": ";
            disk.at(file, (long) page * VoteFile.SLOT_DISTANCE);
            final StorageException told =
                assertThrows(StorageException.class, () -> MmapStorage.open(dir, Directories.SMALL, disk));
            assertTrue(told.getMessage().contains(place), told.getMessage());
        }
    }

    @Test
    void theEndOfALogThatCannotBeReadIsNotTakenForATornOne() {
        final Path killed = Directories.copy(dir, temp.resolve("killed"));
        dir = killed;
        final Path file = makeBad(Directories.records(dir).size() - 2);
        assertTells(assertThrows(LogCorruptException.class,
            () -> MmapStorage.open(killed, Directories.SMALL, disk)), file);
    }

    @Test
    void verifyNamesIt() {
        final Path file = makeBad(5);
        final List<String> problems = LogVerify.verifyLog(dir, disk);
        assertEquals(1, problems.size(), problems.toString());
        assertTells(problems.getFirst(), file);
    }

    @Test
    void aDumpGoesOnBehindIt() {
        makeBad(5);
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, lines::add, disk);
        assertEquals(1, lines.stream().filter(line -> line.contains("cannot be read: ")).count());
        assertEquals(COUNT - 1, lines.stream().filter(line -> line.contains("entry index ")).count(), lines.toString());
    }

    @Test
    void aRebuildCuresIt() {
        makeBad(5);
        assertEquals(Optional.of(Standing.REBUILDING), MmapStorage.rebuildIfDamaged(dir,
            Directories.IDENTITY.clusterId(), Directories.IDENTITY.nodeId(), disk));
        Directories.use(dir, storage -> assertEquals(0, storage.log().lastIndex()));
    }

    @Test
    void aRunningLogTellsWhichEntryItCannotRead() {
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL, disk)) {
            final Path file = makeBad(5);
            final List<Long> read = new ArrayList<>();
            final StorageException told = assertThrows(StorageException.class, () -> storage.log().read(1, COUNT,
                (index, term, kind, buffer, offset, length) -> read.add(index)));
            assertTells(told, file);
            assertTrue(told.getMessage().startsWith("entry 5: "), told.getMessage());
            assertEquals(List.of(1L, 2L, 3L, 4L), read);
        }
    }

    @Test
    void aSnapshotThatCannotBeReadKeepsItsName() {
        Directories.use(dir, storage -> Snapshots.save(storage.snapshots(), 8));
        final Path file = Snapshots.files(dir).getLast();
        disk.at(file, 0);
        assertTells(assertThrows(StorageException.class,
            () -> MmapStorage.open(dir, Directories.SMALL, disk)), file);
        assertEquals(List.of(file), Snapshots.files(dir));
    }

    @Test
    void anInterruptedThreadReadsAsAnyOther() {
        Directories.use(dir, storage -> {
            Thread.currentThread().interrupt();
            try {
                assertEquals(COUNT, Directories.terms(storage.log()).size());
            } finally {
                assertTrue(Thread.interrupted(), "the interrupt flag stays");
            }
        });
    }

    @Test
    void whatWasReadBeforeTheNextEntryWasWrittenIsReadAgain() {
        final StalledDisk slow = new StalledDisk();
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL, slow)) {
            final RaftLog log = storage.log();
            Directories.appendDurably(log, 2, 1, LENGTH);
            slow.stall();
            Directories.append(log, 2, LENGTH);
            slow.awaitHeld(); // so the file ends behind this entry when it is first read
            final int fillsMemory = Directories.SMALL.tailBytes() / (LENGTH + 100);
            for (int i = 1; i < fillsMemory; i++) {
                Directories.append(log, 2, LENGTH);
            }
            assertEquals(COUNT + 1, log.read(COUNT + 1, COUNT + 1, UnreadableTest::tellsItsIndex));
            slow.goOn();
            Directories.awaitPersisted(log, log.lastIndex());
            Directories.appendDurably(log, 2, fillsMemory, LENGTH);
            assertEquals(log.lastIndex(), log.read(COUNT + 1, log.lastIndex(), UnreadableTest::tellsItsIndex));
        }
    }

    private static boolean tellsItsIndex(long index, long term, byte kind, DirectBuffer buffer, int offset,
                                         int length) {
        return buffer.getLong(offset) == index;
    }
}
