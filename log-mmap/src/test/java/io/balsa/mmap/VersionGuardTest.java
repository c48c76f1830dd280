package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the vote file shuts out the programs that know no records of several entries. */
@Tag("system")
class VersionGuardTest {
    private static final List<Integer> UNMARKED = List.of(1, 1);
    private static final List<Integer> MARKED = List.of(2, 2);

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @BeforeEach
    void format() {
        Directories.formatted(dir);
    }

    /** Runs the log with two batches. The stop waits for the log thread. */
    private void run() {
        Directories.use(dir, Directories.PACKED, storage -> {
            Directories.appendBatchDurably(storage.log(), 1, 2, 8);
            Directories.appendBatchDurably(storage.log(), 1, 2, 8);
        });
    }

    /** Replaces the new directory with a recorded one of level 2. */
    private void takeOlderDirectory() throws IOException {
        dir = dir.resolve("older");
        try (InputStream archive = VersionGuardTest.class.getResourceAsStream("/level-2/directory")) {
            DirectoryArchive.unpack(archive, dir);
        }
        assertSlots(UNMARKED);
    }

    private List<Integer> versionsOfEntryRecords() {
        return Directories.records(dir).stream().map(place -> new UnsafeBuffer(Directories.bytes(place)))
            .filter(record -> RecordEntries.areIn(record, 0))
            .map(record -> new RecordHeaderDecoder().wrap(record, 0).version()).toList();
    }

    private void assertSlots(List<Integer> versions) {
        assertEquals(versions, Directories.versionsOfVoteSlots(dir));
    }

    @Test
    void aNewDirectoryHasTheMark() {
        assertSlots(MARKED);
    }

    @Test
    void aStartMarksBothSlotsAndKeepsAllElse() throws IOException {
        takeOlderDirectory();
        final VoteFile.Slot before = VoteFile.read(dir);
        Directories.use(dir, storage -> {
            assertSlots(MARKED);
            assertEquals(before.identity(), storage.identity());
            assertEquals(before.currentTerm(), storage.votes().currentTerm());
            assertEquals(before.votedFor(), storage.votes().votedFor());
        });
        assertEquals(before.bootCounter() + 1, VoteFile.read(dir).bootCounter());
    }

    @Test
    void openingTheVoteFileChangesNoByte() throws IOException {
        takeOlderDirectory();
        final byte[] before = Files.readAllBytes(VoteFile.path(dir));
        VoteFile.open(dir, RealDisk.REAL).close();
        assertArrayEquals(before, Files.readAllBytes(VoteFile.path(dir)));
    }

    @Test
    void everyRecordOfSeveralEntriesHasItsVersionInEveryRun() {
        run();
        run();
        assertEquals(Collections.nCopies(4, 4), versionsOfEntryRecords());
    }

    @Test
    void theMarkOutlivesEveryChangeOfTheVoteFile() throws IOException {
        final List<Consumer<VoteFile>> changes = List.of(votes -> votes.raiseBoot(0),
            votes -> votes.persist(votes.currentTerm() + 1, 1), VoteFile::distrust, votes -> votes.demote(0),
            votes -> votes.promote(votes.currentTerm() + 1, 1), votes -> votes.noteDurableRecords(0));
        for (int run = 0; run < 3; run++) {
            try (VoteFile votes = VoteFile.open(dir, RealDisk.REAL)) {
                for (final Consumer<VoteFile> change : changes) {
                    change.accept(votes);
                    assertSlots(MARKED);
                }
            }
        }
    }

    /** A rebuild writes the vote file before it moves the log aside, and may be cut short in between. */
    @Test
    void theMarkOutlivesRebuilds() {
        run();
        for (int rebuild = 0; rebuild < 2; rebuild++) {
            MmapStorage.prepareRebuild(dir, Directories.IDENTITY.clusterId(), Directories.IDENTITY.nodeId());
            assertSlots(MARKED);
        }
    }

    /** This program is the older one for the next version. */
    @ParameterizedTest
    @ValueSource(ints = {0, VoteFile.SLOT_DISTANCE})
    void aLaterVersionInEitherSlotIsRefusedAtEveryStart(int position) throws IOException {
        final Path file = VoteFile.path(dir);
        final ByteBuffer slot =
            ByteBuffer.wrap(Directories.bytes(new Directories.Place(file, position, VoteFile.SLOT_LENGTH)));
        slot.order(ByteOrder.LITTLE_ENDIAN).putInt(Integer.BYTES, 3);
        slot.putInt(0, Records.crc(new CRC32C(), slot.duplicate(), 0, VoteFile.SLOT_LENGTH));
        Directories.overwrite(file, position, slot.array());
        final byte[] before = Files.readAllBytes(file);
        for (int start = 0; start < 2; start++) {
            final String message = assertThrows(LogCorruptException.class, this::run).getMessage();
            assertTrue(message.startsWith("vote file of version 3"), message);
            assertArrayEquals(before, Files.readAllBytes(file));
            assertEquals(List.of(), Directories.segments(dir));
        }
    }
}
