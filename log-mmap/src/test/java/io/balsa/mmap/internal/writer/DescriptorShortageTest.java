package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.balsa.harness.Launch;
import io.balsa.mmap.ChildJvm;
import io.balsa.mmap.Directories;
import io.balsa.mmap.Form;
import io.balsa.mmap.LogLines;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.mmap.Snapshots;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A running log outlasts a lack of file descriptors, at whichever open it comes. */
@Tag("system")
class DescriptorShortageTest {
    private static final String NO_DESCRIPTOR = "Too many open files";
    private static final int LENGTH = 20_000;
    /** So many entries are more than a segment holds. */
    private static final int SEGMENT = Directories.SMALL.segmentBytes() / LENGTH + 1;

    @TempDir(factory = MemoryDir.class)
    private Path dir;
    private volatile BooleanSupplier refuses = () -> false;
    private volatile boolean failsForces;
    private volatile boolean isFull;

    private final PlainDisk disk = new PlainDisk() {
        @Override
        public FileChannel open(Path file, OpenOption... options) throws IOException {
            return super.open(admit(file), options);
        }

        @Override
        public void forceDirectory(Path directory) throws IOException {
            super.forceDirectory(admit(directory));
            if (failsForces) {
                throw new IOException(NO_DESCRIPTOR);
            }
        }

        @Override
        public long usableBytes(Path file) throws IOException {
            return isFull ? 0 : super.usableBytes(file);
        }

        private Path admit(Path file) throws IOException {
            if (refuses.getAsBoolean()) {
                throw new FileSystemException(file.toString(), null, NO_DESCRIPTOR);
            }
            return file;
        }
    };

    private MmapStorage open(Form form, boolean isPooled) {
        final MmapStorage storage =
            Seams.open(Directories.formatted(dir), form.of(Directories.SMALL), disk, isPooled);
        Directories.awaitNextSegment(storage.log());
        return storage;
    }

    private static void append(RaftLog log, int count) {
        for (int i = 0; i < count; i++) {
            Directories.pollUntil(log, "the log has room", () -> log.roomFor(LENGTH) == RaftLog.Room.YES);
            Directories.appendDurably(log, 1, 1, LENGTH);
        }
    }

    private void fillWithoutDescriptors(RaftLog log) {
        refuses = () -> true;
        while (Directories.settledRoom(log, LENGTH) == RaftLog.Room.YES) {
            Directories.append(log, 1, LENGTH);
        }
    }

