package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.Poll;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.mmap.internal.writer.ForcePause;
import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What sets a log without threads of its own apart. The contracts and {@link DiskFaultTest} run on it as well. */
@Tag("system")
class PooledLogTest {
    private static final MmapConfig HOSTED = new MmapConfig(2 << 20, 2 << 20);
    private static final String GROUP = "orders";

    @TempDir
    private Path temp;
    private final ExecutorService pool = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final AtomicInteger tasks = new AtomicInteger();

    @AfterEach
    void endPool() {
        pool.shutdown();
    }

    @Test
    void anIdleLogHoldsNoThread() {
        try (MmapStorage storage = open(Directories.formatted(temp), HOSTED)) {
            final RaftLog log = storage.log();
            Directories.appendDurably(log, 1, 200, 100);
            awaitIdle();
            assertTrue(Thread.getAllStackTraces().keySet().stream().noneMatch(one -> one.getName().startsWith(GROUP)));
            log.beginBatch();
            Directories.append(log, 1, 100);
            assertFalse(log.isBatchQuick());
        }
    }

    @Test
    void pollsAloneFindADeletedSegment() throws IOException {
        try (MmapStorage storage = open(Directories.formatted(temp), HOSTED)) {
            awaitIdle();
            final Path segment = Directories.segments(temp).getLast();
            Files.delete(segment);
            final StorageException loss =
                assertThrows(StorageException.class, () -> Directories.awaitPersisted(storage.log(), 1));
            assertTrue(loss.getMessage().startsWith(segment + " was removed"), loss.getMessage());
        }
    }

    @Test
    void aLongEntryWaitsForItsTurnAndItsMemoryComesBack() {
        final MemoryBudget budget = new MemoryBudget(1_000, () -> 0);
        final MemoryBudget.Share neighbour = budget.newShare();
        neighbour.hold(2_000);
        try (MmapStorage storage = open(Directories.formatted(temp), HOSTED)) {
            final RaftLog log = storage.log();
            final MemoryBudget.Borrower borrower = (MemoryBudget.Borrower) log;
            borrower.borrowFrom(budget.newShare());
            assertEquals(RaftLog.Room.BUSY, log.roomFor(HOSTED.maxCommandBytes()));
            Directories.appendBatchDurably(log, 1, 1, 100);
            assertEquals(2_000, budget.usedBytes());
            neighbour.close();
            Directories.awaitGrownTail(log);
            assertFalse(borrower.giveBack(true), "the entry is yet to come");
            Directories.append(log, 1, 8);
            assertEquals(RaftLog.Room.YES, log.roomFor(HOSTED.maxCommandBytes()), "also behind an entry of the time");
            Directories.appendDurably(log, 1, 1, HOSTED.maxCommandBytes());
            assertTrue(borrower.giveBack(true));
            assertEquals(0, budget.usedBytes());
            assertEquals(3, Directories.terms(log).size());
            assertTrue(borrower.grownBytes() > 0);
            Poll.await("the other buffers shrink", () -> {
                borrower.shrink();
                return borrower.grownBytes() == 0;
            });
        }
    }

    @Test
    void aLargerTailWakesTheLoop() throws InterruptedException {
        try (MmapStorage storage = open(Directories.formatted(temp), HOSTED)) {
            awaitIdle();
            final Semaphore wakes = new Semaphore(0);
            storage.log().onProgress(wakes::release);
            while (storage.log().roomFor(HOSTED.maxCommandBytes()) != RaftLog.Room.YES) {
                wakes.acquire();
            }
            Directories.appendDurably(storage.log(), 1, 1, HOSTED.maxCommandBytes());
        }
    }

    @Test
    void anUrgentEntryEndsThePauseBetweenForces() {
        MmapStorage.format(temp, Directories.IDENTITY.with(Durability.MEMORY_QUORUM));
        final MmapConfig config = HOSTED.withForcePause(Duration.ofSeconds(1));
        try (MmapStorage storage = Seams.openOnStoppedClock(temp, config, RealDisk.REAL, true)) {
            final RaftLog log = storage.log();
            for (int i = 0; i < 20; i++) {
                Directories.append(log, 1, 100);
                Poll.await("the pause", () -> log.forcedIndex() == log.lastIndex() || Thread.getAllStackTraces()
                    .keySet().stream().anyMatch(thread -> LockSupport.getBlocker(thread) instanceof ForcePause));
                Poll.await("the pause counts as no force", () -> log.pendingForce() == 0);
                log.forceSoon();
                Poll.await("the force", () -> log.forcedIndex() == log.lastIndex());
            }
            assertEquals(20, log.forces().count());
        }
    }

