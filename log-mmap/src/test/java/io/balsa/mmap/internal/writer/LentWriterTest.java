package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StepDisk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.ThreadOptions;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log thread keeps still while the loop has its work, and is woken for all that the loop leaves undone. */
@Tag("system")
class LentWriterTest {
    private static final int LENGTH = 1_000;

    @TempDir(factory = MemoryDir.class)
    private Path dir;
    private final StepDisk disk = new StepDisk();
    private MmapStorage storage;
    private RaftLog log;
    private Progress progress;
    private Thread logThread;

    private void open() {
        use(Seams.openOnStoppedClock(Directories.formatted(dir), Directories.PACKED, disk, false));
    }

    private void use(MmapStorage opened) {
        storage = opened;
        log = opened.log();
        progress = Directories.partOf(log, Progress.class);
        logThread = Directories.logThreadOf(log);
        Directories.awaitIdlePreparer(log);
    }

    @AfterEach
    void close() {
        progress.giveBack(); // or a close after a failed test may wait for ever
        storage.close();
    }

    /** Wakes the log thread, and waits until it sleeps again. So it has used up every earlier wake-up. */
    private void wakeLogThread(Runnable wake) {
        Poll.await("the log thread sleeps", () -> logThread.getState() == Thread.State.TIMED_WAITING);
        final long before = sleeps();
        wake.run();
        Poll.await("the log thread sleeps again", () -> sleeps() > before);
    }

    private long sleeps() {
        return ManagementFactory.getThreadMXBean().getThreadInfo(logThread.threadId()).getWaitedCount();
    }

    /** Forces a batch on this thread, and acts as another loop would while that force waits for the disk. */
    private void duringAForce(Runnable action) {
        final Thread loop = Thread.currentThread();
        Borrowing.force(log, LENGTH, () -> disk.look(call -> {
            if (call.startsWith("force") && Thread.currentThread().equals(loop)) {
                disk.look(later -> {});
                action.run();
            }
        }));
    }

    /** Returns the list that gets the calls which this thread makes to the disk from now on. */
    private List<String> callsOfThisThread() {
        final Thread loop = Thread.currentThread();
        final List<String> calls = new ArrayList<>();
        disk.look(call -> {
            if (Thread.currentThread().equals(loop)) {
                calls.add(call);
            }
        });
        return calls;
    }

    @Test
    void theLogThreadWritesNothingHoweverOftenItWakesDuringAForce() {
        open();
        for (int force = 0; force < 3; force++) {
            Borrowing.force(log, LENGTH, () -> {
                for (int wake = 0; wake < 3; wake++) {
                    wakeLogThread(() -> LockSupport.unpark(logThread));
                    assertTrue(log.forcedIndex() < log.lastIndex(), "two threads write");
                }
            });
        }
    }

    @Test
    void everyForceEndsItsBatchAndGivesTheWorkBack() {
        open();
        for (int force = 0; force < 3; force++) {
            Borrowing.force(log, LENGTH, () -> {});
            final long published = progress.appended();
            Directories.append(log, 1, LENGTH);
            assertTrue(progress.appended() > published, "an entry behind the batch is handed over at once");
            Directories.awaitPersisted(log, log.lastIndex());
        }
    }

    @Test
    void whatIsAppendedDuringAnyForceBecomesDurable() {
        open();
        for (int force = 0; force < 3; force++) {
            duringAForce(() -> Directories.append(log, 1, LENGTH));
            Directories.awaitPersisted(log, log.lastIndex());
        }
    }

    @Test
    void aCloseDuringAForceEnds() throws InterruptedException {
        open();
        Borrowing.force(log, LENGTH, () -> {});
        final Thread closer = Thread.ofPlatform().daemon().unstarted(storage::close);
        duringAForce(() -> wakeLogThread(closer::start));
        assertTrue(closer.join(Poll.PATIENCE), "the close ends");
        assertEquals(List.of(), LogVerify.verify(dir));
    }

    @Test
    void theLoopLeavesEveryNewSegmentToTheLogThread() {
        open();
        final List<String> calls = callsOfThisThread();
        while (Directories.segments(dir).size() < 3) {
            Directories.awaitNextSegment(log);
            Borrowing.force(log, 10 * LENGTH, () -> {});
            Directories.awaitPersisted(log, log.lastIndex());
        }
        assertEquals(Set.of("read", "force"),
            calls.stream().map(call -> call.substring(0, call.lastIndexOf(' '))).collect(Collectors.toSet()));
    }

    @Test
    void theLoopWritesNothingToALogThatHasFailed() {
        open();
        Borrowing.force(log, LENGTH, () -> {});
        final List<String> calls = callsOfThisThread();
        Borrowing.force(log, LENGTH, () -> progress.poison("planted", null));
        assertThrows(StorageException.class, () -> log.pollPersisted((index, term) -> {}));
        assertEquals(List.of(), calls);
    }

    @Test
    void theWorkStaysWithALogThreadWhoseEntriesCountInMemory() {
        Directories.formatted(dir, Directories.IDENTITY.with(Durability.MEMORY_QUORUM));
        use(MmapStorage.open(dir, Directories.PACKED));
        assertNeverLent();
    }

    @Test
    void theWorkStaysWithALogThreadThatTheProgramChose() {
        use(MmapStorage.open(Directories.formatted(dir), Directories.PACKED, "chosen",
            ThreadOptions.defaults().withFactory(Thread.ofPlatform().daemon().factory())));
        assertNeverLent();
    }

    private void assertNeverLent() {
        for (int force = 0; force < 3; force++) {
            Borrowing.beginBatch(log, LENGTH);
            log.forceBatch(() -> {
                throw new AssertionError("the loop waits for the disk");
            });
            Poll.await("the batch is forced", () -> log.forcedIndex() == log.lastIndex());
        }
    }
}