    private static boolean isCalledBy(Class<?> type) {
        return StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(type.getName())));
    }

    private void assertRecovers(long lastIndex) {
        assertEquals(List.of(), Seams.verifyLog(dir));
        Directories.use(dir,
            again -> assertEquals(lastIndex, again.log().firstIndex() - 1 + Directories.terms(again.log()).size()));
    }

    @ParameterizedTest
    @CsvSource({"MAPPED_BATCHES, true", "BATCHES_BY_CALLS, false"})
    void eachOpenOfARollACompactionAndAReuseMayFail(Form form, boolean isPooled) {
        final Set<String> callers = ConcurrentHashMap.newKeySet();
        final long lastIndex;
        try (LogLines lines = new LogLines(DescriptorShortage.class);
             LogLines ofPreparer = new LogLines(SegmentPreparer.class);
             MmapStorage storage = open(form, isPooled)) {
            final RaftLog log = storage.log();
            log.expectBytes(4L * Directories.SMALL.segmentBytes());
            refuses = () -> callers.add(StackWalker.getInstance().walk(frames -> frames.toList().toString()));
            for (int round = 0; round < 8; round++) {
                append(log, SEGMENT);
                assertTrue(log.compact(log.lastIndex() - 1, 0));
                Directories.pollUntil(log, "the front is freed", () -> Directories.segments(dir).size() <= 2);
            }
            refuses = () -> false;
            lastIndex = log.lastIndex();
            assertEquals(1, lines.all().size(), lines.all()::toString);
            assertEquals(List.of(), ofPreparer.all());
        }
        for (final String caller : List.of("Journal.open", "StaleBytes.begin", "SegmentPreparer.remove")) {
            assertTrue(callers.toString().contains(caller), caller);
        }
        assertRecovers(lastIndex);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogWithoutDescriptorsCountsAsFullAndStillTakesVotesAndTruncations(boolean isPooled) {
        try (MmapStorage storage = open(Form.MAPPED_BATCHES, isPooled)) {
            final RaftLog log = storage.log();
            fillWithoutDescriptors(log);
            assertEquals(RaftLog.Room.DISK_FULL, log.roomFor(0));
            assertTrue(log.forcedIndex() < log.lastIndex());
            Directories.pollUntil(log, "the wait counts as no force", () -> log.pendingForce() == 0);
            storage.votes().persist(2, 1);
            log.truncateFrom(4);
            assertThrows(StorageException.class, () -> Snapshots.save(storage.snapshots(), 2));
            refuses = () -> false;
            append(log, 2);
            assertEquals(2, Snapshots.save(storage.snapshots(), 2).index());
        }
        assertRecovers(5);
    }

    @Test
    void noEntryOfANewSegmentCountsBeforeItsNameIsForced() {
        try (MmapStorage storage = open(Form.MAPPED_BATCHES, false)) {
            final RaftLog log = storage.log();
            refuses = () -> isCalledBy(LogWriter.class) && isCalledBy(DirectoryForces.class);
            while (log.forcedIndex() == log.lastIndex()) {
                assertEquals(1, Directories.segments(dir).size());
                Directories.append(log, 1, LENGTH);
                Directories.pollUntil(log, "the entry counts or waits",
                    () -> log.forcedIndex() == log.lastIndex() || log.roomFor(0) == RaftLog.Room.DISK_FULL);
            }
            assertEquals(2, Directories.segments(dir).size());
            refuses = () -> false;
            Directories.pollUntil(log, "the entry counts", () -> log.forcedIndex() == log.lastIndex());
        }
    }

    @Test
    void aDiskThatFillsDuringAShortageGetsItsOwnWarning() {
        try (LogLines lines = new LogLines(SegmentPreparer.class);
             MmapStorage storage = open(Form.MAPPED_BATCHES, false)) {
            final RaftLog log = storage.log();
            refuses = () -> isCalledBy(SegmentPreparer.class);
            append(log, SEGMENT);
            Directories.pollUntil(log, "an open fails", Directories.partOf(log, SegmentPreparer.class)::isRefused);
            isFull = true;
            Directories.pollUntil(log, "the log warns", () -> lines.all().toString().contains("0 are free"));
        }
    }

    @Test
    void aCloseEndsTheWaitAndLosesNothingDurable() {
        final MmapStorage storage = open(Form.MAPPED_BATCHES, false);
        fillWithoutDescriptors(storage.log());
        final long forced = storage.log().forcedIndex();
        assertTrue(assertThrows(StorageException.class, storage::close).toString().contains("ulimit -n"));
        assertRecovers(forced);
    }

    @Test
    void aFailedForceIsFatalWhateverItsText() {
        try (MmapStorage storage = open(Form.MAPPED_BATCHES, false)) {
            failsForces = true;
            assertThrows(StorageException.class, () -> append(storage.log(), SEGMENT));
        }
    }

    @Test
    void aReadOfOldEntriesFailsAlone() {
        try (MmapStorage storage = open(Form.MAPPED_BATCHES, false)) {
            final RaftLog log = storage.log();
            append(log, 2 * SEGMENT);
            refuses = () -> true;
            assertTrue(
                FileFailures.lacksDescriptors(assertThrows(StorageException.class, () -> Directories.terms(log))));
            refuses = () -> false;
            append(log, 1);
            assertEquals(Collections.nCopies(2 * SEGMENT + 1, 1L), Directories.terms(log));
        }
    }

    @Test
    void chroniclesOwnOpenIsRepeated() throws IOException, InterruptedException {
        Launch.of("sh", "-c", "ulimit -n 512 && exec \"$@\"", "sh")
            .with(ChildJvm.of(LastDescriptor.class, Directories.formatted(dir)).words()).run().expect(0);
        assertRecovers(3L * SEGMENT);
    }

    /** Takes all real descriptors just before Chronicle opens a segment, and leaves it one at its second attempt. */
    static final class LastDescriptor extends PlainDisk {
        private final List<FileInputStream> held = new ArrayList<>();
        private volatile boolean isArmed;
        private volatile boolean wasRepeated;

        public static void main(String[] args) {
            final LastDescriptor disk = new LastDescriptor();
            try (MmapStorage storage = Seams.open(Path.of(args[0]), Directories.SMALL, disk)) {
                // Classes in folders cannot be loaded without a descriptor.
                append(storage.log(), SEGMENT);
                FileFailures.isOfProcess(new StorageException("loaded"));
                Directories.partOf(storage.log(), SegmentPreparer.class).shortage().report();
                Directories.awaitIdlePreparer(storage.log());
                disk.isArmed = true;
                append(storage.log(), 2 * SEGMENT);
            }
            assertTrue(disk.wasRepeated);
        }

        @Override
        public synchronized FileChannel open(Path file, OpenOption... options) throws IOException {
            while (!held.isEmpty()) {
                held.removeLast().close();
            }
            if (!isArmed || wasRepeated || !List.of(options).equals(List.of(StandardOpenOption.READ))) {
                return super.open(file, options);
            }
            final FileChannel probe = super.open(file, options);
            wasRepeated = SegmentFiles.segmentOf(file).isPresent();
            if (!wasRepeated) {
                probe.close();
            }
            try {
                while (true) {
                    held.add(new FileInputStream("/dev/null"));
                }
            } catch (FileNotFoundException usedUp) {
                return probe;
            }
        }
    }
}
