package io.balsa.mmap.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Poll;
import io.balsa.mmap.CopyingDisk;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.RaftLog.Room;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where every write takes space, a full disk costs no more than where it does not: new commands, for a while. */
class SpareSpaceTest {
    private static final int LENGTH = 100;

    @TempDir
    private Path temp;
    private final CopyingDisk disk = new CopyingDisk(RealDisk.REAL);
    private Path dir;
    private boolean broken;

    @BeforeEach
    void format() {
        dir = Directories.formatted(temp.resolve("node"));
    }

    private static void awaitRoom(RaftLog log, Room expected) {
        Poll.await("the log says " + expected, () -> log.roomFor(LENGTH) == expected);
    }

    @Test
    @Tag("system")
    void whatWasAcceptedIsWrittenAndNothingMoreUntilThereIsSpace() {
        try (MmapStorage storage = Seams.open(dir, Directories.SMALL, disk)) {
            final RaftLog log = storage.log();
            Directories.appendDurably(log, 1, 3, LENGTH);
            disk.fill();
            assertEquals(Room.YES, log.roomFor(LENGTH));
            Directories.appendDurably(log, 1, 1, LENGTH);
            awaitRoom(log, Room.DISK_FULL);
            storage.votes().persist(2, 1);
            Directories.appendDurably(log, 2, 1, LENGTH); // as a new leader's no-op
            disk.empty();
            awaitRoom(log, Room.YES);
            Directories.appendDurably(log, 2, 1, LENGTH);
        }
        Directories.use(dir, storage -> {
            assertEquals(6, Directories.terms(storage.log()).size());
            assertEquals(2, storage.votes().currentTerm());
        });
    }

    @Test
    @Tag("system")
    void aVoteMayBeTheFirstToNeedIt() {
        try (MmapStorage storage = Seams.open(dir, Directories.SMALL, disk)) {
            disk.fill();
            storage.votes().persist(7, 1);
            assertEquals(7, storage.votes().currentTerm());
            awaitRoom(storage.log(), Room.DISK_FULL);
        }
    }

    @Test
    @Tag("system")
    void theReserveHoldsAllThatTheDefaultLogMayHaveAccepted() throws IOException {
        try (MmapStorage storage = Seams.open(dir, MmapConfig.defaults(), disk)) {
            Directories.appendDurably(storage.log(), 1, 1, LENGTH);
            final Path spare = Directories.segments(dir).getFirst().resolveSibling(SpareSpace.NAME);
            assertTrue(Files.size(spare) > MmapConfig.defaults().tailBytes());
        }
    }

    @Test
    void afterAFaultNobodyForesawItIsTriedAgain() throws IOException {
        final SpareSpace spare = new SpareSpace(new ForwardingDisk(disk) {
            @Override
            public FileChannel open(Path file, OpenOption... options) throws IOException {
                if (broken) {
                    throw new InternalError("planted");
                }
                return super.open(file, options);
            }
        });
        spare.keep(dir);
        disk.fill();
        spare.requireRoom();
        assertTrue(spare.isSpent(), "the space that was kept is used");
        disk.empty();
        broken = true;
        assertFalse(spare.renew(), "it cannot be made now");
        broken = false;
        assertTrue(spare.renew(), "it can be made now");
        assertFalse(spare.isSpent(), "the log takes commands again");
    }

    @Test
    @Tag("system")
    void manySegmentsAreWrittenAndReadAgain() throws IOException {
        try (MmapStorage storage = Seams.open(dir, Directories.SMALL, disk)) {
            Directories.appendDurably(storage.log(), 1, 100, 20_000);
        }
        assertTrue(Directories.segments(dir).size() > 3, "segments");
        Directories.use(dir, storage -> assertEquals(100, Directories.terms(storage.log()).size()));
        assertEquals(0, RealDisk.REAL.list(Directories.segments(dir).getFirst().getParent(), SpareSpace.NAME).size());
    }

    /** Of which the library wrote the first. */
    @Test
    @Tag("soak")
    void aSegmentOfMoreThanAMillionRecordsIsFollowedByAnother() {
        final MmapConfig config = new MmapConfig(128 << 20, 16 << 20);
        final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
        try (MmapStorage storage = Seams.open(dir, config, disk)) {
            final RaftLog log = storage.log();
            while (Directories.segments(dir).size() < 2) {
                Directories.pollUntil(log, "the log has room", () -> log.roomFor(0) == Room.YES);
                for (int i = 0; i < 1_000; i++) {
                    log.append(1, RaftLog.NO_OP, nothing, 0, 0);
                }
            }
            assertTrue(log.lastIndex() > 1_500_000, "entries: " + log.lastIndex());
            Directories.awaitPersisted(log, log.lastIndex());
        }
        assertEquals(List.of(), Seams.verifyLog(dir));
    }
}
