package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.record.EntriesDecoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.raft.spi.Levels;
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
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL.withWriter(writer), new PlainDisk())) {
            Directories.appendBatchDurably(storage.log(), 1, 10, 100);
            storage.log().onLevel(Levels.BATCHES);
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

    public static Map<Long, byte[]> read(Path run) {
        Map<Long, byte[]> commands = new TreeMap<>();
        try (SingleChronicleQueue queue = ChronicleQueue.singleBuilder(run).readOnly(true)
            .rollCycle(SparseRollCycles.LARGE_HOURLY_XSPARSE).build(); ExcerptTailer tailer = queue.createTailer()) {
            for (int segment = queue.firstCycle(); segment <= queue.lastCycle(); segment++) {
                if (!tailer.moveToCycle(segment)) {
                    continue; // compacted
                }
                long end = 0;
                while (end + 4 < tailer.currentFile().length()) { // a full segment is cut off behind its last record
                    UnsafeBuffer record;
                    try (DocumentContext document = tailer.readingDocument()) {
                        if (!document.isPresent() || tailer.cycle() != segment) {
                            break;
                        }
                        record = new UnsafeBuffer(document.wire().bytes().toByteArray());
                        end = document.wire().bytes().readLimit();
                    }
                    RecordHeaderDecoder header = new RecordHeaderDecoder().wrap(record, 0);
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
