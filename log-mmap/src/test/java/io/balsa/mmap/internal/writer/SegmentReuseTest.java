package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.Directories.Place;
import io.balsa.mmap.LogDump;
import io.balsa.mmap.LogStats;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.PowerCut;
import io.balsa.mmap.Promised;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StepDisk;
import io.balsa.mmap.StockTailerTest;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.log.ColdReader;
import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.record.CloseEncoder;
import io.balsa.mmap.record.RecordHeaderEncoder;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Segments that a compaction has freed are written again, and nobody takes what they held for new records. */
@ParameterizedClass
@EnumSource(MmapConfig.Writer.class)
@Tag("system")
class SegmentReuseTest {
    private static final int SEGMENT = 256 << 10;
    private static final int LENGTH = 1_000;
    private static final long EXPECTED = 3L * SEGMENT;
    /** ext4 charges a file of more than four extents one more block, which lists them. */
    private static final long FILE_BYTES = SEGMENT + SegmentSpace.PAGE;
    private static final long BUDGET_BYTES = (EXPECTED / SEGMENT + 2) * FILE_BYTES;

    @Parameter
    private MmapConfig.Writer writer;
    @TempDir(factory = MemoryDir.class)
    private Path temp;
    private Path dir;
    private MmapStorage storage;
    private RaftLog log;
    private final AtomicInteger allocated = new AtomicInteger();
    private final AtomicInteger reused = new AtomicInteger();

    private class CountingDisk extends PlainDisk {
        @Override
        public void preallocate(Path file, long bytes) throws IOException {
            super.preallocate(file, bytes);
            allocated.addAndGet(bytes == SEGMENT ? 1 : 0);
        }

        @Override
        public void reallocate(Path file, long bytes) throws IOException {
            super.reallocate(file, bytes);
            reused.incrementAndGet();
        }
    }

