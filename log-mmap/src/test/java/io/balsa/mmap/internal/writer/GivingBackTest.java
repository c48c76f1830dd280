package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.LogLines;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.raft.spi.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a large segment is freed in steps, and that a log which stops between them opens whole. */
class GivingBackTest {
    private static final MmapConfig CONFIG = new MmapConfig(16 << 20, 4 << 20);
    private static final long STEP = 4 << 20;
    private static final int LENGTH = 200_000;
    private static final int ENTRIES = 90;
    private static final int COMPACTED = 85;

    private final List<Long> ends = new CopyOnWriteArrayList<>();
    private final CountDownLatch deletion = new CountDownLatch(1);
    private final AtomicLong nowNs = new AtomicLong();
    @TempDir
    private Path temp;

    @Test
    @Tag("system")
    void aSegmentIsFreedInStepsBeforeItIsDeleted() {
        try (MmapStorage storage = compacted(COMPACTED, new KeepingSegments())) {
            Directories.pollUntil(storage.log(), "the deletion", () -> deletion.getCount() == 0);
        }
        assertEquals(List.of(STEP - 4, 2 * STEP - 4), ends);
        assertOpensWhole(COMPACTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("system")
    void theFrontOfANeededSegmentIsFreedInSteps(boolean stopsBetween) {
        final int compacted = 55;
        final KeepingSegments disk = new KeepingSegments() {
            @Override
            public void giveBack(Path file, long from, long to) throws IOException {
                if (stopsBetween && to > 2 * STEP) {
                    throw new IOException(file + ": planted: cannot be freed");
                }
                super.giveBack(file, from, to);
            }
        };
        try (MmapStorage storage = compacted(compacted, disk)) {
            Directories.pollUntil(storage.log(), "the steps", () -> ends.size() >= (stopsBetween ? 2 : 3));
            assertWhole(storage.log(), compacted);
        }
        assertEquals(List.of(STEP - 4, 2 * STEP - 4), ends.subList(0, 2));
        assertOpensWhole(compacted);
    }

    @Test
    @Tag("system")
    void aFailureThatFollowsAFullHeapIsLoggedOnce() {
        final AtomicInteger attempts = new AtomicInteger();
        final KeepingSegments disk = new KeepingSegments() {
            @Override
            public void giveBack(Path file, long from, long to) {
                throw attempts.incrementAndGet() == 1 ? new OutOfMemoryError("Java heap space")
                    : new BootstrapMethodError("planted");
            }
        };
        try (LogLines warnings = new LogLines(SegmentPreparer.class)) {
            try (MmapStorage storage = compacted(COMPACTED, disk)) {
                Directories.pollUntil(storage.log(), "the third attempt", () -> attempts.get() >= 3);
            }
            final List<String> lines = warnings.all();
            assertEquals(1, lines.size(), lines::toString);
            assertTrue(lines.getFirst().contains("planted"), lines::toString);
        }
    }

    @Test
    @Tag("system")
    void theLengthIsForcedAndZerosAreWrittenBetweenTheSteps() {
        final SlowSteps disk = new SlowSteps();
        try (MmapStorage storage = compacted(COMPACTED, disk)) {
            try {
                Directories.pollUntil(storage.log(), "the first step", () -> !ends.isEmpty());
                Directories.appendDurably(storage.log(), 1, 25, LENGTH); // past the zeros
            } finally {
                disk.hasGrown = true;
            }
            Directories.pollUntil(storage.log(), "the deletion", () -> deletion.getCount() == 0);
        }
        assertEquals(Set.of("length", "zeros"), disk.betweenSteps);
    }

    @Test
    void aStalledStepIsFollowedByAShortRest() {
        assertEquals(1_000, SegmentPreparer.restAfter(1_000));
        assertEquals(TimeUnit.MILLISECONDS.toNanos(20), SegmentPreparer.restAfter(TimeUnit.SECONDS.toNanos(5)));
    }

    private MmapStorage compacted(int index, PlainDisk disk) {
        final MmapStorage storage =
            Seams.openOnClock(Directories.formatted(temp.resolve("node")), CONFIG, disk, false, nowNs::get);
        Directories.awaitNextSegment(storage.log());
        Directories.appendDurably(storage.log(), 1, ENTRIES, LENGTH);
        assertTrue(storage.log().compact(index, 0));
        return storage;
    }

    private void assertOpensWhole(int compacted) {
        try (MmapStorage storage = Seams.open(temp.resolve("node"), CONFIG, new PlainDisk())) {
            assertWhole(storage.log(), compacted);
        }
    }

    private static void assertWhole(RaftLog log, int compacted) {
        assertEquals(compacted + 1, log.firstIndex());
        assertEquals(ENTRIES, log.lastIndex());
        assertEquals(ENTRIES, log.read(compacted + 1, ENTRIES, (index, term, kind, buffer, offset, length) -> {
            assertEquals(index, buffer.getLong(offset));
            assertEquals(LENGTH, length);
            return true;
        }));
    }

    /** Notes what else the preparer does from its first step until the deletion. */
    private final class SlowSteps extends KeepingSegments {
        private final Set<String> betweenSteps = ConcurrentHashMap.newKeySet();
        private final Set<FileChannel> voteFiles = ConcurrentHashMap.newKeySet();
        private volatile boolean hasGrown;

        /** The first step lasts until the growth counts as slow, the second until the length's force is due. */
        @Override
        public void giveBack(Path file, long from, long to) throws IOException {
            super.giveBack(file, from, to);
            Poll.await("the log has grown", () -> hasGrown);
            nowNs.addAndGet(TimeUnit.SECONDS.toNanos(2));
        }

        @Override
        public FileChannel open(Path file, OpenOption... options) throws IOException {
            final FileChannel channel = super.open(file, options);
            if (file.getFileName().equals(VoteFile.path(temp).getFileName())) {
                voteFiles.add(channel);
            }
            return channel;
        }

        @Override
        public void force(FileChannel channel, boolean metaData) throws IOException {
            super.force(channel, metaData);
            if (voteFiles.contains(channel)) {
                note("length");
            }
        }

        @Override
        public void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
            super.forcePart(channel, mapped, from, to);
            note("zeros");
        }

        private void note(String work) {
            if (Thread.currentThread().getName().endsWith("-preparer") && !ends.isEmpty() && deletion.getCount() > 0) {
                betweenSteps.add(work);
            }
        }
    }

    private class KeepingSegments extends PlainDisk {
        @Override
        public void giveBack(Path file, long from, long to) throws IOException {
            super.giveBack(file, from, to);
            ends.add(to);
        }

        @Override
        public boolean delete(Path file) throws IOException {
            if (SegmentFiles.segmentOf(file).isPresent()) {
                deletion.countDown();
                throw new IOException(file + ": planted: cannot be deleted");
            }
            return super.delete(file);
        }
    }
}
