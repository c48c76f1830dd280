package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.shared.Mounts;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Somebody reads the files of a running log. */
@Tag("system")
class PagesAheadTest {
    private static final int SEGMENT = 2 << 20;

    @TempDir
    private Path dir;

    /** Caches what the log has zeroed, and all pages while {@link #isRead} is set. */
    private static final class ModelledCache extends PlainDisk {
        final AtomicInteger zeroedTo = new AtomicInteger();
        final AtomicInteger looks = new AtomicInteger();
        final AtomicInteger drops = new AtomicInteger();
        volatile boolean isRead;
        volatile boolean isPinned;
        volatile boolean isHidden;

        @Override
        public boolean isCacheHidden() {
            return isHidden;
        }

        @Override
        public void zero(FileChannel channel, ByteBuffer zeros, long position) throws IOException {
            zeroedTo.accumulateAndGet((int) position + zeros.remaining(), Math::max);
            super.zero(channel, zeros, position);
        }

        @Override
        public boolean isCached(MappedByteBuffer mapped, int at) {
            looks.incrementAndGet();
            return isRead || at < zeroedTo.get();
        }

        @Override
        public void dropPages(Path file, long mapping, int from, int to) {
            drops.incrementAndGet();
            isRead = isPinned;
        }
    }

    private MmapStorage open(int segmentBytes, PlainDisk disk, boolean isPooled) {
        return Seams.open(Directories.formatted(dir), new MmapConfig(segmentBytes, SEGMENT), disk, isPooled);
    }

    private static void commitUntilLook(MmapStorage storage, int looks) {
        for (int i = 0; i < looks * PagesAhead.CHECK_FORCES; i++) {
            Directories.appendDurably(storage.log(), 1, 1, 64);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theKernelDropsAReadersPagesOfThisSegmentAndOfTheNext(boolean isPooled) throws IOException {
        final Path run = SegmentFiles.runDirectory(dir, 1);
        try (MmapStorage storage = open(SEGMENT, new PlainDisk(), isPooled)) {
            Directories.awaitNextSegment(storage.log());
            commitUntilLook(storage, 2); // past the library's own read-ahead
            assertTrue(Files.readAllBytes(SegmentFiles.segmentFile(run, 1)).length >= SEGMENT);
            assertTrue(Files.readAllBytes(SegmentFiles.preparedFile(run, 2)).length >= SEGMENT);
            commitUntilLook(storage, 2);
            assertMiddleIsDropped(SegmentFiles.segmentFile(run, 1));
            while (Directories.segments(dir).size() < 2) {
                Directories.appendDurably(storage.log(), 1, 1, 200_000);
            }
            assertMiddleIsDropped(SegmentFiles.segmentFile(run, 2));
        }
        assertEquals(List.of(), Seams.verifyLog(dir));
    }

    private void assertMiddleIsDropped(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            final MappedByteBuffer page = channel.map(FileChannel.MapMode.READ_ONLY, SEGMENT / 2, 1);
            final boolean isCached = page.isLoaded();
            IoUtil.unmap(page);
            // Other file systems, such as tmpfs, may ignore the advice.
            assertFalse(isCached && Set.of("ext4", "xfs").contains(Mounts.typeOf(dir)), file.toString());
        }
    }

    @Test
    void aLogKeepsItsZerosCachedUntilSomebodyReads() {
        final ModelledCache cache = new ModelledCache();
        try (MmapStorage storage = open(16 << 20, cache, false)) {
            Directories.pollUntil(storage.log(), "zeros ahead", () -> cache.zeroedTo.get() > 1 << 20);
            commitUntilLook(storage, 2);
            assertEquals(3, cache.looks.get());
            assertEquals(0, cache.drops.get());
            Directories.awaitIdlePreparer(storage.log());
            cache.isRead = true;
            commitUntilLook(storage, 4);
            assertEquals(2, cache.drops.get(), "one more for the folios that were busy");
        }
    }

    @Test
    void aHiddenCacheIsNeverAskedAndRarelyDropped() {
        final ModelledCache cache = new ModelledCache();
        cache.isHidden = true;
        try (MmapStorage storage = open(16 << 20, cache, false)) {
            commitUntilLook(storage, 2);
            assertEquals(1, cache.drops.get());
            commitUntilLook(storage, PagesAhead.RARE_CHECK_FORCES / PagesAhead.CHECK_FORCES);
            assertEquals(2, cache.drops.get());
            assertEquals(0, cache.looks.get());
        }
    }

    @Test
    void dropsWithoutEffectBecomeRare() {
        final ModelledCache cache = new ModelledCache();
        cache.isRead = true;
        cache.isPinned = true;
        try (MmapStorage storage = open(SEGMENT, cache, false)) {
            commitUntilLook(storage, 4);
            assertEquals(2, cache.drops.get());
        }
    }
}