    @BeforeEach
    void format() {
        dir = Directories.formatted(temp.resolve("node"));
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void open(Disk disk) {
        storage = Seams.open(dir, new MmapConfig(SEGMENT, SEGMENT).withWriter(writer), disk);
        log = storage.log();
        log.expectBytes(EXPECTED);
    }

    /** Appends until so many more segments were begun. The commands are not blank, so that stale bytes show. */
    private void fill(int segments) {
        final int goal = newestSegment() + segments;
        final UnsafeBuffer command = new UnsafeBuffer(new byte[LENGTH]);
        command.setMemory(0, LENGTH, Promised.FILLER);
        while (newestSegment() < goal) {
            Directories.awaitRoom(log, 11 * LENGTH);
            log.beginBatch();
            for (int i = 0; i < 10; i++) {
                command.putLong(0, log.lastIndex() + 1);
                log.append(1, RaftLog.COMMAND, command, 0, LENGTH);
            }
            log.endBatch();
            Directories.awaitPersisted(log, log.lastIndex());
        }
        Directories.awaitIdlePreparer(log);
    }

    private int newestSegment() {
        return SegmentFiles.segmentOf(Directories.segments(dir).getLast()).orElseThrow();
    }

    /** Compacts all but the last entries. */
    private void compact() {
        assertTrue(log.compact(log.lastIndex() - 3, 0));
        Directories.appendDurably(log, 1, 1, LENGTH);
        Poll.await("one segment", () -> Directories.segments(dir).size() == 1);
        Directories.awaitIdlePreparer(log);
    }

    /** Leaves the log at the beginning of a segment whose file is full of the first segment's records. */
    private void beginReusedSegment() {
        fill(1);
        compact();
        fill(2);
        assertEquals(1, reused.get());
    }

    @Test
    void aLogThatIsTrimmedStopsAllocatingAndStaysWithinItsBound() {
        open(new CountingDisk());
        for (int round = 0; round < 6; round++) {
            fill(2);
            assertTrue(Directories.diskBytes(dir) <= BUDGET_BYTES);
            compact();
        }
        assertEquals(4, allocated.get());
        assertEquals(12, reused.get());
        storage.close();
        assertEquals(List.of(), Seams.verifyLog(dir));
        assertTrue(Directories.diskBytes(dir) <= FILE_BYTES, "a stop gives back the files that stood ready");
    }

    @Test
    void aLogThatOutgrewItsBudgetShrinksToIt() {
        open(new CountingDisk());
        fill(10);
        compact();
        assertEquals(3, reused.get());
        assertTrue(Directories.diskBytes(dir) <= BUDGET_BYTES);
    }

    /** A complete segment is cut off behind its records, so it grows when it is made ready. */
    @Test
    void everyFileThatStandsReadyCountsInFull() {
        open(new CountingDisk());
        log.expectBytes(10L * SEGMENT);
        fill(13);
        compact();
        assertEquals(10, reused.get());
        assertTrue(Directories.diskBytes(dir) <= 12 * FILE_BYTES);
    }

    @Test
    void aFrontThatWasKeptGoesBeforeTheLogGrowsBeyondItsBudget() {
        open(new CountingDisk());
        fill(1);
        final long front = log.lastIndex() - 20;
        assertTrue(log.compact(front, 0));
        fill(2);
        final Path oldest = Directories.segments(dir).getFirst();
        final Place early = new Place(oldest, 2 * SegmentSpace.BEGIN, LENGTH + 100);
        assertFalse(Arrays.equals(new byte[early.length()], Directories.bytes(early)), "kept whole");
        fill(1);
        assertTrue(Arrays.equals(new byte[early.length()], Directories.bytes(early)), "given back");
        compact();
        assertEquals(3, reused.get(), "all but the file with the hole");
    }

    @Test
    void aFrontThatWasKeptGoesAtTheNextStart() {
        open(new CountingDisk());
        fill(1);
        assertTrue(log.compact(log.lastIndex() - 20, 0));
        storage.close();
        final long kept = Directories.diskBytes(dir);
        open(new CountingDisk());
        Directories.awaitIdlePreparer(log);
        Poll.await("the front's space", () -> Directories.diskBytes(dir) < kept + 2 * SEGMENT - SEGMENT / 2);
        storage.close();
        Directories.use(dir, after -> assertEquals(20, Directories.terms(after.log()).size()));
    }

    @Test
    void filesThatStandReadyGoWhenOthersFillTheVolume() {
        final AtomicLong usable = new AtomicLong(Long.MAX_VALUE);
        open(new CountingDisk() {
            @Override
            public long usableBytes(Path file) {
                return usable.get();
            }
        });
        fill(3);
        for (int round = 1; round <= 2; round++) {
            compact();
            assertEquals(3 * round, reused.get());
            usable.set(2L * SEGMENT);
            Poll.await("their space", () -> Directories.diskBytes(dir) <= 2 * FILE_BYTES);
            usable.set(Long.MAX_VALUE);
            fill(3);
            assertEquals(List.of(), Seams.verifyLog(dir));
        }
    }

    @Test
    void aToolWhoseFileIsReusedUnderItAsksToBeRunAgain() {
        open(new CountingDisk());
        fill(1);
        final AtomicBoolean isFirst = new AtomicBoolean(true);
        final RaftException changed = assertThrows(RaftException.class, () -> LogDump.dump(dir, line -> {
            assertFalse(line.contains("damaged") || line.contains("foreign"), line);
            if (line.contains("entry index") && isFirst.getAndSet(false)) {
                compact();
                fill(3);
            }
        }));
        assertTrue(changed.getMessage().endsWith("run this again"), changed::getMessage);
        assertEquals(1, reused.get());
    }

    @Test
    void eachRunReusesOnlyItsOwnFiles() {
        for (int run = 1; run <= 3; run++) {
            open(new CountingDisk());
            fill(1);
            compact();
            assertEquals(run, reused.get());
            fill(2); // leaves a whole file for the next run
            storage.close();
        }
    }

    @Test
    void aFileWithAHoleIsDeletedAlthoughTheBudgetHasRoom() {
        final AtomicBoolean hasHole = new AtomicBoolean();
        open(new CountingDisk() {
            @Override
            public long usableBytes(Path file) {
                return hasHole.get() ? Long.MAX_VALUE : 2L * SEGMENT;
            }

            @Override
            public void giveBack(Path file, long from, long to) throws IOException {
                super.giveBack(file, from, to);
                hasHole.set(true);
            }
        });
        fill(1);
        assertTrue(log.compact(log.lastIndex() - 20, 0));
        Directories.pollUntil(log, "the front is given back", hasHole::get);
        fill(1);
        compact();
        assertEquals(1, reused.get(), "the second file alone");
    }

    @Test
    void aFileThatGetsALinkWhileItIsFreedIsLeftAsItIs() throws IOException {
        final Path link = temp.resolve("link");
        open(new CountingDisk() {
            @Override
            public void rename(Path from, Path to) throws IOException {
                if (reused.get() == 1) {
                    Files.createLink(link, from);
                }
                super.rename(from, to);
            }
        });
        fill(2);
        final byte[] second = Files.readAllBytes(Directories.segments(dir).get(1));
        compact();
        assertEquals(1, reused.get());
        assertArrayEquals(second, Files.readAllBytes(link));
    }

    @Test
    void nothingIsReusedWhereTheFileSystemCopiesOnWrite() {
        assertNothingIsReused(new CountingDisk() {
            @Override
            public String fileSystem(Path directory) {
                return "btrfs";
            }
        });
    }

    @Test
    void nothingIsKeptWhereSpaceIsShort() {
        assertNothingIsReused(new CountingDisk() {
            @Override
            public long usableBytes(Path file) {
                return 2L * SEGMENT;
            }
        });
    }

    private void assertNothingIsReused(Disk disk) {
        open(disk);
        fill(2);
        compact();
        assertEquals(0, reused.get());
        assertTrue(Directories.diskBytes(dir) <= 2 * FILE_BYTES);
    }

    @Test
    void aFileWithAnotherLinkOrAMappingIsLeftAsItIs() throws IOException {
        open(new CountingDisk());
        fill(2);
        final Path link = Files.createLink(temp.resolve("link"), Directories.segments(dir).get(0));
        final byte[] linked = Files.readAllBytes(link);
        final MappedByteBuffer mapped;
        try (FileChannel channel = FileChannel.open(Directories.segments(dir).get(1))) {
            mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, SegmentSpace.BEGIN);
        }
        compact();
        IoUtil.unmap(mapped);
        assertEquals(0, reused.get());
        Files.createLink(temp.resolve("second link"), link);
        RealDisk.REAL.giveBack(link, 0, SEGMENT); // as for a large segment
        assertTrue(Arrays.equals(linked, Files.readAllBytes(link)));
    }

