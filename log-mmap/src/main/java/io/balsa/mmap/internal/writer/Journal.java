package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.balsa.mmap.internal.disk.ChronicleLibrary;
import io.balsa.mmap.internal.disk.ChronicleStart;
import io.balsa.mmap.internal.disk.SpareSpace;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.raft.spi.RaftException;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.rollcycles.SparseRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.posix.MAdviseFlag;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the Chronicle Queue of one run. The queue begins empty in a directory of its own: the library never meets a
 * file of a former run, which it might repair, rename or go on writing to.
 *
 * <p>A cycle is a segment: the queue's clock is our segment number. The block size is the segment size, so a segment
 * is one mapping. The queue never syncs; {@link ActiveSegment} forces the file itself, because the library's own sync
 * is asynchronous, skips pages and swallows errors.
 *
 * <p>The library's system properties are the embedder's: none stays set, and the builder overrides those that would
 * change this queue's files. {@link ChronicleStart} keeps the library's own start from changing the JVM.
 *
 * <p>All methods belong to one thread at a time.
 */
public final class Journal implements AutoCloseable {
    // Its index has an entry for every 2^20 documents only: we keep our own.
    private static final SparseRollCycles CYCLE = SparseRollCycles.LARGE_HOURLY_XSPARSE;
    private static final long CYCLE_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long TABLE_BYTES = 128 << 10;

    static {
        ChronicleStart.start();
    }

    private final UnsafeBuffer words = new UnsafeBuffer(0, 0);
    private final SpareSpace disk;
    private final Path runDirectory;
    private final ChronicleQueue queue;
    private final ExcerptAppender appender;
    private final int segmentBytes;
    private int segment;
    /** The address of the current segment's first byte. */
    private long mapping;

    /**
     * Opens the queue; {@code firstSegment} is created by the first write. The library maps a table of its own as well,
     * which must have its space before: a page of a mapping that finds none ends the process.
     */
    public Journal(Path runDirectory, int firstSegment, int segmentBytes, SpareSpace disk) throws IOException {
        disk.preallocateIfRoom(runDirectory.resolve(SegmentFiles.TABLE), TABLE_BYTES);
        this.disk = disk;
        this.runDirectory = runDirectory;
        this.segment = firstSegment;
        this.segmentBytes = segmentBytes;
        this.queue = SingleChronicleQueueBuilder.binary(runDirectory.toFile())
            .rollCycle(CYCLE)
            .epoch(0)
            .checkInterrupts(false)
            .timeProvider(() -> segment * CYCLE_MILLIS)
            .blockSize(segmentBytes)
            .syncMode(SyncMode.NONE)
            .timeoutMS(2_000)
            .build();
        // Opened on the caller's thread, so that the caller sees what fails; used on the log thread from then on.
        this.appender = queue.createAppender();
        appender.singleThreadedCheckDisabled(true);
    }

    /**
     * Begins the current segment with a record. Others follow by {@link #append}, or are all put behind it without the
     * library's doing; it passes over those as over another appender's.
     *
     * @return where in the segment's file the record lies
     */
    int begin(UnsafeBuffer record, int length) throws IOException {
        disk.requireRoom();
        final int start;
        try (DocumentContext document = appender.writingDocument()) {
            final Bytes<?> bytes = document.wire().bytes();
            start = (int) bytes.writePosition();
            mapping = bytes.addressForWrite(start) - start;
            adviseSmallPages();
            words.wrap(mapping, segmentBytes);
            words.putBytes(start, record, 0, length);
            bytes.writeSkip(length);
        }
        final int end = SegmentSpace.fileEnd(start + length);
        if (words.getInt(end) != 0) {
            throw new RaftException("Chronicle Queue put something of its own behind a record, at " + end + " of "
                + namedFile() + "; use the version this log was built for");
        }
        return start;
    }

    /**
     * Appends a record as one document. After a failure the document stays open, since closing it or rolling it back
     * writes to its place; the journal can only be closed then.
     *
     * @param payload where in the segment's file the record has to lie
     */
    void append(UnsafeBuffer source, int offset, int length, int payload) throws IOException {
        final DocumentContext document = appender.writingDocument();
        final Bytes<?> bytes = document.wire().bytes();
        if (bytes.writePosition() != payload) {
            throw new IOException("Chronicle Queue finds the end of the records at " + bytes.writePosition()
                + " instead of " + payload);
        }
        mapping = bytes.addressForWrite(payload) - payload;
        words.wrap(mapping, segmentBytes);
        words.putBytes(payload, source, offset, length);
        bytes.writeSkip(length);
        document.close();
    }

    /** Returns the address of the current segment's first byte. */
    long address() {
        return mapping;
    }

    /**
     * Takes the pages of a range out of the mapping, which keeps what was stored. A force would protect each by itself,
     * and interrupt the other processors each time. Best effort.
     */
    void unmapPages(int from, int to) {
        ChronicleLibrary.advise(mapping, from, to, MAdviseFlag.MADV_DONTNEED.value());
    }

    /**
     * Read-ahead would fill the page cache with large folios, and a force writes each folio it finds dirty as a whole:
     * hundreds of kilobytes for one small record. Without read-ahead a page is brought in alone. Best effort: what is
     * durable does not depend on it.
     */
    private void adviseSmallPages() {
        ChronicleLibrary.advise(mapping, 0, segmentBytes, MAdviseFlag.MADV_RANDOM.value());
    }

    /**
     * The next write goes to a new segment. With it the library marks the end of this one, which it would look for from
     * the last record on that it wrote itself: behind {@link SegmentByCalls} the first, for up to 160 ms.
     *
     * @param end where the next record would belong
     */
    void roll(int end) {
        appender.wire().bytes().writePosition(end);
        segment++;
    }

    int segment() {
        return segment;
    }

    /** The file the last write went to. */
    Path file() {
        final Path expected = SegmentFiles.segmentFile(runDirectory, segment);
        final Path actual = appender.currentFile().toPath();
        if (!actual.getFileName().equals(expected.getFileName())) {
            throw new RaftException("Chronicle Queue wrote to " + actual + ", not to " + expected
                + "; use the version this log was built for");
        }
        return expected;
    }

    /** The current segment's file by its name; for messages. */
    Path namedFile() {
        return SegmentFiles.segmentFile(runDirectory, segment);
    }

    @Override
    public void close() {
        appender.close();
        queue.close();
        // The library lets go of the files on a thread of its own: whoever closed the log may unmount the disk.
        BackgroundResourceReleaser.releasePendingResources();
    }
}
