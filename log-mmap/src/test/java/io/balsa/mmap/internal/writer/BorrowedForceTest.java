package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.Form;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The loop may force a batch in place of the sleeping log thread, and one thread at a time writes. */
@ParameterizedClass
@EnumSource(Form.class)
@Tag("system")
class BorrowedForceTest {
    private static final int LENGTH = 1_000;

    @Parameter
    private Form form;
    @TempDir(factory = MemoryDir.class)
    private Path temp;
    private final StalledDisk disk = new StalledDisk();
    private Path dir;
    private MmapStorage storage;
    private RaftLog log;
    private final AtomicLong clockNs = new AtomicLong();
    /** The clock moves by this much at each look, so a force takes at least as long. */
    private volatile long forceNs;

    @BeforeEach
    void open() {
        dir = Directories.formatted(temp.resolve("node"));
        storage = Seams.openOnClock(dir, form.of(Directories.SMALL), disk, false, this::nowNs);
        log = storage.log();
        Directories.awaitNextSegment(log);
    }

    @AfterEach
    void close() {
        disk.goOn();
        Directories.partOf(log, Progress.class).giveBack(); // or a close after a failed test may wait for ever
        storage.close();
    }

    private long nowNs() {
        return clockNs.addAndGet(forceNs);
    }

    private void forceHere(Runnable beforeWait) {
        Borrowing.force(log, LENGTH, beforeWait);
    }

    @Test
    void aBatchIsDurableWhenTheCallReturnsAndTheLogThreadBeginsSegments() {
        for (int force = 0; force < 3; force++) {
            forceHere(() -> {});
            assertEquals(log.lastIndex(), log.forcedIndex());
        }
        while (Directories.segments(dir).size() < 3) {
            Directories.awaitRoom(log, LENGTH);
            forceHere(() -> {});
            Directories.awaitPersisted(log, log.lastIndex());
        }
        storage.close();
        Directories.use(dir, after -> assertEquals(log.lastIndex(), Directories.terms(after.log()).size()));
    }

    @Test
    void anotherLoopAppendsAndClosesWhileTheForceStalls() throws InterruptedException {
        final Thread former = Thread.ofPlatform().start(() -> forceHere(disk::stall));
        disk.awaitHeld();
        final long stalledIndex = log.lastIndex();
        log.beginBatch();
        Directories.append(log, 1, LENGTH);
        assertFalse(log.isBatchQuick());
        log.forceBatch(() -> {
            throw new AssertionError("two threads write");
        });
        assertTrue(log.forcedIndex() < stalledIndex);
        final Thread closing = Thread.ofPlatform().start(storage::close);
        Poll.await("the close", Directories.partOf(log, Progress.class)::closing);
        disk.goOn();
        assertTrue(former.join(Poll.PATIENCE) && closing.join(Poll.PATIENCE));
        assertEquals(List.of(), LogVerify.verify(dir));
        Directories.use(dir, after -> assertEquals(stalledIndex + 1, Directories.terms(after.log()).size()));
    }

    @Test
    void aFailedForceEndsTheLogAsOnItsOwnThread() {
        forceHere(() -> {});
        forceHere(() -> disk.failAfter(0));
        assertTrue(log.forcedIndex() < log.lastIndex());
        assertThrows(StorageException.class, () -> log.pollPersisted((index, term) -> {}));
    }

    @Test
    void onlyAShortBatchBehindQuickForcesIsOffered() {
        for (int round = 0; round < 2; round++) {
            for (int forces = 0; forces < 24; forces++) {
                Borrowing.beginBatch(log, 8);
                assertFalse(log.isBatchQuick(), "after " + forces + " quick forces");
                endBatchDurably();
            }
            forceNs = 1_000_001;
            for (int slow = 0; slow <= 8; slow++) {
                Borrowing.beginBatch(log, 8);
                Poll.await("the batch is offered after " + slow + " slow forces", log::isBatchQuick);
                if (slow == 0) {
                    Directories.append(log, 1, 20 * LENGTH);
                    assertFalse(log.isBatchQuick());
                }
                endBatchDurably();
            }
            forceNs = 0;
        }
    }

    private void endBatchDurably() {
        log.endBatch();
        Directories.awaitPersisted(log, log.lastIndex());
    }
}
