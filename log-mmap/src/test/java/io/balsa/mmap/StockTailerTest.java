package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.record.EntriesDecoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.rollcycles.SparseRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's example: Chronicle Queue's own tailer reads the entries. */
@Tag("system")
public class StockTailerTest {
    private static final int LENGTH = 20_001;

    @TempDir
    private Path temp;

    @ParameterizedTest
    @EnumSource
    void readsTheEntriesOfARun(MmapConfig.Writer writer) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL.withWriter(writer), new PlainDisk())) {
            Directories.appendDurably(storage.log(), 1, 100, LENGTH);
        }
        assertTrue(Directories.segments(dir).size() > 3, "segments");
        final Map<Long, byte[]> commands = read(SegmentFiles.runDirectory(dir, 1));
        assertEquals(LongStream.rangeClosed(1, 100).boxed().toList(), List.copyOf(commands.keySet()));
        commands.forEach((index, command) -> {
            assertEquals(LENGTH, command.length);
            assertEquals(index, new UnsafeBuffer(command).getLong(0));
        });
    }

    @ParameterizedTest
    @EnumSource
    void readsBothFormsInOneRun(MmapConfig.Writer writer) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.PACKED.withWriter(writer), new PlainDisk())) {
            Directories.appendDurably(storage.log(), 1, 10, 100);
            for (int batch = 0; batch < 30; batch++) {
                Directories.appendBatchDurably(storage.log(), 1, 300, 100);
                Directories.appendDurably(storage.log(), 1, 1, LENGTH);
            }
        }
        final Map<Long, byte[]> commands = read(SegmentFiles.runDirectory(dir, 1));
        assertEquals(LongStream.rangeClosed(1, 10 + 30 * 301).boxed().toList(), List.copyOf(commands.keySet()));
        commands.forEach((index, command) -> assertEquals(index, new UnsafeBuffer(command).getLong(0)));
    }

    /** The tailer would look for another word behind the end of the file, where its mapping has no page. */
    @Test
    void readsASegmentThatEndsWithAPage() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> {
            final Directories.Place header = Directories.records(dir).getFirst();
            final int taken = header.payload() + header.length() + SegmentSpace.footprint(Records.ENTRY_OVERHEAD)
                + SegmentSpace.footprint(Records.HEADER + Long.BYTES);
            Directories.appendDurably(storage.log(), 1, 1, 10 * SegmentSpace.PAGE - taken);
        });
        Directories.use(dir, storage -> assertEquals(1, storage.log().lastIndex())); // a start cuts off unused ends
        assertEquals(10 * SegmentSpace.PAGE, Files.size(Directories.segments(dir).getFirst()));
        assertEquals(List.of(1L), List.copyOf(read(SegmentFiles.runDirectory(dir, 1)).keySet()));
    }

    /** The hole begins at a fixed place, as it does in 1.0.0, and so within a document. */
    @ParameterizedTest
    @ValueSource(ints = {100, LENGTH})
    void returnsNothingOfADocumentThatACompactionHasCut(int length) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, Directories.PACKED, storage -> {
            final RaftLog log = storage.log();
            while (Directories.segments(dir).size() < 2) {
                appendBatch(log, length);
            }
            assertTrue(log.compact(log.lastIndex() / 2, 0));
            final Directories.Place front =
                new Directories.Place(Directories.segments(dir).getFirst(), SegmentSpace.BEGIN, SegmentSpace.PAGE);
            Directories.pollUntil(log, "the hole",
                () -> Arrays.equals(new byte[front.length()], Directories.bytes(front)));
            assertTrue(readAsWritten(dir, length).containsKey(log.lastIndex()));
        });
        readAsWritten(dir, length);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void readsCompactedAndReusedFilesOfTheFirstRelease(String name) throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources/5df88623/batches"))) {
            DirectoryArchive.unpack(archive, temp);
        }
        final Path dir = temp.resolve(name);
        assertTrue(readAsWritten(dir, 1_000).containsKey(605L));
        Directories.use(dir, storage -> Directories.awaitIdlePreparer(storage.log()));
        assertTrue(readAsWritten(dir, 1_000).containsKey(605L));
    }

    /** A power failure may leave any bytes of a file's former use behind its last record, also a whole record. */
    @ParameterizedTest
    @ValueSource(ints = {0, 4, 100, 1 << 20, 0x3FFF_FFF0})
    void stopsAtOldBytesBehindTheLastRecord(int otherWord) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 30, LENGTH));
        final List<Directories.Place> records = Directories.records(dir);
        final Directories.Place first = records.get(1);
        final Directories.Place last = records.getLast();
        final byte[] old =
            Directories.bytes(new Directories.Place(first.file(), first.payload() - 4, first.length() + 4));
        if (otherWord != 0) {
            new UnsafeBuffer(old).putInt(0, otherWord);
        }
        Directories.delete(first.file());
        final Set<Long> written = read(last.file().getParent()).keySet();
        assertTrue(written.contains(30L));
        Directories.overwrite(last.file(), SegmentSpace.fileEnd(last.payload() + last.length()), old);
        assertEquals(written, read(last.file().getParent()).keySet());
    }

    private static void appendBatch(RaftLog log, int length) {
        Directories.awaitRoom(log, 2 * LENGTH);
        log.beginBatch();
        for (int i = 0; i < LENGTH / length; i++) {
            log.append(1, RaftLog.COMMAND, new UnsafeBuffer(commandOf(log.lastIndex() + 1, length)), 0, length);
        }
        log.endBatch();
        Directories.awaitPersisted(log, log.lastIndex());
    }

    private static byte[] commandOf(long index, int length) {
        final byte[] command = new byte[length];
        Arrays.fill(command, (byte) index);
        return command;
    }

    private static Map<Long, byte[]> readAsWritten(Path dir, int length) {
        final Map<Long, byte[]> commands = read(Directories.segments(dir).getFirst().getParent());
        commands.forEach((index, command) -> assertArrayEquals(commandOf(index, length), command, "entry " + index));
        return commands;
    }

    public static Map<Long, byte[]> read(Path run) {
        Map<Long, byte[]> commands = new TreeMap<>();
        try (SingleChronicleQueue queue = ChronicleQueue.singleBuilder(run).readOnly(true)
            .rollCycle(SparseRollCycles.LARGE_HOURLY_XSPARSE).build(); ExcerptTailer tailer = queue.createTailer()) {
            for (int segment = queue.firstCycle(); segment <= queue.lastCycle(); segment++) {
                if (!tailer.moveToCycle(segment)) {
                    continue; // compacted
                }
                long end = 0;
                long tag = 0;
                while (end + 4 < tailer.currentFile().length()) { // a full segment is cut off behind its last record
                    UnsafeBuffer record;
                    try (DocumentContext document = tailer.readingDocument()) {
                        if (!document.isPresent() || tailer.cycle() != segment) {
                            break;
                        }
                        end = document.wire().bytes().readLimit();
                        if (end > tailer.currentFile().length()
                            || document.wire().bytes().readRemaining() < RecordHeaderDecoder.ENCODED_LENGTH) {
                            break; // no record
                        }
                        record = new UnsafeBuffer(document.wire().bytes().toByteArray());
                    }
                    RecordHeaderDecoder header = new RecordHeaderDecoder().wrap(record, 0);
                    int length = (int) Math.min(record.capacity(), header.encodedLength() + header.bodyLength());
                    java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
                    crc.update(record.byteArray(), 4, length - 4);
                    if (crc.getValue() != header.crc32c() || (tag != 0 && tag != header.storeTag())) {
                        break; // cut by a compaction or a crash, or of another use of this file
                    }
                    tag = header.storeTag();
                    if (header.templateId() == EntryDecoder.TEMPLATE_ID) {
                        EntryDecoder entry = new EntryDecoder().wrapAndApplyHeader(record, 0, header);
                        byte[] command = new byte[entry.commandLength()];
                        entry.getCommand(command, 0, command.length);
                        commands.put(entry.index(), command);
                    } else if (header.templateId() == EntriesDecoder.TEMPLATE_ID) {
                        EntriesDecoder entries = new EntriesDecoder().wrapAndApplyHeader(record, 0, header);
                        long index = entries.firstIndex();
                        for (EntriesDecoder.EntryDecoder entry : entries.entry()) {
                            byte[] command = new byte[entry.commandLength()];
                            entry.getCommand(command, 0, command.length);
                            commands.put(index++, command);
                        }
                    }
                }
            }
        }
        return commands;
    }
}