    @Test
    void aZeroWordFollowsEveryRecordAlsoAtTheEndOfAPage() {
        open(new CountingDisk());
        fill(2);
        compact();
        fill(1);
        for (int reuse = 0; reuse < 5; reuse++) { // the fifth is the second reuse of a file
            fill(1);
            compact();
            for (int i = 0; i < 20; i++) {
                assertZeroWordAt(dir, appendUpToAPageEnd(i % 10));
            }
        }
        assertEquals(4, allocated.get());
    }

    /** Appends a record that ends so many bytes before the end of a page, and returns its end. */
    private int appendUpToAPageEnd(int gap) {
        final int used = end(assertDoesNotThrow(() -> Directories.records(dir)).getLast()) + SegmentView.WORD
            + RecordEntries.RUN_OVERHEAD + RecordEntries.ENTRY_OVERHEAD;
        final UnsafeBuffer command = new UnsafeBuffer(new byte[2 * SegmentSpace.PAGE - used % SegmentSpace.PAGE - gap]);
        command.setMemory(0, command.capacity(), Promised.FILLER);
        Directories.awaitPersisted(log, log.append(1, RaftLog.COMMAND, command, 0, command.capacity()));
        return SegmentSpace.fileEnd(used + command.capacity());
    }

    private static void assertZeroWordAt(Path directory, int position) {
        final Place word = new Place(Directories.segments(directory).getLast(), position, Long.BYTES);
        assertArrayEquals(new byte[Long.BYTES], Directories.bytes(word));
    }

