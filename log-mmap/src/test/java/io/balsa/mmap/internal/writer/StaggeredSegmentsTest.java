package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that members with the same entries begin their segments at different ones. */
@Tag("system")
class StaggeredSegmentsTest {
    private static final MmapConfig CONFIG = new MmapConfig(16 << 20, 4 << 20);
    private static final int LENGTH = 200_000;

    @TempDir
    private Path temp;

    @Test
    void twoMembersStayApartInLaterSegments() {
        final List<Long> one = beginningsOfTwoSegments(1);
        final List<Long> other = beginningsOfTwoSegments(2);
        assertTrue(other.get(0) < one.get(0), one + " and " + other);
        assertEquals(one.get(0) - other.get(0), one.get(1) - other.get(1));
    }

    @Test
    void aFullDiskLetsTheFirstSegmentFillPastItsStaggeredEnd() {
        final Path dir = temp.resolve("node");
        MmapStorage.format(dir, new Identity(1, 7, 1, Standing.VOTER));
        final AtomicInteger segments = new AtomicInteger();
        final PlainDisk roomForOne = new PlainDisk() {
            @Override
            public void preallocate(Path file, long bytes) throws IOException {
                if (file.toString().endsWith(SegmentFiles.PREPARED_SUFFIX) && segments.incrementAndGet() > 1) {
                    throw new IOException(file + ": planted: no space left on device");
                }
                super.preallocate(file, bytes);
            }
        };
        final int fitting = (SegmentSpace.softEnd(CONFIG.segmentBytes()) - SegmentSpace.BEGIN) / LENGTH;
        try (MmapStorage storage = Seams.open(dir, CONFIG, roomForOne)) {
            final RaftLog log = storage.log();
            for (int i = 0; i <= fitting; i++) {
                Poll.await("an answer", () -> log.roomFor(LENGTH) != RaftLog.Room.BUSY);
                assertEquals(i < fitting ? RaftLog.Room.YES : RaftLog.Room.DISK_FULL, log.roomFor(LENGTH), "at " + i);
                Directories.appendDurably(log, 1, i < fitting ? 1 : 0, LENGTH);
            }
        }
        try (MmapStorage reopened = Seams.open(dir, CONFIG, new PlainDisk())) {
            assertEquals(fitting, Directories.terms(reopened.log()).size());
        }
    }

    private List<Long> beginningsOfTwoSegments(int nodeId) {
        final Path dir = temp.resolve("node" + nodeId);
        MmapStorage.format(dir, new Identity(1, nodeId, 1, Standing.VOTER));
        final List<Long> beginnings = new ArrayList<>();
        try (MmapStorage storage = Seams.open(dir, CONFIG, new PlainDisk())) {
            final RaftLog log = storage.log();
            while (beginnings.size() < 2) {
                assertTrue(log.lastIndex() * LENGTH < 2L * CONFIG.segmentBytes(), "segments begin at " + beginnings);
                Directories.awaitRoom(log, LENGTH);
                // A segment whose successor is late goes on past its staggered end.
                Directories.awaitNextSegment(log);
                Directories.append(log, 1, LENGTH);
                Directories.awaitPersisted(log, log.lastIndex());
                if (Directories.segments(dir).size() > 1 + beginnings.size()) {
                    beginnings.add(log.lastIndex());
                }
            }
        }
        try (MmapStorage reopened = Seams.open(dir, CONFIG, new PlainDisk())) {
            assertEquals(beginnings.getLast(), reopened.log().lastIndex());
        }
        return beginnings;
    }
}
