package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

import io.balsa.mmap.BadSector;
import io.balsa.mmap.ChildJvm;
import io.balsa.mmap.Directories;
import io.balsa.mmap.Directories.Place;
import io.balsa.mmap.LogVerify;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.mmap.internal.directory.FileWatch;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.BitUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kernel writes a mapping back when it likes, and evicts pages that the disk may fail to give back. */
@Tag("system")
class SegmentByMappingTest {
    private static final int PAGE = SegmentSpace.PAGE;
    private static final int SECTOR = 512;
    private static final int DURABLE = 5;
    private static final int LENGTH = 10_000;

    @TempDir(factory = MemoryDir.class)
    private Path temp;
    private Path dir;

    @BeforeEach
    void format() {
        dir = Directories.formatted(temp.resolve("node"));
    }

    private MmapStorage withDurableEntries(Disk disk) {
        final MmapStorage storage = Seams.open(dir, Directories.SMALL, disk);
        Directories.appendDurably(storage.log(), 1, DURABLE, LENGTH);
        Directories.awaitNextSegment(storage.log());
        return storage;
    }

    /** Appends an entry that has to end the log, and returns the message. */
    private static String failureOfTheNextEntry(MmapStorage storage) {
        try (storage) {
            Directories.append(storage.log(), 1, LENGTH);
            return assertThrows(StorageException.class, () -> Directories.awaitPersisted(storage.log(), DURABLE + 1))
                .getMessage();
        }
    }

    private void assertGoesOnWithTheDurableEntries(Disk disk) {
        try (MmapStorage storage = Seams.open(dir, Directories.SMALL, disk)) {
            assertEquals(DURABLE, Directories.terms(storage.log()).size());
            Directories.appendDurably(storage.log(), 2, 1, LENGTH);
        }
    }

    @Test
    void aBatchMayReachTheDiskEarlyAndInAnyOrder() throws IOException {
        final StalledDisk disk = new StalledDisk();
        final Path stored = temp.resolve("stored");
        final byte[] forced;
        try (MmapStorage storage = withDurableEntries(disk)) {
            disk.stall();
            Directories.append(storage.log(), 1, 100);
            disk.awaitHeld();
            forced = Files.readAllBytes(Directories.segments(dir).getLast());
            for (int i = 0; i < 12; i++) {
                Directories.append(storage.log(), 1, 50 + 101 * i);
            }
            disk.letOneThrough(); // the twelve are stored now, and wait for their force
            Directories.asKilledNow(dir, stored, disk);
        }
        final List<Place> batch = Directories.records(stored).stream().skip(DURABLE + 2).toList();
        assertEquals(12, batch.size());
        final byte[] complete = Files.readAllBytes(batch.getFirst().file());
        for (int seed = 0; seed < 40; seed++) {
            final Path left = Directories.copy(stored, temp.resolve("left"));
            final byte[] image = writtenBack(forced, complete, batch, new SplittableRandom(seed));
            Files.write(Directories.segments(left).getLast(), image);
            final long whole = batch.stream().takeWhile(record -> isWhole(record, image, complete)).count();
            final String when = "seed " + seed;
            assertEquals(List.of(), LogVerify.verify(left), when);
            Directories.use(left,
                after -> assertEquals(DURABLE + 1 + whole, Directories.terms(after.log()).size(), when));
            Directories.delete(left);
        }
    }

    /**
     * Returns a file of which each sector was written at a moment of its own: before the batch, behind it, or while a
     * record had a part of its bytes and no word yet. The library's first sector is as old or as new as any other.
     */
    private static byte[] writtenBack(byte[] forced, byte[] complete, List<Place> batch, SplittableRandom random) {
        final byte[] image = complete.clone();
        if (random.nextBoolean()) {
            System.arraycopy(forced, 0, image, 0, SECTOR);
        }
        for (int sector = batch.getFirst().payload() / SECTOR * SECTOR; sector < end(batch.getLast()); sector +=
            SECTOR) {
            if (random.nextInt(6) == 0) {
                final Place storing = batch.get(random.nextInt(batch.size()));
                final byte[] then = complete.clone();
                Arrays.fill(then, storing.payload() - SegmentView.WORD, storing.payload(), (byte) 0);
                Arrays.fill(then, storing.payload() + random.nextInt(storing.length()), then.length, (byte) 0);
                System.arraycopy(then, sector, image, sector, SECTOR);
            }
        }
        return image;
    }

    private static boolean isWhole(Place record, byte[] image, byte[] complete) {
        final int word = record.payload() - SegmentView.WORD;
        return Arrays.equals(image, word, end(record), complete, word, end(record));
    }

    private static int end(Place record) {
        return record.payload() + record.length();
    }