    @Test
    void theZeroWordBehindACleanStopIsDurableInAPageOfItsOwn() throws IOException {
        final PowerCut power = new PowerCut(dir, new SplittableRandom(1));
        open(power);
        fill(1);
        compact();
        fill(2);
        final int stop = SegmentSpace.footprint(Records.HEADER + CloseEncoder.BLOCK_LENGTH);
        appendUpToAPageEnd(0);
        appendUpToAPageEnd(0); // beyond the blank head
        final int end = appendUpToAPageEnd(stop) + stop;
        storage.close();
        power.lookAtForced(temp.resolve("left"), true);
        assertZeroWordAt(temp.resolve("left"), end);
    }

    @Test
    void newAndReusedFilesTakeTurnsWithoutHarmToEachOther() {
        open(new CountingDisk());
        fill(1);
        for (int round = 0; round < 2; round++) {
            compact();
            final int before = allocated.get();
            while (allocated.get() < before + 3) {
                fill(1);
            }
            assertEquals(List.of(), Seams.verifyLog(dir));
            assertEquals(log.lastIndex() - log.firstIndex() + 1, Directories.terms(log).size());
        }
        assertEquals(4, reused.get());
    }

    private static int end(Place record) {
        return SegmentSpace.fileEnd(record.payload() + record.length());
    }

    @Test
    void readersBesideTheLogAndAfterItsStopSeeOnlyNewRecords() {
        open(new CountingDisk());
        beginReusedSegment();
        assertTrue(log.compact(log.lastIndex() - 1, 0));
        Directories.appendDurably(log, 1, 1, LENGTH);
        Poll.await("one segment", () -> Directories.segments(dir).size() == 1);
        assertEquals(List.of(), Seams.verifyLog(dir));
        assertEquals(log.lastIndex(), LogStats.read(dir).lastIndex());
        assertFalse(LogDump.dumpEntry(dir, 100, line -> {}));
        storage.close();
        final Map<Long, byte[]> tailed = StockTailerTest.read(SegmentFiles.runDirectory(dir, 1));
        assertTrue(tailed.containsKey(log.lastIndex()) && tailed.size() <= 11, tailed.keySet()::toString);
    }

    /** A power failure may leave the page behind the last record as it was, and that may begin with an old record. */
    @Test
    void anOldRecordBehindTheLastOneIsNeitherTakenNorRefused() {
        open(new CountingDisk());
        Directories.appendBatchDurably(log, 1, 2, LENGTH);
        final byte[] old = Directories.bytes(Directories.records(dir).getLast());
        beginReusedSegment();
        final Place last = Directories.records(dir).getLast();
        for (final int version : new int[] {Records.ENTRIES_VERSION, 99}) { // the second as a client may have stored it
            final Path left = Directories.copy(dir, temp.resolve("left-" + version));
            new RecordHeaderEncoder().wrap(new UnsafeBuffer(old), 0).version(version);
            Records.setCrc(new UnsafeBuffer(old), 0, Records.crc(new CRC32C(), ByteBuffer.wrap(old), 0, old.length));
            final UnsafeBuffer framed = new UnsafeBuffer(new byte[SegmentView.WORD + old.length]);
            framed.putInt(0, old.length);
            framed.putBytes(SegmentView.WORD, old);
            Directories.overwrite(Directories.segments(left).getLast(), end(last), framed.byteArray());
            final List<String> lines = new ArrayList<>();
            LogDump.dump(left, lines::add);
            assertTrue(lines.stream().noneMatch(line -> line.contains("entry index 2 ")), lines::toString);
            Directories.use(left, after -> assertEquals(Directories.terms(log), Directories.terms(after.log())));
            assertEquals(log.lastIndex(), List.copyOf(StockTailerTest.read(SegmentFiles.runDirectory(left, 1)).keySet())
                .getLast());
            assertFalse(StockTailerTest.read(SegmentFiles.runDirectory(left, 1)).containsKey(2L));
        }
    }

