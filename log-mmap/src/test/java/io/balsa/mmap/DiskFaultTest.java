package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.RaftLog.Room;
import io.balsa.raft.spi.StorageException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the log does when the disk fails, stalls, or is full. */
@ParameterizedClass
@MethodSource("io.balsa.mmap.Form#withAndWithoutPools")
@Tag("system")
class DiskFaultTest {
    private static final Set<Integer> MEMBERS = Set.of(0, 1, 2);

    @Parameter(0)
    private Form form;
    @Parameter(1)
    private boolean isPooled;
    @TempDir
    private Path temp;
    private final StalledDisk disk = new StalledDisk();

    private MmapConfig small() {
        return form.of(Directories.SMALL);
    }

    @Test
    void afterAFailedForceNothingCountsAndNothingIsTriedAgain() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), disk, isPooled);
        final RaftLog log = storage.log();
        Directories.appendDurably(log, 1, 5, 100);
        Directories.awaitNextSegment(log);
        disk.failAfter(0);
        Directories.append(log, 1, 100);

        final StorageException failed = awaitFailure(log);
        assertTrue(failed.getMessage().contains(Directories.segments(dir).getLast().toString()), failed.getMessage());
        assertEquals("planted failure", failed.getCause().getMessage());

        disk.failAfter(Integer.MAX_VALUE);
        assertThrows(StorageException.class, () -> Directories.append(log, 1, 100));
        assertThrows(StorageException.class, () -> log.truncateFrom(1));
        assertThrows(StorageException.class, () -> log.pollPersisted((index, term) -> {
            throw new AssertionError("reported after a failed force: " + index);
        }));
        storage.close();

        Directories.use(dir, after -> assertTrue(after.log().lastIndex() >= 5, "what was durable is there"));
    }

    /** Leaves a sixth entry in the page cache that the disk does not hold, as ext4 does after a failed force. */
    private PowerCut withAFailedForce(Path dir) throws IOException {
        Directories.formatted(dir);
        final PowerCut power = new PowerCut(dir, new SplittableRandom(1));
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), power, isPooled);
        Directories.appendDurably(storage.log(), 1, 5, 100);
        Directories.awaitNextSegment(storage.log());
        power.failForce();
        Directories.append(storage.log(), 1, 100);
        awaitFailure(storage.log());
        storage.close();
        return power;
    }

    /** Starts once more, acknowledges an entry, and loses the power. */
    private void assertKeptByTheNextStart(Path dir, PowerCut power, Disk start, List<Long> found) throws IOException {
        final Path left = dir.resolveSibling("left-of-" + dir.getFileName());
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), start, isPooled);
        final List<Long> terms = new ArrayList<>(Directories.terms(storage.log()));
        assertTrue(found.equals(terms) || found.subList(0, 5).equals(terms), terms::toString);
        Directories.appendDurably(storage.log(), 2, 1, 100);
        terms.add(2L);
        power.cut(left);
        closeDead(storage);
        Directories.use(left, after -> assertEquals(terms, Directories.terms(after.log())));
    }

    private static void closeDead(MmapStorage storage) {
        try {
            storage.close();
        } catch (StorageException expected) {
            // its threads find out that the power is off
        }
    }

    /** Five entries, a snapshot and the members, of which the disk lacks what it called done last. */
    private MmapStorage lyingTo(Path dir, PowerCut power) {
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), power, isPooled);
        Directories.appendDurably(storage.log(), 1, 3, 10_000);
        Directories.awaitNextSegment(storage.log());
        power.lie(true);
        Directories.appendDurably(storage.log(), 1, 2, 10_000);
        Snapshots.save(storage.snapshots(), 4);
        storage.requireFounders(MEMBERS);
        return storage;
    }

    /** Starts once more, acknowledges an entry, and loses the power. */
    private void assertAllIsWrittenAnew(Path dir, PowerCut power) throws IOException {
        final Path left = temp.resolve("left");
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), power, isPooled);
        Directories.appendDurably(storage.log(), 2, 1, 100);
        final List<Long> terms = Directories.terms(storage.log());
        assertTrue(terms.size() > 5, terms::toString);
        final long newest = storage.snapshots().newest().orElseThrow().index();
        assertTrue(newest >= 4, () -> "snapshot of entry " + newest);
        power.cut(left);
        closeDead(storage);
        Directories.use(left, after -> {
            assertEquals(terms, Directories.terms(after.log()));
            Snapshots.assertNewest("after the power failure", after.snapshots(), newest);
            after.requireFounders(MEMBERS);
        });
    }

    @Test
    void whatTheDiskCalledDoneBeforeAStartFailedToForceIsWrittenAnewAsWell() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final PowerCut power = new PowerCut(dir, new SplittableRandom(1));
        lyingTo(dir, power).close();
        power.lie(false);
        power.failForce();
        assertThrows(StorageException.class, () -> Seams.open(dir, small(), power, isPooled));
        assertAllIsWrittenAnew(dir, power);
    }

    /** What a running node forces. */
    enum Forced {
        ENTRY, VOTE, SNAPSHOT
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void whatTheDiskCalledDoneBeforeAForceFailedIsWrittenAnewAsWell(Forced failing) throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final PowerCut power = new PowerCut(dir, new SplittableRandom(1));
        final MmapStorage storage = lyingTo(dir, power);
        power.lie(false);
        power.failForce();
        try {
            switch (failing) {
                case ENTRY -> {
                    Directories.append(storage.log(), 1, 10_000);
                    awaitFailure(storage.log());
                }
                case VOTE -> storage.votes().persist(1, 2);
                case SNAPSHOT -> Snapshots.save(storage.snapshots(), 5);
            }
        } catch (StorageException told) {
            // A vote and a snapshot fail at once.
        }
        closeDead(storage);
        assertAllIsWrittenAnew(dir, power);
    }

    @Test
    void whatAFailedForceLeftInTheCacheIsWrittenAnewBeforeItCounts() throws IOException {
        final Path dir = temp.resolve("node");
        final PowerCut power = withAFailedForce(dir);
        assertKeptByTheNextStart(dir, power, power, Collections.nCopies(6, 1L));
    }

    @Test
    void aBatchThatAFailedForceLeftInTheCacheIsWrittenAnewBeforeItCounts() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final PowerCut power = new PowerCut(dir, new SplittableRandom(1));
        try (MmapStorage storage = Seams.openOnStoppedClock(dir, small(), power, isPooled)) {
            final RaftLog log = storage.log();
            Directories.appendBatchDurably(log, 1, 2, 100);
            Directories.appendBatchDurably(log, 1, 3, 100);
            Directories.awaitNextSegment(log);
            power.failForce();
            assertThrows(StorageException.class, () -> Directories.appendBatchDurably(log, 1, 100, 100));
            assertEquals(5, log.forcedIndex());
        }
        assertKeptByTheNextStart(dir, power, power, Collections.nCopies(105, 1L));
    }

    @Test
    @Tag("slow")
    void theCacheMayDropItAtAnyMomentOfTheNextStart() throws IOException {
        final int[] calls = {0};
        for (int dropped = 0; calls[0] >= dropped; dropped++) {
            final Path dir = temp.resolve("node-" + dropped);
            final PowerCut power = withAFailedForce(dir);
            final StepDisk start = new StepDisk(power);
            final int at = dropped;
            calls[0] = 0;
            start.look(call -> {
                if (call.startsWith("open") && call.endsWith(SegmentFiles.SUFFIX) && calls[0]++ == at) {
                    power.dropCache();
                }
            });
            assertKeptByTheNextStart(dir, power, start, Collections.nCopies(6, 1L));
        }
    }

    private static StorageException awaitFailure(RaftLog log) {
        return assertThrows(StorageException.class, () -> Poll.await("the failed force is reported",
            () -> log.pollPersisted((index, term) -> {
                throw new AssertionError("reported although its force failed: " + index);
            }) > 0));
    }

    @Test
    void aFailedVoteIsNotTriedAgainAndTheOldOneStays() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), disk, isPooled);
        storage.votes().persist(4, 1);
        Directories.awaitNextSegment(storage.log());
        disk.failAfter(0);
        assertThrows(StorageException.class, () -> storage.votes().persist(5, 2));
        disk.failAfter(Integer.MAX_VALUE);
        assertThrows(StorageException.class, () -> storage.votes().persist(5, 2));
        assertEquals(4, storage.votes().currentTerm());
        assertEquals(1, storage.votes().votedFor());
        assertThrows(StorageException.class, storage::close);
        assertEquals(0, LogLength.noted(dir, 1, RealDisk.REAL).proven(), "such a disk may have lost entries, too");
        Directories.use(dir, after -> assertTrue(after.votes().currentTerm() >= 4, "what was persisted is there"));
    }

    @Test
    void whileTheDiskStallsEntriesAreTakenReadAndNotReported() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = Seams.open(dir, small(), disk, isPooled)) {
            final RaftLog log = storage.log();
            Directories.appendDurably(log, 1, 1, 100);
            Poll.await("the log is idle", () -> log.pendingForce() == 0);
            final int taken = fillMemoryWhileStalled(log);
            Directories.awaitPersisted(log, taken + 1);
            assertEquals(Room.YES, settledRoom(log));
        }
    }

    private int fillMemoryWhileStalled(RaftLog log) {
        Directories.awaitGrownTail(log);
        disk.stall();
        try {
            int taken = 0;
            while (log.roomFor(1_000) == Room.YES) {
                Directories.append(log, 1, 1_000);
                taken++;
            }
            assertEquals(Room.BUSY, log.roomFor(1_000));
            assertTrue(taken > 100, "memory took only " + taken);
            final long force = log.pendingForce();
            assertNotEquals(0, force);
            assertEquals(taken + 1, Directories.terms(log).size());
            log.append(2, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
            log.truncateFrom(log.lastIndex());
            assertEquals(0, log.pollPersisted((index, term) -> {
                throw new AssertionError("reported while its force stalls: " + index);
            }));
            assertEquals(force, log.pendingForce());
            return taken;
        } finally {
            disk.goOn();
        }
    }

    @Test
    @Tag("slow")
    void aFullDiskIsRefusedBeforeItIsHitAndLeavesRoomForANoOp() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        disk.full(false);
        try (MmapStorage storage = Seams.open(dir, small(), disk, isPooled)) {
            final RaftLog log = storage.log();
            Directories.awaitNextSegment(log);
            disk.full(true);
            final long full = appendUntilFull(log);
            for (int term = 2; term <= 20; term++) {
                log.append(term, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
                log.truncateFrom(log.lastIndex());
            }
            log.append(21, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
            Directories.awaitPersisted(log, full + 1);
            assertEquals(Room.DISK_FULL, settledRoom(log));

            disk.full(false);
            Directories.awaitRoom(log, 1_000);
            Directories.appendDurably(log, 21, 100, 5_000);
        }
        Directories.use(dir, after -> assertTrue(after.log().lastIndex() > 100, "all is there"));
    }

    @Test
    @Tag("slow")
    void aFaultNobodyForesawIsRefusedAsAFullDiskIsAndPasses() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = Seams.open(dir, small(), disk, isPooled)) {
            final RaftLog log = storage.log();
            Directories.awaitNextSegment(log);
            disk.broken(true);
            appendUntilFull(log);
            disk.broken(false);
            Directories.awaitRoom(log, 1_000);
            Directories.appendDurably(log, 1, 100, 5_000);
        }
    }

    @Test
    void whatIsWrittenIsForcedAlthoughWhatComesNextFindsNoSpace() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = Seams.open(dir, small(), disk, isPooled)) {
            final RaftLog log = storage.log();
            Directories.awaitNextSegment(log);
            disk.full(true);
            final long full = appendUntilFull(log);
            final int fit = appendMoreNoOpsThanFit(log);
            Directories.awaitPersisted(log, full + fit);
            assertEquals(Room.BUSY, log.roomFor(1_000), "not all is written");

            disk.full(false);
            Directories.awaitPersisted(log, log.lastIndex());
        }
    }

    @Test
    void aCloseWaitsForASegmentThatIsBeingAllocated() throws InterruptedException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), disk, isPooled);
        final RaftLog log = storage.log();
        Directories.awaitNextSegment(log);
        disk.holdAllocations(true);
        do {
            while (log.roomFor(1_000) == Room.YES) {
                Directories.append(log, 1, 1_000);
            }
            Directories.awaitPersisted(log, log.lastIndex());
        } while (log.roomFor(1_000) == Room.YES); // else it was memory that had no room, and not the disk
        appendMoreNoOpsThanFit(log);
        final long last = log.lastIndex();

        final AtomicReference<Throwable> failure = new AtomicReference<>();
        final Thread closer = Thread.ofPlatform().unstarted(storage::close);
        closer.setUncaughtExceptionHandler((thread, e) -> failure.set(e));
        closer.start();
        Poll.await("the close waits", () -> !closer.isAlive()
            || Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING).contains(closer.getState()));
        disk.holdAllocations(false);
        closer.join();
        assertNull(failure.get(), () -> "not closed: " + failure.get());
        Directories.use(dir, after -> assertEquals(last, after.log().lastIndex()));
    }

    /**
     * In one batch, more no-ops than the reserve holds: the first force that they wait for covers one of them.
     *
     * @return how many the reserve holds
     */
    private int appendMoreNoOpsThanFit(RaftLog log) {
        disk.stall();
        appendNoOp(log);
        disk.awaitHeld();
        final int reserve = SegmentSpace.hardEnd(Directories.SMALL.segmentBytes())
            - SegmentSpace.softEnd(Directories.SMALL.segmentBytes());
        final int fit = reserve / SegmentSpace.footprint(Records.ENTRY_OVERHEAD);
        for (int i = 0; i < 2 * fit; i++) {
            appendNoOp(log);
        }
        disk.goOn();
        return fit;
    }

    /** Each opens a term, so none shares its record. */
    private static void appendNoOp(RaftLog log) {
        log.append(2 + log.lastIndex(), RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
    }

    @Test
    void aRealFullDiskIsRefusedAndPasses() throws Exception {
        final Path mount = Files.createDirectory(temp.resolve("small-disk"));
        assumeTrue(Launch.of("mount", "-t", "tmpfs", "-o", "size=3m", "tmpfs", mount).succeeds(),
            "a small file system cannot be mounted here (needs root)");
        try {
            final Path dir = Directories.formatted(mount.resolve("node"));
            try (MmapStorage storage = MmapStorage.open(dir, small())) {
                final Path ballast = mount.resolve("ballast");
                fill(ballast);
                final RaftLog log = storage.log();
                final long full = appendUntilFull(log);
                log.append(2, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
                Directories.awaitPersisted(log, full + 1);
                storage.votes().persist(9, 1);

                Files.delete(ballast);
                Directories.awaitRoom(log, 1_000);
                Directories.appendDurably(log, 9, 100, 5_000);
            }
            Directories.use(dir, after -> {
                assertEquals(9, after.votes().currentTerm());
                assertTrue(after.log().lastIndex() > 100, "all is there");
            });
        } finally {
            assertTrue(Launch.of("umount", mount).succeeds(), "unmounted");
        }
    }

    /** Where a system cannot allocate ahead: the page that finds no space is a fault of memory, and the log is over. */
    @Test
    @Tag("slow")
    void aRealFullDiskWithoutAllocationEndsTheLogAndLosesNothingAcknowledged() throws Exception {
        final Path mount = Files.createDirectory(temp.resolve("small-disk"));
        assumeTrue(Launch.of("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", mount).succeeds(),
            "a small file system cannot be mounted here (needs root)");
        try {
            final Path dir = Directories.formatted(mount.resolve("node"));
            final List<String> said =
                ChildJvm.of(ChildJvm.OnUnallocatedSegments.class, dir, form.writer()).run().expect(0).lines();
            final long acknowledged = said.stream().filter(line -> line.startsWith("durable "))
                .mapToLong(line -> Long.parseLong(line.substring("durable ".length()))).max().orElse(0);
            assertTrue(acknowledged > 10, () -> "before the disk was full: " + said);
            final List<String> end = said.subList(said.size() - 2, said.size());
            assertTrue(end.getFirst().startsWith("StorageException: " + dir), end.getFirst());
            assertTrue(end.getFirst().contains("check the disk"), end.getFirst());
            assertEquals("closed", end.getLast());

            assertTrue(Launch.of("mount", "-o", "remount,size=8m", mount).succeeds(), "there is space now");
            Directories.use(dir, after -> {
                assertTrue(after.log().lastIndex() >= acknowledged, "what was acknowledged is there");
                Directories.terms(after.log());
                Directories.appendDurably(after.log(), 2, 1, 100);
            });
        } finally {
            assertTrue(Launch.of("umount", mount).succeeds(), "unmounted");
        }
    }

    @Test
    @Tag("slow")
    void aForceThatTakesTwoSecondsHoldsBackNothingButTheReport() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final AtomicLong nowNs = new AtomicLong();
        try (MmapStorage storage = Seams.openOnClock(dir, small(), disk, isPooled, nowNs::get)) {
            final RaftLog log = storage.log();
            Directories.appendDurably(log, 1, 1, 100);
            Directories.awaitNextSegment(log);
            disk.stall();
            try {
                Directories.append(log, 1, 100);
                disk.awaitHeld();
                while (nowNs.addAndGet(1_000_000) < TimeUnit.SECONDS.toNanos(2)) {
                    if (log.lastIndex() < 1_000) {
                        Directories.awaitRoom(log, 100);
                        Directories.append(log, 1, 100);
                    }
                    log.read(log.lastIndex(), log.lastIndex(), (index, term, kind, buffer, offset, length) -> true);
                    assertEquals(0, log.pollPersisted((index, term) -> {
                        throw new AssertionError("reported while its force takes its time: " + index);
                    }));
                }
            } finally {
                disk.goOn();
            }
            assertEquals(1_000, log.lastIndex(), "entries were taken meanwhile");
            Directories.awaitPersisted(log, log.lastIndex());
        }
        Directories.use(dir, after -> assertEquals(1_000, after.log().lastIndex()));
    }

    @Test
    void aDirectoryThatCouldNotBeForcedIsNotForcedAgainAndTheLogIsOver() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final StepDisk steps = new StepDisk();
        final MmapStorage storage = Seams.openOnStoppedClock(dir, small(), steps, isPooled);
        final RaftLog log = storage.log();
        Directories.awaitNextSegment(log);
        final String names = "force directory " + Directories.segments(dir).getLast().getParent().getFileName();
        final int before = Collections.frequency(steps.calls(), names);
        steps.failNext(names);
        final StorageException failed = assertThrows(StorageException.class, () -> {
            while (log.lastIndex() < 500) { // several segments
                Directories.pollUntil(log, "the log has room", () -> log.roomFor(10_000) == Room.YES);
                Directories.append(log, 1, 10_000);
            }
        });
        assertTrue(failed.getMessage().contains("planted"), failed.getMessage());
        final long last = log.lastIndex();
        assertThrows(StorageException.class, () -> Directories.append(log, 1, 100));
        storage.close();
        assertEquals(before + 1, Collections.frequency(steps.calls(), names), "it was asked once more, and failed");
        Directories.use(dir, after -> assertTrue(after.log().lastIndex() <= last));
    }

    private static void fill(Path file) throws IOException {
        try (RandomAccessFile ballast = new RandomAccessFile(file.toFile(), "rw")) {
            final byte[] some = new byte[16 << 10];
            while (true) {
                ballast.write(some);
            }
        } catch (IOException full) {
            assertTrue(Files.exists(file), "the disk is full now");
        }
    }

    /** @return the last index, durable */
    private static long appendUntilFull(RaftLog log) {
        for (int round = 0; settledRoom(log) == Room.YES; round++) {
            assertTrue(round < 10_000, "the full disk is not noticed");
            Directories.append(log, 1, 1_000);
            log.beginBatch();
            for (int i = 0; i < round % 8 && log.roomFor(1_000) == Room.YES; i++) {
                Directories.append(log, 1, 1_000);
            }
            log.endBatch();
        }
        Directories.awaitPersisted(log, log.lastIndex());
        assertEquals(Room.DISK_FULL, settledRoom(log));
        return log.lastIndex();
    }

    /** The answer once all that was appended is written: before, it may be BUSY. */
    private static Room settledRoom(RaftLog log) {
        return Directories.settledRoom(log, 1_000);
    }
}
