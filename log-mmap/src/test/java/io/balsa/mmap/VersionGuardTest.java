package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

import io.balsa.harness.Poll;
import io.balsa.mmap.internal.directory.LogLevel;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The vote file shuts older programs out from the level of batches on, and lets them in before. */
class VersionGuardTest {
    private static final List<Integer> UNMARKED = List.of(1, 1);
    private static final List<Integer> MARKED = List.of(2, 2);

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @BeforeEach
    void format() {
        Directories.formatted(dir);
    }

    /** Runs the log with a batch behind each of these levels. The stop waits for the log thread. */
    private void runAt(int... levels) {
        Directories.use(dir, storage -> {
            for (final int level : levels) {
                storage.log().onLevel(level);
                storage.log().beginBatch();
                Directories.append(storage.log(), level, 8);
                Directories.append(storage.log(), level, 8);
                storage.log().endBatch();
            }
        });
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
    void raisesAndStartsBelowTheLevelKeepTheOldForms() {
        runAt(Levels.FIRST, Levels.MEMBERS);
        runAt(Levels.MEMBERS, Levels.BATCHES - 1);
        runAt(Levels.BATCHES - 1);
        assertSlots(UNMARKED);
        assertEquals(Collections.nCopies(10, 2), versionsOfEntryRecords());
    }

    @Test
    void aLaterRaiseThatSkipsTheLevelMarksTheDirectory() {
        runAt(Levels.FIRST, Levels.MEMBERS, Levels.BATCHES + 1);
        assertSlots(MARKED);
    }

    @Test
    void everyRecordOfSeveralEntriesHasItsVersionInEveryRun() {
        runAt(Levels.BATCHES, Levels.BATCHES + 1);
        runAt(Levels.BATCHES + 1, Levels.BATCHES + 2);
        assertEquals(Collections.nCopies(4, 4), versionsOfEntryRecords());
    }

    @Test
    void theMarkOutlivesEveryChangeOfTheVoteFile() throws IOException {
        Form.allowBatches(dir);
        final List<Consumer<VoteFile>> changes = List.of(votes -> votes.raiseBoot(0),
            votes -> votes.persist(votes.currentTerm() + 1, 1), VoteFile::distrust, votes -> votes.demote(0),
            votes -> votes.promote(votes.currentTerm() + 1, 1), votes -> votes.noteDurableRecords(0),
            VoteFile::allowBatches);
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
        runAt(Levels.BATCHES);
        for (int rebuild = 0; rebuild < 2; rebuild++) {
            MmapStorage.prepareRebuild(dir, Directories.IDENTITY.clusterId(), Directories.IDENTITY.nodeId());
            assertSlots(MARKED);
        }
    }

    @Test
    void theNewFormsWaitForTheForceOfBothSlots() throws IOException {
        final StepDisk disk = new StepDisk();
        try (VoteFile votes = VoteFile.open(dir, disk)) {
            final LogLevel level = new LogLevel(votes);
            final List<String> callsBefore = new ArrayList<>();
            disk.look(call -> {
                if (!level.isReached()) {
                    callsBefore.add(call);
                }
            });
            assertTrue(level.commit(Levels.BATCHES));
            level.reach();
            assertEquals(List.of("write vote", "force vote", "write vote", "force vote"), callsBefore);
            assertFalse(level.commit(Levels.BATCHES + 1), "a second raise leaves the file alone");
            assertTrue(level.isReached());
        }
    }

    @Test
    void theMarkKeepsAllElseOfTheSlot() throws IOException {
        try (VoteFile votes = VoteFile.open(dir, RealDisk.REAL)) {
            votes.raiseBoot(9);
            votes.persist(7, 2);
            votes.allowBatches();
        }
        final VoteFile.Slot slot = VoteFile.read(dir);
        assertEquals(new VoteFile.Slot(slot.sequence(), 7, 2, Directories.IDENTITY, 1, 9, true), slot);
    }

    @Test
    @Tag("system")
    void aVoteDuringTheMarkIsKept() throws IOException, InterruptedException {
        final StepDisk disk = new StepDisk();
        try (VoteFile votes = VoteFile.open(dir, disk)) {
            final Thread voter = Thread.ofPlatform().unstarted(() -> votes.persist(7, 2));
            disk.look(call -> {
                if (voter.getState() == Thread.State.NEW) {
                    voter.start();
                    Poll.await("the vote waits or ends", () -> voter.getState() != Thread.State.RUNNABLE);
                }
            });
            votes.allowBatches();
            assertTrue(voter.join(Poll.PATIENCE));
        }
        assertEquals(7, VoteFile.read(dir).currentTerm());
        assertSlots(MARKED);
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
            final String message = assertThrows(LogCorruptException.class, this::runAt).getMessage();
            assertTrue(message.startsWith("vote file of version 3"), message);
            assertArrayEquals(before, Files.readAllBytes(file));
            assertEquals(List.of(), Directories.segments(dir));
        }
    }
}
