package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.mmap.internal.directory.FileWatch;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.disk.ForwardingDisk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentTable;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the heap on the log's own and pooled threads, and keeps it full while they handle the error. */
@Tag("system")
class FullHeapLogTest {
    @Test
    void anAllocationIsRepeatedAndAForceFailsTheLog(@TempDir Path dir) throws Exception {
        Jvm.withFlags(TrappedDisk.class, "-Xmx24m", "-XX:MaxDirectMemorySize=256m", "-XX:+UseSerialGC", Jvm.QUICK_START)
            .with(dir).run().expect(0);
    }

    @Test
    void aLossIsSeenAlthoughTheFirstChecksMetAFullHeap(@TempDir Path dir) throws Exception {
        Directories.use(Directories.formatted(dir), storage -> {});
        Jvm.withFlags(StarvedWatch.class, "-Xmx8m", "-XX:+UseSerialGC", "-XX:MarkSweepAlwaysCompactCount=1",
            Jvm.QUICK_START).with(dir).run().expect(0);
    }

    /** Checks the files with a little more room each time, so that the heap runs out at each step of a first check. */
    static final class StarvedWatch {
        private static final int PIECES = 4096;
        private static final int PIECE_BYTES = 256;

        public static void main(String[] args) throws IOException {
            final Path dir = Path.of(args[0]);
            final SegmentTable segments = new SegmentTable();
            final FileWatch watch = new FileWatch(dir, segments, null, new Progress(), 0);
            final Path segment = Files.createFile(dir.resolve("segment"));
            segments.begin(0, segment);
            final byte[][] room = new byte[PIECES][PIECE_BYTES];
            int freed = 0;
            FullHeap.fill();
            while (freed < PIECES && !checks(watch)) {
                room[freed++] = null;
            }
            FullHeap.free();
            assertTrue(freed > 0, "the heap was not full for the first check");
            assertTrue(watch.checkFiles());
            Files.delete(segment);
            assertFalse(watch.checkFiles());
        }

        private static boolean checks(FileWatch watch) {
            try {
                return watch.checkFiles();
            } catch (RuntimeException | Error e) {
                return false; // as checkWhenDue does
            }
        }
    }

    /** Runs out of heap in the preparer's first allocation, and in one force of the writer. */
    static final class TrappedDisk extends ForwardingDisk {
        private static final int ENTRIES = 40;

        private final Thread opener = Thread.currentThread();
        private final FullHeap.Trap inAllocation = new FullHeap.Trap();
        private final FullHeap.Trap inForce = new FullHeap.Trap();
        private volatile boolean trapsAllocation = true;
        private volatile boolean trapsForce;

        private TrappedDisk() {
            super(RealDisk.REAL);
        }

        public static void main(String[] args) throws IOException {
            new TrappedDisk().run(Directories.formatted(Path.of(args[0], "single")), false);
            new TrappedDisk().run(Directories.formatted(Path.of(args[0], "pooled")), true);
        }

        private void run(Path dir, boolean isPooled) throws IOException {
            try (MmapStorage storage = Seams.openOnStoppedClock(dir, Directories.SMALL, this, isPooled)) {
                final RaftLog log = storage.log();
                inAllocation.awaitHandling();
                FullHeap.free();
                Directories.appendDurably(log, 1, ENTRIES, 30_000); // more than two segments hold

                Directories.awaitRoom(log, 100);
                trapsForce = true;
                Directories.append(log, 1, 100);
                inForce.awaitHandling();
                FullHeap.free();
                final String reason = assertThrows(StorageException.class,
                    () -> Directories.awaitPersisted(log, ENTRIES + 1)).getMessage();
                assertTrue(reason.contains("heap was full") && !reason.contains("disk"), reason);
            }
            assertTrue(LogLength.noted(dir, 1, RealDisk.REAL).forceFailed());
            Directories.use(dir, storage -> assertTrue(storage.log().lastIndex() >= ENTRIES));
        }

        @Override
        public void preallocateIfRoom(Path file, long bytes) throws IOException {
            if (trapsAllocation && !opener.equals(Thread.currentThread())) {
                trapsAllocation = false;
                inAllocation.spring();
            }
            super.preallocateIfRoom(file, bytes);
        }

        @Override
        public void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
            beforeForce();
            super.forcePart(channel, mapped, from, to);
        }

        @Override
        public int writeForced(FileChannel channel, ByteBuffer source, long position) throws IOException {
            beforeForce();
            return super.writeForced(channel, source, position);
        }

        private void beforeForce() {
            if (trapsForce) {
                trapsForce = false;
                inForce.spring();
            }
        }
    }
}