    @Test
    void shortRecordsLeaveFewPagesToUnmapAtTheSegmentsEnd() throws IOException {
        final Path mappings = Path.of("/proc/self/smaps");
        assumeTrue(Files.isReadable(mappings), "needs Linux");
        final MmapConfig config = new MmapConfig(8 << 20, 2 << 20).withDocumentPerEntry(true);
        try (MmapStorage storage = Seams.open(dir, config, new PlainDisk())) {
            for (int i = 0; i < 600; i++) {
                Directories.appendDurably(storage.log(), 1, 1, PAGE);
            }
            final String file = Directories.segments(dir).getLast().toRealPath().toString();
            final int mappedKib = Pattern.compile(Pattern.quote(file) + "\n.*?\nRss: +(\\d+)", Pattern.DOTALL)
                .matcher(Files.readString(mappings)).results().mapToInt(rss -> Integer.parseInt(rss.group(1))).sum();
            assertTrue(mappedKib > 0 && mappedKib < 1024, mappedKib + " KiB are mapped");
        }
    }

    @Test
    void aLongBatchGetsZerosOnlyOnPagesThatItFills() {
        final List<Long> bounds = new CopyOnWriteArrayList<>();
        final Disk disk = new PlainDisk() {
            @Override
            public void zero(FileChannel channel, ByteBuffer zeros, long position) throws IOException {
                bounds.addAll(List.of(position, position + zeros.remaining()));
                super.zero(channel, zeros, position);
            }
        };
        try (MmapStorage storage = withDurableEntries(disk)) {
            assertEquals(List.of(), bounds, "short batches get none");
            final int from = end(Directories.records(dir).getLast());
            Directories.appendDurably(storage.log(), 1, 1, 6 * LENGTH);
            assertEquals(BitUtil.align(from, PAGE), bounds.getFirst());
            final int to = end(Directories.records(dir).getLast());
            assertEquals(to - to % PAGE, bounds.getLast());
        }
        assertEquals(List.of(), LogVerify.verify(dir));
        Directories.use(dir, after -> assertEquals(DURABLE + 1, Directories.terms(after.log()).size()));
    }

    @Test
    void anUnreadablePageBehindTheRecordsEndsTheLogAndLeavesItSound() {
        final BadSector disk = new BadSector();
        final MmapStorage storage = withDurableEntries(disk);
        final Place last = Directories.records(dir).getLast();
        disk.at(last.file(), end(last) + PAGE);
        final String message = failureOfTheNextEntry(storage);
        assertTrue(message.contains(last.file().toString()) && message.contains("Input/output error"), message);
        assertGoesOnWithTheDurableEntries(disk);
    }

