package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.mmap.internal.disk.SpareSpace;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.raft.spi.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Somebody deletes the files that hold space for a running log. */
@Tag("system")
class LostReadyFileTest {
    private static final int LENGTH = 20_000;

    @TempDir
    private Path dir;
    private MmapStorage storage;
    private RaftLog log;
    private final List<Path> allocated = new CopyOnWriteArrayList<>();
    private volatile boolean isFull;

    private void open(String fileSystem) {
        storage = Seams.open(Directories.formatted(dir), Directories.PACKED, new PlainDisk() {
            @Override
            public void preallocate(Path file, long bytes) throws IOException {
                super.preallocate(file, bytes);
                allocated.add(file);
            }

            @Override
            public long usableBytes(Path file) {
                return isFull ? 0 : Long.MAX_VALUE;
            }

            @Override
            public String fileSystem(Path directory) {
                return fileSystem;
            }
        });
        log = storage.log();
        Directories.awaitIdlePreparer(log);
    }

    @AfterEach
    void closeAndVerify() {
        storage.close();
        assertEquals(List.of(), Seams.verifyLog(dir));
    }

    private Path readyFile(int segment) {
        return SegmentFiles.preparedFile(SegmentFiles.runDirectory(dir, 1), segment);
    }

    private void fillUpTo(int segment) {
        while (Files.notExists(SegmentFiles.segmentFile(SegmentFiles.runDirectory(dir, 1), segment))) {
            Directories.appendDurably(log, 1, 1, LENGTH);
        }
        Directories.awaitIdlePreparer(log);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileThatIsLostJustBeforeItsUseIsAllocatedAgain(boolean isEmptied) throws IOException {
        open("ext4");
        for (int segment = 2; segment <= 3; segment++) {
            if (isEmptied) {
                Files.write(readyFile(segment), new byte[0]);
            } else {
                Files.delete(readyFile(segment));
            }
            fillUpTo(segment);
            assertEquals(2, Collections.frequency(allocated, readyFile(segment)));
        }
    }

    @Test
    void aFullDiskShowsBeforeAnEntryNeedsTheLostFile() throws IOException {
        open("ext4");
        isFull = true;
        Files.delete(readyFile(2));
        Poll.await("the idle log notices", Directories.partOf(log, SegmentPreparer.class)::isRefused);
        assertRefusesUntilThereIsSpace();
    }

    @Test
    void anEntryThatCountedOnTheLostFileGoesIntoTheReserve() throws IOException {
        open("ext4");
        isFull = true;
        Files.delete(readyFile(2));
        assertRefusesUntilThereIsSpace();
    }

    private void assertRefusesUntilThereIsSpace() {
        while (Directories.settledRoom(log, LENGTH) == RaftLog.Room.YES) {
            Directories.append(log, 1, LENGTH);
            Directories.awaitPersisted(log, log.lastIndex());
            assertEquals(1, Directories.segments(dir).size());
        }
        isFull = false;
        Directories.awaitNextSegment(log);
        fillUpTo(2);
    }

    @Test
    void aGapAmongTheFreedFilesIsClosed() throws IOException {
        open("ext4");
        log.expectBytes(8L * Directories.PACKED.segmentBytes());
        fillUpTo(3);
        assertTrue(log.compact(log.lastIndex(), 0));
        Directories.pollUntil(log, "two freed files", () -> Files.exists(readyFile(6)));
        Directories.awaitIdlePreparer(log);
        Files.delete(readyFile(5));
        fillUpTo(6);
        assertTrue(allocated.contains(readyFile(5)));
    }

    @Test
    void theSpareSpaceIsTakenAgainOrCountsAsSpent() throws IOException {
        open("btrfs");
        final Path spare = SegmentFiles.runDirectory(dir, 1).resolve(SpareSpace.NAME);
        final long bytes = Files.size(spare);
        Files.delete(spare);
        Poll.await("a new file", () -> spare.toFile().length() == bytes);
        assertEquals(RaftLog.Room.YES, Directories.settledRoom(log, 1));
        isFull = true;
        Files.delete(spare);
        Poll.await("the log refuses entries", () -> log.roomFor(1) == RaftLog.Room.DISK_FULL);
    }
}
