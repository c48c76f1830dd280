package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueStore;
import net.openhft.chronicle.queue.rollcycles.SparseRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.posix.MAdviseFlag;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the Chronicle Queue of one {@linkplain SegmentFiles run}. The queue begins empty in a directory of its own, so
 * Chronicle never meets a former run's file, which it might repair, rename or append to.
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
    // This cycle indexes only every 2^20th document, which suffices because the log keeps an index of its own.
    private static final SparseRollCycles CYCLE = SparseRollCycles.LARGE_HOURLY_XSPARSE;
    private static final long CYCLE_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long TABLE_BYTES = 128 << 10;

    static {
        ChronicleStart.start();
    }

    private final UnsafeBuffer mappedSegment = new UnsafeBuffer(0, 0);
    private final SpareSpace disk;
    private final Path runDirectory;
    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;
    private final int segmentBytes;
    private int segment;
    /** The address of the current segment's first byte. */
    private long mapping;
    /** Keeps the current segment's file open from {@link #open} until the appender has it; otherwise null. */
    private SingleChronicleQueueStore opened;

    /**
     * Opens the queue; {@link #open} creates {@code firstSegment}. Chronicle's table file is allocated beforehand,
     * because a mapped page that finds no disk space ends the process.
     */
    public Journal(Path runDirectory, int firstSegment, int segmentBytes, SpareSpace disk) throws IOException {
        disk.preallocateIfRoom(runDirectory.resolve(SegmentFiles.TABLE), TABLE_BYTES);
        requireDescriptors(runDirectory.resolve(SegmentFiles.TABLE));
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
        try {
            this.appender = queue.createAppender();
        } catch (Throwable e) { // Chronicle also throws undeclared checked exceptions
            queue.close();
            throw e;
        }
        appender.singleThreadedCheckDisabled(true);
    }

    /** Chronicle opens its table twice, and leaks the first descriptor if it cannot have the second. */
    @SuppressWarnings("try") // The channel is only held.
    private static void requireDescriptors(Path table) throws IOException {
        try (FileChannel first = FileChannel.open(table)) {
            FileChannel.open(table).close();
        }
    }

    /**
     * Creates the current segment from its prepared file, and opens it for {@link #begin}. The call may be repeated
     * after a lack of descriptors. The appender's own open may not: it would keep its lock, and a document half begun.
     * On a nearly full disk this may spend the reserve of {@code disk}, and throws if that is spent already.
     */
    void open() throws IOException {
        // Chronicle logs each open that fails, and would replace a file that was lost meanwhile by a sparse one.
        final Path file = Files.exists(namedFile()) ? namedFile() : SegmentFiles.preparedFile(runDirectory, segment);
        disk.open(file, StandardOpenOption.READ).close();
        disk.requireRoom();
        // Chronicle lists the files once in a cycle, and takes the greatest name for the newest. That is wrong from the
        // year 10000 on, so the listing comes first and the new segment corrects it.
        queue.refreshDirectoryListing();
        opened = queue.storeForCycle(segment, 0, true, null);
    }

    private void releaseOpened() {
        if (opened != null) {
            queue.closeStore(opened);
            opened = null;
        }
    }

    /**
     * Writes the first record of the current segment. Later records either all go through {@link #append}, or are all
     * written directly to the file, where Chronicle skips them like those of another appender. It must follow
     * {@link #open}, and needs no descriptor.
     *
     * @return where in the segment's file the record lies
     */
    int begin(UnsafeBuffer record, int length) {
        final int start;
        try (DocumentContext document = appender.writingDocument()) {
            final Bytes<?> bytes = document.wire().bytes();
            start = (int) bytes.writePosition();
            mapping = bytes.addressForWrite(start) - start;
            adviseSmallPages();
            mappedSegment.wrap(mapping, segmentBytes);
            mappedSegment.putBytes(start, record, 0, length);
            bytes.writeSkip(length);
        } finally {
            releaseOpened();
        }
        final int end = SegmentSpace.fileEnd(start + length);
        if (mappedSegment.getInt(end) != 0) {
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
     * @throws IOException when Chronicle would put the record at another offset
     */
    void append(UnsafeBuffer source, int offset, int length, int payload) throws IOException {
        final DocumentContext document = appender.writingDocument();
        final Bytes<?> bytes = document.wire().bytes();
        if (bytes.writePosition() != payload) {
            throw new IOException("Chronicle Queue finds the end of the records at " + bytes.writePosition()
                + " instead of " + payload);
        }
        mapping = bytes.addressForWrite(payload) - payload;
        mappedSegment.wrap(mapping, segmentBytes);
        mappedSegment.putBytes(payload, source, offset, length);
        bytes.writeSkip(length);
        document.close();
    }

    /** Returns the memory address at which the segment of the last {@code begin} or {@code append} is mapped. */
    long address() {
        return mapping;
    }

    /**
     * Removes the pages between two file offsets from the mapping, as a best effort; their data stays in the page
     * cache. A force would otherwise write-protect each page separately, and interrupt the other processors each time.
     */
    void unmapPages(int from, int to) {
        ChronicleLibrary.advise(mapping, from, to, MAdviseFlag.MADV_DONTNEED.value());
    }

    /**
     * Turns read-ahead off for the segment's mapping. Read-ahead would fill the page cache with large
     * {@linkplain PagesAhead folios}, and a force writes a dirty folio as a whole: hundreds of kilobytes for one small
     * record. Durability does not depend on this advice.
     */
    private void adviseSmallPages() {
        ChronicleLibrary.advise(mapping, 0, segmentBytes, MAdviseFlag.MADV_RANDOM.value());
    }

    /**
     * Makes the next write begin a new segment. Chronicle then writes an end marker into the current one.
     *
     * @param end the file offset after the last record. Without it Chronicle would scan from the last record that it
     *     wrote itself, which takes up to 160 ms with {@link SegmentByCalls}
     */
    void roll(int end) {
        appender.wire().bytes().writePosition(end);
        segment++;
    }

    /** Returns the current segment's number. After {@code roll}, that is the segment that the next write begins. */
    int segment() {
        return segment;
    }

    /** Returns the current segment's file, and throws if Chronicle's last write went to another. */
    Path file() {
        final Path expected = SegmentFiles.segmentFile(runDirectory, segment);
        final Path actual = appender.currentFile().toPath();
        if (!actual.getFileName().equals(expected.getFileName())) {
            throw new RaftException("Chronicle Queue wrote to " + actual + ", not to " + expected
                + "; use the version this log was built for");
        }
        return expected;
    }

    /** Returns the path that the current segment should have, without a check, for error messages. */
    Path namedFile() {
        return SegmentFiles.segmentFile(runDirectory, segment);
    }

    /**
     * Closes the queue without a force, and finishes Chronicle's pending releases of files, those of other queues too.
     */
    @Override
    public void close() {
        try (queue) {
            appender.close();
        }
        // Chronicle releases files in the background. That is finished here, since the caller may unmount the disk
        // next.
        BackgroundResourceReleaser.releasePendingResources();
    }
}
