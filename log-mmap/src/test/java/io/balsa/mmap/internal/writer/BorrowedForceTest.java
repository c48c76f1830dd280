package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.mmap.Directories;
import io.balsa.mmap.Form;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.MemoryDir;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The loop may force a batch in place of the sleeping log thread, and one thread at a time writes. */
@ParameterizedClass
@EnumSource(Form.class)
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

    @BeforeEach
    void open() {
        dir = form.formatted(temp.resolve("node"));
        storage = Seams.open(dir, Directories.SMALL.withWriter(form.writer()), disk);
        log = storage.log();
        Directories.awaitNextSegment(dir);
    }

    @AfterEach
    void close() {
        disk.goOn();
        storage.close();
    }

    /** Appends an entry and forces it here; tries again with another one where the log thread was awake. */
    private void forceHere(Runnable beforeWait) {
        final AtomicBoolean hasBegun = new AtomicBoolean();
        while (!hasBegun.get()) {
            Directories.await("a parked log thread", Directories.partOf(log, Progress.class)::parked);
            log.beginBatch();
            Directories.append(log, 1, LENGTH);
            log.forceBatch(() -> {
                hasBegun.set(true);
                beforeWait.run();
            });
        }
    }

    @Test
    void aBatchIsDurableWhenTheCallReturnsAndTheLogThreadBeginsSegments() {
        forceHere(() -> {});
        assertEquals(log.lastIndex(), log.forcedIndex());
        while (Directories.segments(dir).size() < 3) {
            Directories.await("room", () -> log.roomFor(LENGTH) == RaftLog.Room.YES);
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
        Directories.await("the close", Directories.partOf(log, Progress.class)::closing);
        disk.goOn();
        assertTrue(former.join(Duration.ofMinutes(1)) && closing.join(Duration.ofMinutes(1)));
        assertEquals(List.of(), LogVerify.verify(dir));
        Directories.use(dir, after -> assertEquals(stalledIndex + 1, Directories.terms(after.log()).size()));
    }

    @Test
    void aFailedForceEndsTheLogAsOnItsOwnThread() {
        forceHere(() -> disk.failAfter(0));
        assertTrue(log.forcedIndex() < log.lastIndex());
        assertThrows(StorageException.class, () -> log.pollPersisted((index, term) -> {}));
    }

    @Test
    void onlyAShortBatchBehindQuickForcesIsOffered() {
        log.beginBatch();
        Directories.append(log, 1, 8);
        assertFalse(log.isBatchQuick(), "nothing is known of the disk yet");
        Directories.await("quick forces", () -> {
            log.endBatch();
            Directories.awaitPersisted(log, log.lastIndex());
            Directories.await("a parked log thread", Directories.partOf(log, Progress.class)::parked);
            log.beginBatch();
            Directories.append(log, 1, 8);
            return log.isBatchQuick();
        });
        Directories.append(log, 1, 20 * LENGTH);
        assertFalse(log.isBatchQuick());
    }
}