    /** The reader's window reaches beyond the records, where the file holds an entry of the next index. */
    @Test
    void aColdReadNeverTakesAnOldEntryOfTheSameIndex() throws IOException {
        open(new CountingDisk());
        Directories.appendDurably(log, 1, 2, LENGTH);
        final List<Place> records = Directories.records(dir);
        final Place second = records.getLast();
        final byte[] current = Directories.bytes(second);
        final UnsafeBuffer old = new UnsafeBuffer(current.clone());
        new RecordHeaderEncoder().wrap(old, 0).storeTag(Records.storeTag(Directories.IDENTITY.storeId(), 0));
        old.putByte(current.length - 1, (byte) 1);
        Records.setCrc(old, 0, Records.crc(new CRC32C(), ByteBuffer.wrap(old.byteArray()), 0, current.length));
        final IndexMap places = new IndexMap();
        places.add(1, IndexMap.location(1, records.get(1).payload()));
        places.add(2, IndexMap.location(1, second.payload()));
        try (ColdReader reader =
            new ColdReader(places, segment -> second.file(), Directories.IDENTITY.storeId(), RealDisk.REAL)) {
            Directories.overwrite(second.file(), second.payload(), old.byteArray());
            reader.read(1, 1, (index, term, kind, buffer, offset, length) -> true);
            Directories.overwrite(second.file(), second.payload(), current);
            assertEquals(2, reader.read(2, 2,
                (index, term, kind, buffer, offset, length) -> buffer.getByte(offset + length - 1) == 0));
        }
    }

    @Test
    void aFreedFileHasItsNewNameAndBlankHeadDurablyBeforeItsFirstRecord() {
        final StepDisk disk = new StepDisk();
        open(disk);
        for (int segment = 4; segment <= 7; segment++) { // the last one is the second reuse of a file
            fill(1);
            compact();
            final Path ready = SegmentFiles.preparedFile(SegmentFiles.runDirectory(dir, 1), segment);
            final List<String> steps = disk.calls().stream()
                .dropWhile(call -> !call.equals("rename " + ready.getFileName()))
                .filter(call -> call.endsWith(SegmentFiles.PREPARED_SUFFIX) || call.startsWith("force directory"))
                .map(call -> call.substring(0, call.lastIndexOf(' '))).toList();
            assertEquals(List.of("rename", "force directory", "reallocate", "open", "force"), steps);
            assertArrayEquals(new byte[StaleBytes.BLANK_HEAD],
                Directories.bytes(new Place(ready, 0, StaleBytes.BLANK_HEAD)));
        }
    }

    /** The power fails before every call of the disk, from the compaction to well into the reused file. */
    @Test
    void whatWasAcknowledgedSurvivesAPowerCutAtAnyMomentOfAReuse() throws IOException {
        cutThePowerDuringAReuse(0);
    }

    @Test
    void whatWasAcknowledgedSurvivesAPowerCutAtAnyMomentOfAFilesSecondReuse() throws IOException {
        cutThePowerDuringAReuse(3);
    }

    private void cutThePowerDuringAReuse(int reusesBefore) throws IOException {
        final PowerCut power = new PowerCut(dir, new SplittableRandom(48));
        final StepDisk disk = new StepDisk(power);
        open(disk);
        for (int i = 0; i < reusesBefore; i++) {
            fill(1);
            compact();
        }
        final Promised promised = new Promised(storage);
        promised.appendBatchDurably(1, 8);
        Directories.awaitIdlePreparer(log);
        final List<Map.Entry<Path, Promised>> cuts = new ArrayList<>();
        final Promised[] sure = {new Promised(promised)};
        disk.look(call -> {
            synchronized (cuts) {
                if (!call.startsWith("read") && !call.startsWith("open")) {
                    cuts.add(Map.entry(leftBy(power, temp.resolve("cut-" + cuts.size())), sure[0]));
                }
            }
        });
        promised.compact(log.lastIndex() - 5);
        for (int batch = 0; batch < 13; batch++) {
            promised.appendBatchDurably(2, 1);
            Directories.awaitIdlePreparer(log);
            synchronized (cuts) {
                sure[0] = new Promised(promised);
            }
        }
        disk.look(call -> {});
        storage.close();
        final int segment = 4 + reusesBefore;
        assertTrue(disk.calls().contains("reallocate " + SegmentFiles.stem(segment) + SegmentFiles.PREPARED_SUFFIX));
        assertEquals(segment, newestSegment());
        for (final Map.Entry<Path, Promised> cut : cuts) {
            Directories.use(cut.getKey(),
                after -> cut.getValue().withAllAskedOf(promised).assertKept(cut.getKey().toString(), after));
        }
    }

    private static Path leftBy(PowerCut power, Path left) {
        try {
            power.look(left);
            return left;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
