package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.harness.Poll;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.snapshot.SnapshotFiles;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.RaftLog.Room;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What does not fit is not begun: the last space of a disk is for whoever can make room with it. */
class DiskRoomTest {
    private static final int SMALL_ENTRY = 1_000;

    @TempDir
    private Path temp;
    private final AtomicInteger allocations = new AtomicInteger();
    private final AtomicInteger looks = new AtomicInteger();
    private volatile long usable = Long.MAX_VALUE;

    private final Disk disk = new PlainDisk() {
        @Override
        public long usableBytes(Path file) {
            looks.incrementAndGet();
            return usable;
        }

        @Override
        public void preallocate(Path file, long bytes) throws IOException {
            allocations.incrementAndGet();
            super.preallocate(file, bytes);
        }
    };

    @ParameterizedTest
    @EnumSource(names = {"MAPPED", "MAPPED_BATCHES"})
    @Tag("system")
    void aSegmentThatDoesNotFitTakesNothingAndIsMadeWhenThereIsRoom(Form form) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = MmapStorage.open(dir, form.of(Directories.SMALL), disk)) {
            final RaftLog log = storage.log();
            Directories.awaitNextSegment(log);
            usable = Directories.SMALL.segmentBytes() - 1L;
            final int before = allocations.get();
            fill(log);
            awaitLooks(2);
            assertEquals(before, allocations.get(), "nothing was tried that cannot succeed");

            usable = Directories.SMALL.segmentBytes();
            Directories.awaitRoom(log, SMALL_ENTRY);
            Directories.appendDurably(log, 1, 10, SMALL_ENTRY);
            assertTrue(allocations.get() > before);
        }
    }

    private static void fill(RaftLog log) {
        while (Directories.settledRoom(log, SMALL_ENTRY) == Room.YES) {
            log.beginBatch();
            for (int i = 0; i < 10 && log.roomFor(SMALL_ENTRY) == Room.YES; i++) {
                Directories.append(log, 1, SMALL_ENTRY);
            }
            log.endBatch();
            log.pollPersisted((index, term) -> {});
        }
    }

    private void awaitLooks(int more) {
        final int enough = looks.get() + more;
        Poll.await("the log looks for space again", () -> looks.get() >= enough);
    }

    @Test
    void aSnapshotThatDoesNotFitTakesNothing() {
        final Snapshots.Sent sent = Snapshots.sent(temp.resolve("other"), 9);
        final Path dir = temp.resolve("node");
        try (SnapshotFiles store = Snapshots.open(dir, disk)) {
            usable = sent.snapshot().length() - 1;
            final StorageException refused =
                assertThrows(StorageException.class, () -> store.receive(sent.snapshot()));
            assertTrue(refused.getMessage().contains("bytes, " + usable + " are free"), refused.getMessage());
            assertEquals(0, allocations.get());
            Snapshots.assertNoLeftovers("refused", dir);

            usable = sent.snapshot().length();
            assertTrue(Snapshots.receive(store, sent));
            Snapshots.assertNewest("with room", store, 9L);
        }
    }
}
