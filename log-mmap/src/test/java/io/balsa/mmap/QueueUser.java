package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentView;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueStore;
import net.openhft.chronicle.queue.rollcycles.SparseRollCycles;
import net.openhft.chronicle.wire.DocumentContext;

/** Chronicle Queue as anybody may use it on a log that is not in use: its tailer and its appender. */
public final class QueueUser {
    private static final SparseRollCycles CYCLE = SparseRollCycles.LARGE_HOURLY_XSPARSE;

    private QueueUser() {
    }

    private static SingleChronicleQueueBuilder queue(Path run, MmapConfig config) {
        return SingleChronicleQueueBuilder.binary(run.toFile()).rollCycle(CYCLE).blockSize(config.segmentBytes());
    }

    /** Requires that the tailer finds every record of every segment, and nothing else. */
    public static void assertReadsAll(Path dir, MmapConfig config) {
        byRun(dir).forEach((run, records) -> {
            final List<byte[]> expected = records.stream().map(Directories::bytes).toList();
            try (ChronicleQueue queue = queue(run, config).readOnly(true).build()) {
                assertSame(expected, read(queue, records), run);
            }
            try (ChronicleQueue queue = queue(run, config).build()) {
                assertSame(expected, read(queue, records), run);
            }
        });
    }

    /** Lets the appender write behind the last record of each run, and requires that the tailer finds all of it. */
    static void assertGoesOn(Path dir, MmapConfig config) {
        byRun(dir).forEach((run, records) -> {
            final List<byte[]> expected = new ArrayList<>(records.stream().map(Directories::bytes).toList());
            for (byte i = 1; i <= 3; i++) {
                final byte[] more = {i, i, i, i, i};
                append(run, segment(records.getLast()), config, more);
                expected.add(more);
            }
            try (ChronicleQueue queue = queue(run, config).readOnly(true).build()) {
                assertSame(expected, read(queue, records), run);
            }
        });
    }

    /** Appends to the last segment of a run, and returns how many documents lie there before this one. */
    public static long append(Path run, int segment, MmapConfig config, byte[] bytes) {
        final long now = TimeUnit.HOURS.toMillis(segment);
        try (ChronicleQueue queue = queue(run, config).timeProvider(() -> now).build();
             ExcerptAppender appender = queue.createAppender()) {
            try (DocumentContext document = appender.writingDocument()) {
                document.wire().bytes().write(bytes);
            }
            return CYCLE.toSequenceNumber(appender.lastIndexAppended());
        }
    }

    /** Returns how many documents of the newest segment came through an appender, which notes the last one's place. */
    static long appendedByTheLibrary(Path dir, MmapConfig config) {
        final List<Directories.Place> records = Directories.records(dir);
        final Directories.Place last = records.getLast();
        try (SingleChronicleQueue queue = queue(last.file().getParent(), config).readOnly(true).build();
             SingleChronicleQueueStore store = queue.storeForCycle(segment(last), 0, false, null)) {
            return records.stream().filter(record -> record.file().equals(last.file())
                && record.payload() - SegmentView.WORD <= store.writePosition()).count();
        }
    }

    private static Map<Path, List<Directories.Place>> byRun(Path dir) {
        return Directories.records(dir).stream()
            .collect(Collectors.groupingBy(record -> record.file().getParent(), TreeMap::new, Collectors.toList()));
    }

    private static void assertSame(List<byte[]> expected, List<byte[]> found, Path run) {
        assertEquals(expected.size(), found.size(), () -> "documents of " + run);
        for (int i = 0; i < expected.size(); i++) {
            assertArrayEquals(expected.get(i), found.get(i), "document " + i + " of " + run);
        }
    }

    /** What the tailer finds in the segments that hold these records, one after the other. */
    private static List<byte[]> read(ChronicleQueue queue, List<Directories.Place> records) {
        final List<byte[]> found = new ArrayList<>();
        final ExcerptTailer tailer = queue.createTailer();
        for (final int segment : records.stream().map(QueueUser::segment).distinct().toList()) {
            // To each by itself: the library's mark at the end of one is given back with the space behind it.
            assertTrue(tailer.moveToCycle(segment), () -> "no segment " + segment);
            boolean goesOn = true;
            while (goesOn) {
                try (DocumentContext document = tailer.readingDocument()) {
                    goesOn = document.isPresent() && CYCLE.toCycle(document.index()) == segment;
                    if (goesOn) {
                        found.add(document.wire().bytes().toByteArray());
                    }
                }
            }
        }
        return found;
    }

    private static int segment(Directories.Place record) {
        return SegmentFiles.segmentOf(record.file()).orElseThrow();
    }
}
