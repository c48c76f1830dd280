package io.balsa.mmap.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.balsa.mmap.ChildJvm;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tail grows while the log thread writes from it. */
class TailGrowthTest {
    private static final MmapConfig CONFIG = new MmapConfig(32 << 20, 16 << 20);

    @TempDir
    private Path temp;

    @Test
    @Tag("system")
    void entriesOfAllRingsAreReadAndRecovered() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final SplittableRandom random = new SplittableRandom(1);
        final int count = 3_000;
        try (MmapStorage storage = MmapStorage.open(dir, CONFIG)) {
            final RaftLog log = storage.log();
            for (int i = 1; i <= count; i++) {
                // These two force a step each; a lap of the largest ring follows.
                append(log, i == 300 ? 200_000 : i == 600 ? 1 << 20 : 16 + random.nextInt(i < 600 ? 4_000 : 32_000));
                requireWhole(log, Math.max(1, i - 20));
                if (i == 310 || i == 610) {
                    requireWhole(log, i - 200);
                }
            }
            Directories.awaitPersisted(log, count);
            requireWhole(log, 1);
        }
        try (MmapStorage storage = MmapStorage.open(dir, CONFIG)) {
            assertEquals(count, storage.log().lastIndex());
            requireWhole(storage.log(), 1);
        }
    }

    /** The caller asks for no room, so each step is forced; at last the log must refuse, and overwrite nothing. */
    @Test
    @Tag("system")
    void oneBatchFillsAllRingsWhileTheDiskStalls() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final MmapConfig config = new MmapConfig(16 << 20, 4 << 20);
        final StalledDisk disk = new StalledDisk();
        final long count;
        try (MmapStorage storage = Seams.open(dir, config, disk)) {
            final RaftLog log = storage.log();
            append(log, 64);
            Directories.awaitPersisted(log, 1);
            disk.stall();
            try {
                log.beginBatch();
                assertThrows(IllegalStateException.class, () -> {
                    for (int i = 0; i < 400_000; i++) {
                        appendUnasked(log, 100 + i % 7);
                    }
                });
                count = log.lastIndex();
                assertTrue(count > 100_000, count + " entries");
                requireWhole(log, 1);
                log.endBatch();
            } finally {
                disk.goOn();
            }
            Directories.awaitPersisted(log, count);
        }
        try (MmapStorage storage = MmapStorage.open(dir, config)) {
            assertEquals(count, storage.log().lastIndex());
            requireWhole(storage.log(), 1);
        }
    }

    /** A follower asks once for a whole AppendEntries, and names only the bytes of its commands. */
    @ParameterizedTest
    @ValueSource(ints = {256 << 10, 1 << 20, 4 << 20})
    @Tag("system")
    void aBatchOfShortEntriesFitsOnceItsCommandsWereAdmitted(int tailBytes) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final MmapConfig config = new MmapConfig(16 << 20, tailBytes);
        final StalledDisk disk = new StalledDisk();
        final long count;
        try (MmapStorage storage = Seams.open(dir, config, disk)) {
            final RaftLog log = storage.log();
            append(log, 64);
            Directories.awaitPersisted(log, 1);
            disk.stall();
            try {
                while (log.lastIndex() * 1_024 < tailBytes * 5L / 8) {
                    appendUnasked(log, 944);
                }
                assertEquals(RaftLog.Room.YES, log.roomFor(0));
                log.beginBatch();
                for (int i = 0; i < 65_534; i++) {
                    log.append(1, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
                }
                log.endBatch();
                count = log.lastIndex();
                assertEquals(RaftLog.Room.BUSY, log.roomFor(0), "tailBytes still bounds what is admitted");
            } finally {
                disk.goOn();
            }
            Directories.awaitPersisted(log, count);
            append(log, 64);
            Directories.awaitPersisted(log, count + 1);
        }
        try (MmapStorage storage = MmapStorage.open(dir, config)) {
            final RaftLog log = storage.log();
            assertEquals(count + 1, log.read(1, log.lastIndex(), (index, term, kind, buffer, offset, length) -> {
                assertEquals(index > count - 65_534 && index <= count, kind == RaftLog.NO_OP);
                return true;
            }));
            requireWhole(log, count + 1);
        }
    }

    @Test
    void theLoopGoesOnWhileAnAllocationIsBeingRefused() {
        final long[] nowNs = {0};
        final BufferGrowth memory = new BufferGrowth("node", "tail", () -> nowNs[0]);
        final Tail tail = TailGrowth.firstTail(CONFIG);
        final TailGrowth growth = new TailGrowth(CONFIG, tail, new EntryPlaces(tail, new IndexMap(), 1), memory);
        final CompletableFuture<OutOfMemoryError> refusal = new CompletableFuture<>();
        memory.poll(4 << 20, bytes -> {
            throw refusal.join();
        });
        assertFalse(growth.tryStep(0));
        assertTrue(growth.makeFit(200_000, 0, 0), "fits the empty tail");
        assertFalse(growth.makeFit(400_000, 0, 0), "busy until the answer is known");
        refusal.complete(new OutOfMemoryError("direct buffer memory"));
        assertFalse(memory.await());
        assertThrows(OutOfMemoryError.class, () -> growth.makeFit(400_000, 0, 0));

        nowNs[0] += TimeUnit.SECONDS.toNanos(5);
        assertFalse(growth.makeFit(400_000, 0, 0), "an old refusal stops nobody");
        assertTrue(memory.await());
        assertTrue(growth.makeFit(400_000, 0, 0));
    }

    @Test
    @Tag("slow")
    void withoutMemoryTheLogGoesOnInTheSmallTail() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        assertEquals(List.of("40 entries"),
            ChildJvm.of(Cramped.class, dir, "-XX:MaxDirectMemorySize=12m").run().expect(0).lines());
        Directories.use(dir, storage -> requireWhole(storage.log(), 1));
    }

    /** Leaves less direct memory than the next tail takes, and appends entries that call for that one. */
    static final class Cramped {
        private Cramped() {
        }

        public static void main(String[] args) {
            try (MmapStorage storage = MmapStorage.open(Path.of(args[0]), CONFIG)) {
                final List<ByteBuffer> taken = new ArrayList<>();
                try {
                    while (taken.size() < 12) {
                        taken.add(ByteBuffer.allocateDirect(1 << 20));
                    }
                    throw new IllegalStateException("the limit does not hold");
                } catch (OutOfMemoryError full) {
                    for (int i = 0; i < 40; i++) {
                        append(storage.log(), 200_000);
                    }
                }
                Directories.awaitPersisted(storage.log(), 40);
                System.out.println(taken.isEmpty() ? "no memory" : storage.log().lastIndex() + " entries");
            }
        }
    }

    private static void append(RaftLog log, int length) {
        Directories.awaitRoom(log, length);
        appendUnasked(log, length);
    }

    private static void appendUnasked(RaftLog log, int length) {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[length]);
        command.putLong(0, log.lastIndex() + 1);
        command.putLong(length - Long.BYTES, length);
        log.append(1, RaftLog.COMMAND, command, 0, length);
    }

    private static void requireWhole(RaftLog log, long from) {
        assertEquals(log.lastIndex(), log.read(from, log.lastIndex(), (index, term, kind, buffer, offset, length) -> {
            assertEquals(index, buffer.getLong(offset));
            assertEquals(length, buffer.getLong(offset + length - Long.BYTES));
            return true;
        }));
    }
}
