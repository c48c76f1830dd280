package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

import io.balsa.mmap.CopyingDisk;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PowerCut;
import io.balsa.mmap.QueueUser;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.mmap.StepDisk;
import io.balsa.mmap.StepDisk.Failure;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries that came in during a force, and go to the disk together. */
@Tag("system")
class RecordBatchTest {
    private static final MmapConfig MAPPED = new MmapConfig(8 << 20, 8 << 20).withDocumentPerEntry(true);
    private static final MmapConfig CALLS = MAPPED.withWriter(MmapConfig.Writer.CALLS);
    private static final String WRITE = "write ";
    private static final String FORCE = "force ";

    @TempDir
    private Path temp;
    private final StalledDisk stalled = new StalledDisk();
    private final StepDisk disk = new StepDisk(stalled);
    private Path dir;

    @BeforeEach
    void format() {
        dir = Directories.formatted(temp.resolve("node"));
    }

    /** Appends entries while the force of the one before them stalls, so that they become one batch. */
    private void appendTogether(RaftLog log, int... lengths) {
        stalled.stall();
        Directories.append(log, 1, Long.BYTES);
        stalled.awaitHeld();
        for (final int length : lengths) {
            Directories.append(log, 1, length);
        }
        stalled.goOn();
    }

    /** A forced write counts as two calls, the write and the force. */
    private List<String> callsToTheSegment(int from) {
        final List<String> calls = disk.calls();
        return calls.subList(from, calls.size()).stream().filter(call -> call.endsWith(SegmentFiles.SUFFIX))
            .map(call -> call.substring(0, call.indexOf(' ') + 1)).toList();
    }

    private static int[] repeated(int count, int... lengths) {
        final int[] all = new int[count * lengths.length];
        for (int i = 0; i < all.length; i++) {
            all[i] = lengths[i % lengths.length];
        }
        return all;
    }

    @Test
    void anEntryIsWrittenAndForcedByOneCallAndSoAreFiveHundredThatCameTogether() {
        try (MmapStorage storage = Seams.open(dir, CALLS, disk)) {
            final int before = disk.calls().size();
            appendTogether(storage.log(), repeated(500, 64));
            Directories.awaitPersisted(storage.log(), 501);
            assertEquals(List.of(WRITE, FORCE, WRITE, FORCE), callsToTheSegment(before));
        }
    }

    /** Each force of a part would cost as much as one of all. */
    @Test
    void whatDoesNotFitOneCallIsForcedOnce() {
        try (MmapStorage storage = Seams.open(dir, CALLS, disk)) {
            Directories.appendDurably(storage.log(), 1, 1, 64);
            final int before = disk.calls().size();
            appendTogether(storage.log(), 64, 300_003, 200_000, 100_000, 64);
            Directories.awaitPersisted(storage.log(), 7);
            assertEquals(List.of(WRITE, FORCE, WRITE, WRITE, WRITE, WRITE, WRITE, FORCE), callsToTheSegment(before));
            Directories.appendDurably(storage.log(), 1, 1, 64);
            assertEquals(List.of(WRITE, FORCE), callsToTheSegment(before).subList(8, 10));
        }
    }

    @Test
    void theMappedWriterStoresFiveHundredAndForcesThemByOneCall() {
        try (MmapStorage storage = Seams.open(dir, MAPPED, disk)) {
            final int before = disk.calls().size();
            appendTogether(storage.log(), repeated(500, 64));
            Directories.awaitPersisted(storage.log(), 501);
            assertEquals(List.of(FORCE, FORCE),
                callsToTheSegment(before).stream().filter(call -> !call.equals("read ")).toList());
        }
    }

    @ParameterizedTest
    @EnumSource
    void whatDoesNotFitOneCallOutlivesAPowerCut(MmapConfig.Writer writer) throws IOException {
        final PowerCut power = new PowerCut(dir, new SplittableRandom(1));
        final Path left = temp.resolve("left");
        try (MmapStorage storage = Seams.open(dir, MAPPED.withWriter(writer), power)) {
            synchronized (power) { // holds the force of the first batch, so that the rest is one
                for (int i = 0; i < 9; i++) {
                    Directories.append(storage.log(), 1, 300_003);
                }
            }
            Directories.awaitPersisted(storage.log(), 9);
            power.look(left);
        }
        try (MmapStorage storage = MmapStorage.open(left, CALLS)) {
            assertEquals(9, Directories.terms(storage.log()).size());
        }
    }

    /** A disk that copies on write is written and forced by two calls. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLibraryReadsEveryRecordThatItDidNotWriteItself(boolean copying) {
        try (MmapStorage storage = Seams.open(dir, CALLS, copying ? new CopyingDisk(disk) : disk)) {
            appendTogether(storage.log(), repeated(50, 8, 9, 4_090, 70_001));
            Directories.awaitPersisted(storage.log(), 201);
            appendTogether(storage.log(), 300_003, 11, 300_001);
            Directories.awaitPersisted(storage.log(), 205);
        }
        QueueUser.assertReadsAll(dir, CALLS);
        Directories.use(dir, storage -> assertEquals(205, Directories.terms(storage.log()).size()));
    }

    @Test
    void ofABatchThatWasHalfWrittenNothingCountsAndWhatWasDurableStays() {
        try (MmapStorage storage = Seams.open(dir, CALLS, disk)) {
            Directories.appendDurably(storage.log(), 1, 5, 64);
            final String segment = Directories.segments(dir).getLast().getFileName().toString();
            disk.failLater(WRITE + segment, 1, Failure.AFTER);
            appendTogether(storage.log(), repeated(100, 64));
            final StorageException failed =
                assertThrows(StorageException.class, () -> Directories.awaitPersisted(storage.log(), 7));
            assertTrue(failed.getMessage().contains("planted"), failed::getMessage);
        } catch (StorageException atTheClose) {
            assertTrue(!atTheClose.getMessage().contains("planted"), "told twice: " + atTheClose.getMessage());
        }
        Directories.use(dir, storage -> assertTrue(storage.log().lastIndex() >= 6, "what was durable is there"));
    }

    /** More than the library has a place for in the first page of its index. */
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void moreThanAMillionRecordsInOneSegment(MmapConfig.Writer writer) {
        final int count = 1_200_000;
        final MmapConfig config = new MmapConfig(128 << 20, 16 << 20).withDocumentPerEntry(true).withWriter(writer);
        try (MmapStorage storage = MmapStorage.open(dir, config)) {
            final RaftLog log = storage.log();
            final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
            for (int i = 0; i < count; i++) {
                Directories.pollUntil(log, "the log has room", () -> log.roomFor(0) == RaftLog.Room.YES);
                log.append(1, RaftLog.NO_OP, nothing, 0, 0);
            }
            Directories.awaitPersisted(log, count);
            assertEquals(1, Directories.segments(dir).size());
        }
        try (MmapStorage storage = MmapStorage.open(dir, config)) {
            assertEquals(count, storage.log().lastIndex());
        }
        final Path first = Directories.segments(dir).getFirst();
        final int segment = SegmentFiles.segmentOf(first).orElseThrow();
        assertEquals(count + 2, QueueUser.append(first.getParent(), segment, config, new byte[5]),
            "with the segment's header and the mark of a clean stop");
    }
}