    @Test
    void closeWaitsForTheForceUnderWay() throws InterruptedException {
        final StalledDisk disk = new StalledDisk();
        final MmapStorage storage = Seams.openPooled(Directories.formatted(temp), HOSTED, disk);
        disk.stall();
        Directories.append(storage.log(), 1, 100);
        disk.awaitHeld();
        Directories.append(storage.log(), 1, 100);
        final Thread closer = Thread.ofPlatform().start(storage::close);
        try {
            Poll.await("the close", Directories.partOf(storage.log(), Progress.class)::closing);
            Poll.await("its wait", () -> closer.getState() == Thread.State.WAITING);
        } finally {
            disk.goOn();
        }
        closer.join();
        Directories.use(temp, again -> assertEquals(2, again.log().lastIndex()));
    }

    @ParameterizedTest
    @EnumSource(MmapConfig.Writer.class)
    void aDirectoryMovesBetweenSizesAndModes(MmapConfig.Writer writer) {
        final Path dir = Directories.formatted(temp);
        final MmapConfig large = MmapConfig.defaults().withWriter(writer);
        final List<Integer> lengths = new ArrayList<>();
        extend(MmapStorage.open(dir, large), 2, lengths);
        extend(open(dir, HOSTED.withWriter(writer)), 10, lengths);
        extend(open(dir, large), 1, lengths);
        extend(MmapStorage.open(dir, large), 0, lengths);
        assertEquals(List.of(), Seams.verifyLog(dir));
    }

    /** Appends so many of the longest commands, reads the whole log, and closes it. */
    private static void extend(MmapStorage storage, int count, List<Integer> lengths) {
        try (storage) {
            final RaftLog log = storage.log();
            for (int i = 0; i < count; i++) {
                Directories.appendBatchDurably(log, 1, 1, log.maxCommandLength());
                lengths.add(log.maxCommandLength());
            }
            final List<Integer> found = new ArrayList<>();
            log.read(1, log.lastIndex(),
                (index, term, kind, buffer, offset, length) -> buffer.getLong(offset) == index && found.add(length));
            assertEquals(lengths, found);
        }
    }

    @ParameterizedTest
    @EnumSource(MmapConfig.Writer.class)
    @Tag("slow")
    void acceptedEntriesAreWrittenWithoutFurtherDirectMemory(MmapConfig.Writer writer) throws Exception {
        final Path dir = Directories.formatted(temp.resolve(writer.name()));
        ChildJvm.of(Cramped.class, dir, "-XX:MaxDirectMemorySize=8m").run().expect(0);
        Directories.use(dir, storage -> assertEquals(4, Directories.terms(storage.log()).size()));
    }

    /** Uses up the direct memory, and appends long entries. The directory is named after its writer. */
    static final class Cramped {
        private Cramped() {
        }

        public static void main(String[] args) {
            final Path dir = Path.of(args[0]);
            final MmapConfig config = HOSTED.withWriter(MmapConfig.Writer.valueOf(dir.getFileName().toString()));
            try (MmapStorage storage = Seams.openPooled(dir, config, RealDisk.REAL)) {
                final RaftLog log = storage.log();
                Directories.awaitRoom(log, 100_000);
                final List<ByteBuffer> taken = new ArrayList<>();
                try {
                    while (true) {
                        taken.add(ByteBuffer.allocateDirect(32 << 10));
                    }
                } catch (OutOfMemoryError full) {
                    log.beginBatch();
                    List.of(100, 100_000, 100, 20_000).forEach(length -> Directories.append(log, 1, length));
                    log.endBatch();
                    Directories.awaitPersisted(log, 4);
                } finally {
                    Reference.reachabilityFence(taken);
                }
                taken.clear();
            }
        }
    }

    @Test
    void aLogWithFewCommandsStaysSmallOverRestarts() {
        final int count = 8;
        final List<Path> dirs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            dirs.add(Directories.formatted(temp.resolve("group-" + i)));
            for (int run = 0; run < 4; run++) {
                try (MmapStorage storage = open(dirs.getLast(), HOSTED)) {
                    Directories.appendDurably(storage.log(), 1, 2, 100);
                }
            }
        }
        final long before = memoryBytes();
        final List<MmapStorage> all = dirs.stream().map(dir -> open(dir, HOSTED)).toList();
        try {
            all.forEach(storage -> assertEquals(8, Directories.terms(storage.log()).size()));
            Poll.await("400 KiB a log", () -> {
                all.forEach(storage -> storage.log().pollPersisted((index, term) -> {}));
                return memoryBytes() - before < count * (400L << 10);
            });
            all.forEach(storage -> assertEquals(8, Directories.terms(storage.log()).size()));
            awaitIdle();
            assertTrue(Directories.diskBytes(dirs.getFirst()) < (5 << 20));
        } finally {
            all.forEach(MmapStorage::close);
        }
    }

    private static long memoryBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
            + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(buffers -> buffers.getName().equals("direct")).mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
    }

    private MmapStorage open(Path dir, MmapConfig config) {
        return MmapStorage.open(dir, config, GROUP, this::execute, this::execute);
    }

    private void execute(Runnable task) {
        tasks.incrementAndGet();
        pool.execute(() -> {
            task.run();
            tasks.decrementAndGet();
        });
    }

    private void awaitIdle() {
        Poll.await("the end of all tasks", () -> tasks.get() == 0);
    }
}
