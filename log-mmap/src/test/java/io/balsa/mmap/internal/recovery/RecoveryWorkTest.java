package io.balsa.mmap.internal.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;

import com.sun.management.ThreadMXBean;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the work of a start with a long log. The benchmark {@code LogRecovery} measures its time. */
@Tag("slow")
class RecoveryWorkTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int ENTRIES = 1_000_000;
    private static final int LENGTH = 64;

    @TempDir
    private Path temp;

    private static final class CountingDisk extends PlainDisk {
        private final LongAdder reads = new LongAdder();
        private final LongAdder bytes = new LongAdder();

        @Override
        public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
            final int read = super.read(channel, target, position);
            reads.increment();
            bytes.add(Math.max(read, 0));
            return read;
        }
    }

    @Test
    void aMillionEntriesAreReadOnceInLargeStepsAndWithoutAnObjectForEach() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        fill(dir);
        long stored = 0;
        for (final Path segment : Directories.segments(dir)) {
            stored += Files.size(segment);
        }
        final CountingDisk disk = new CountingDisk();
        final long before = THREADS.getCurrentThreadAllocatedBytes();
        try (MmapStorage storage = Seams.open(dir, MmapConfig.defaults(), disk)) {
            final long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            final long bytes = disk.bytes.sum();
            final long reads = disk.reads.sum();
            final String work = reads + " reads, " + bytes + " of " + stored + " bytes, " + allocated + " allocated";
            System.out.println(work);
            assertEquals(ENTRIES, storage.log().lastIndex());
            assertTrue(bytes >= (long) ENTRIES * LENGTH && bytes <= stored, work);
            assertTrue(reads <= ENTRIES / 100, work);
            assertTrue(allocated <= 8L * ENTRIES, work); // the smallest object has 16 bytes
        }
    }

    private static void fill(Path dir) {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[LENGTH]);
        try (MmapStorage storage = MmapStorage.open(dir, MmapConfig.defaults())) {
            final RaftLog log = storage.log();
            for (int i = 0; i < ENTRIES; i++) {
                Directories.pollUntil(log, "the log has room", () -> log.roomFor(LENGTH) == RaftLog.Room.YES);
                log.append(1 + i / 100_000, RaftLog.COMMAND, command, 0, LENGTH);
            }
        }
    }
}