    @Test
    void anUnreadablePlaceForTheEndMarkEndsTheLogAndLeavesItSound() {
        final AtomicInteger unreadable = new AtomicInteger(-1);
        final Disk disk = new PlainDisk() {
            @Override
            public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
                if (position == unreadable.get()) {
                    throw new IOException("Input/output error");
                }
                return super.read(channel, target, position);
            }
        };
        final MmapStorage storage = withDurableEntries(disk);
        final int softEnd = SegmentSpace.softEnd(Directories.SMALL.segmentBytes());
        while (end(Directories.records(dir).getLast()) + LENGTH + PAGE < softEnd) {
            Directories.appendDurably(storage.log(), 1, 1, LENGTH);
        }
        final Place last = Directories.records(dir).getLast();
        final long durable = storage.log().lastIndex();
        unreadable.set(end(last));
        try (storage) {
            Directories.append(storage.log(), 1, LENGTH + PAGE);
            assertThrows(StorageException.class, () -> Directories.awaitPersisted(storage.log(), durable + 1));
        }
        assertEquals(BitUtil.align(end(last), PAGE), last.file().toFile().length(), "the page is cut off");
        Directories.use(dir, after -> assertEquals(durable, Directories.terms(after.log()).size()));
    }

    @ParameterizedTest
    @CsvSource({"true, true, 10000", "true, false, 10000", "false, true, 10000", "false, false, 10000",
        "false, true, 8", "false, false, 8"})
    void theLibraryIsKeptFromComputingAPlaceFromAnUnreadablePage(boolean firstPage, boolean advice, int lastLength) {
        final BadSector disk = new BadSector();
        if (!advice) {
            disk.knowNoAdvice();
        }
        final MmapStorage storage = Seams.open(dir, Directories.SMALL, disk);
        Directories.appendDurably(storage.log(), 1, DURABLE, lastLength);
        Directories.awaitNextSegment(storage.log());
        final Place last = Directories.records(dir).getLast();
        disk.at(last.file(), firstPage ? 0 : last.payload() - SegmentView.WORD);
        failureOfTheNextEntry(storage);
        assertArrayEquals(new byte[64], Directories.bytes(new Place(last.file(), end(last), 64)), "nothing is stored");
        assertGoesOnWithTheDurableEntries(new PlainDisk());
    }

    @Test
    void aShortCommandCostsOneReadWhereTheAdviceIsTaken() {
        final AtomicInteger reads = new AtomicInteger();
        final AtomicInteger untaken = new AtomicInteger();
        final Disk disk = new PlainDisk() {
            @Override
            public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
                reads.incrementAndGet();
                return super.read(channel, target, position);
            }

            @Override
            public boolean mapPages(FileChannel channel, long mapping, int from, int to) throws IOException {
                final boolean isTaken = super.mapPages(channel, mapping, from, to);
                untaken.addAndGet(isTaken ? 0 : 1);
                return isTaken;
            }
        };
        try (MmapStorage storage = Seams.open(dir, Directories.SMALL, disk)) {
            reads.set(0);
            Directories.appendDurably(storage.log(), 1, 20, 64);
            assumeTrue(untaken.get() == 0, "this kernel knows no MADV_POPULATE_WRITE");
            assertTrue(reads.get() >= 20 && reads.get() <= 21, () -> reads + " reads; one may be for a page's end");
        }
    }

    @Test
    void aRecordIsNeverStoredAmongTheDurableOnes() {
        final MmapStorage storage = withDurableEntries(new PlainDisk());
        final Place last = Directories.records(dir).getLast();
        final byte[] record = Directories.bytes(last);
        final Place word = new Place(last.file(), last.payload() - SegmentView.WORD, SegmentView.WORD);
        final byte[] length = Directories.bytes(word);
        // As if the load of this word gave another value: the library finds zeros there, in the middle of the command.
        Directories.overwrite(word.file(), word.payload(), new byte[] {0, 1, 0, 0});
        final String message = failureOfTheNextEntry(storage);
        assertTrue(message.contains("finds the end of the records at"), message);
        assertArrayEquals(record, Directories.bytes(last));
        Directories.overwrite(word.file(), word.payload(), length);
        assertGoesOnWithTheDurableEntries(new PlainDisk());
    }

    @Test
    void aStoreThatWasSkippedIsNeverReportedAsDurable() {
        final AtomicInteger skippedIn = new AtomicInteger(-1);
        final Disk disk = new PlainDisk() {
            @Override
            public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
                if (position == skippedIn.get()) {
                    channel.write(ByteBuffer.allocate(Long.BYTES), position + SegmentView.WORD);
                }
                return super.read(channel, target, position);
            }
        };
        final MmapStorage storage = withDurableEntries(disk);
        skippedIn.set(end(Directories.records(dir).getLast()));
        final String message = failureOfTheNextEntry(storage);
        assertTrue(message.contains("is not in the file"), message);
        assertGoesOnWithTheDurableEntries(new PlainDisk());
    }

    /** The interpreter throws the error at once; compiled code goes on first. */
    @ParameterizedTest
    @CsvSource({"0, 100, true", "4, 200000, true", "0, 100, false"})
    @Tag("slow")
    void aRealFaultOfTheMappingEndsTheLogAndSparesTheProcess(int compiler, int entries, boolean afterTheCheck)
        throws Exception {
        final List<String> said = ChildJvm.of(Faulting.class, dir, "-XX:TieredStopAtLevel=" + compiler,
            "-Dentries=" + entries, "-DafterTheCheck=" + afterTheCheck).run().expect(0).lines();
        assertEquals(1, said.size(), said::toString);
        assertTrue(said.getFirst().contains("check the disk"), said::toString);
        Directories.use(dir, after -> assertEquals(entries, Directories.terms(after.log()).size()));
    }

    /** Takes the pages behind the records away from under the mapping, which gives SIGBUS as a bad sector does. */
    static final class Faulting {
        private Faulting() {
        }

        public static void main(String[] args) throws IOException {
            final Path dir = Path.of(args[0]);
            final AtomicReference<Place> toCut = new AtomicReference<>();
            final Disk disk = new PlainDisk() {
                @Override
                public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
                    final Place last = toCut.getAndSet(null);
                    if (last != null) {
                        cutBehind(last);
                    }
                    return super.read(channel, target, position);
                }
            };
            // Below the size of segments that get zeros ahead, which would make the file longer again.
            final MmapConfig config = new MmapConfig(8 << 20, 1 << 20).withDocumentPerEntry(true);
            try (MmapStorage storage = Seams.open(dir, config, disk)) {
                final RaftLog log = storage.log();
                while (log.lastIndex() < Integer.getInteger("entries")) {
                    Directories.awaitRoom(log, Long.BYTES);
                    Directories.append(log, 1, Long.BYTES);
                }
                Directories.awaitPersisted(log, log.lastIndex());
                final Place last = Directories.records(dir).getLast();
                final FileWatch watch =
                    Directories.partOf(Directories.partOf(log, SegmentPreparer.class), FileWatch.class);
                synchronized (watch) { // or it may report the short file before the writer meets the fault
                    if (Boolean.getBoolean("afterTheCheck")) {
                        toCut.set(last);
                    } else {
                        cutBehind(last);
                    }
                    Directories.appendDurably(log, 1, 1, LENGTH);
                }
            } catch (StorageException e) {
                System.out.println(e.getMessage());
            }
        }

        private static void cutBehind(Place last) throws IOException {
            try (RandomAccessFile file = new RandomAccessFile(last.file().toFile(), "rw")) {
                file.setLength(BitUtil.align(end(last), PAGE));
            }
        }
    }
}
