package io.balsa.mmap.internal.writer;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.internal.segment.SegmentView;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends each record with Chronicle Queue's appender into its mapping, and forces a batch with one {@code msync}.
 *
 * <p>Only the pages of the records are forced. The library's first page changes with every record and would double the
 * writes; recovery walks the records and ignores what changes there.
 *
 * <p>A page of a mapping may be evicted, and the disk may fail to give it back. The JVM then skips the load or store,
 * goes on, and throws an {@link InternalError} at some later point. System calls report such a page at once, and run on
 * both sides of the stores:
 * <ul>
 * <li>before, they fetch the pages from which the library computes where to write, so that it cannot compute a place
 * among the durable records. The advice that makes a page writable does that too, so only other pages are read;
 * <li>afterwards, they read the records back, so that a skipped store is never reported as durable.
 * </ul>
 * If any of this fails, the file is truncated after the durable records. The next start would otherwise meet the page,
 * and have to assume that it hides durable records.
 */
final class SegmentByMapping implements ActiveSegment {
    private static final int WORD = SegmentView.WORD;
    private static final int READ_BYTES = 64 << 10;
    /** The write length from which one call to unmap its pages costs less than the kernel's work for each. */
    private static final int MANY_PAGES_BYTES = 2 * SegmentSpace.PAGE;
    /** The write length from which a new file's pages are brought into the cache by writing zeros. */
    private static final int BULK_BYTES = 32 << 10;
    /** The bytes of durable records that leave the mapping in one step. It is a multiple of every page size. */
    private static final int UNMAP_BYTES = 256 << 10;
    private static final int PAGE = SegmentSpace.PAGE;

    private final Journal journal;
    private final Disk disk;
    private final ZeroedAhead zeros;
    private final StaleBytes stale;
    private final PagesAhead pages;
    private final int segmentBytes;
    private final int stepBytes;
    private final UnsafeBuffer frames = new UnsafeBuffer(0, 0);
    private final ByteBuffer found = ByteBuffer.allocateDirect(READ_BYTES);
    private FileChannel channel;
    /** A mapping used to force ranges, because Chronicle's own sync reports no errors. It is never read or written. */
    private MappedByteBuffer mapped;
    /** The file offset of the length word before the last record. */
    private int lastWord;
    /** The file offset at which the stored records end. They are durable up to {@code forcedTo}. */
    private int storedTo;
    private int forcedTo;
    /** The file offset up to which {@code unmapBehind} has removed the records' pages from the mapping. */
    private int unmappedTo;
    /**
     * Whether a {@code write} or {@code prepareEnd} is under way or has failed. If so, {@code close} truncates the
     * file.
     */
    private boolean storing;

    SegmentByMapping(Journal journal, Disk disk, ZeroedAhead zeros, StaleBytes stale, int segmentBytes,
                     int maxRecordLength) {
        this.journal = journal;
        this.disk = disk;
        this.zeros = zeros;
        this.stale = stale;
        this.pages = new PagesAhead(disk, () -> stale.arePresent() ? 0 : zeros.cachedTo());
        this.segmentBytes = segmentBytes;
        // The appender takes a record as a whole.
        this.stepBytes = Math.max(STEP_BYTES, SegmentSpace.footprint(maxRecordLength));
    }

    @Override
    public int stepBytes() {
        return stepBytes;
    }

    @Override
    public void begin(Path file, int payload, int end) throws IOException {
        close();
        channel = disk.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        mapped = disk.map(channel, segmentBytes);
        disk.force(channel, true);
        lastWord = payload - WORD;
        storedTo = SegmentSpace.fileEnd(end);
        forcedTo = storedTo;
        unmappedTo = SegmentSpace.BEGIN;
        pages.begin(file, mapped);
        pages.check(journal.address(), lastWord, storedTo);
    }

    /**
     * Takes only whole framed records. It may wait for {@code zeros}. If storing them fails, {@code close} truncates
     * the file.
     */
    @Override
    public void write(ByteBuffer bytes, int position) throws IOException {
        if (!bytes.hasRemaining()) {
            return;
        }
        final int end = position + bytes.remaining();
        zeros.reach(end);
        storing = true;
        if (stale.arePresent()) {
            stale.blankUpTo(end);
        } else if (end - position >= BULK_BYTES) {
            // One system call brings in many pages, which the mapping would fault in one by one. The first and last
            // pages are left out: other batches force them too, and the kernel writes a large folio as a whole.
            stale.zeroPages(channel, BitUtil.align(position, PAGE), end / PAGE * PAGE);
        }
        fetchPages(position, end);
        append(bytes, position);
        frames.wrap(0, 0); // the caller may give its buffer back
        requireStored(bytes, position);
        if (end - position >= MANY_PAGES_BYTES) {
            journal.unmapPages(position, end);
        }
        storing = false;
        storedTo = end;
    }

    /** Loads the pages that Chronicle is about to touch, and throws if the disk cannot supply one. */
    private void fetchPages(int position, int end) throws IOException {
        if (!mapPages(0, WORD)) {
            read(0, WORD);
        }
        // The library clears 8 bytes behind a record.
        if (!mapPages(position, end + Long.BYTES) || lastWord / PAGE != position / PAGE) {
            read(lastWord, WORD);
        }
    }

    /** Returns false if the kernel has no such call, and throws where a store would fault. */
    private boolean mapPages(int from, int to) throws IOException {
        return disk.mapPages(channel, journal.address(), from, to);
    }

    /** Leaves {@code bytes} unconsumed. */
    private void append(ByteBuffer bytes, int position) throws IOException {
        frames.wrap(bytes, bytes.position(), bytes.remaining());
        int word = 0;
        while (word < frames.capacity()) {
            final int length = frames.getInt(word, ByteOrder.LITTLE_ENDIAN);
            lastWord = position + word;
            journal.append(frames, word + WORD, length, lastWord + WORD);
            word += SegmentSpace.footprint(length);
        }
    }

    /** Consumes {@code bytes}. */
    private void requireStored(ByteBuffer bytes, int position) throws IOException {
        final int limit = bytes.limit();
        int at = position;
        while (bytes.hasRemaining()) {
            final int length = Math.min(READ_BYTES, bytes.remaining());
            read(at, length);
            final int mismatch = found.mismatch(bytes.limit(bytes.position() + length));
            if (mismatch >= 0) {
                throw new IOException("what was stored at " + (at + mismatch) + " is not in the file");
            }
            bytes.position(bytes.limit()).limit(limit);
            at += length;
        }
    }

    private void read(int position, int length) throws IOException {
        found.clear().limit(length);
        while (found.hasRemaining()) {
            if (disk.read(channel, found, position + found.position()) < 0) {
                throw new EOFException("the file ends before " + (position + length));
            }
        }
        found.flip();
    }

    @Override
    public void writeAndForce(ByteBuffer bytes, int position) throws IOException {
        write(bytes, position);
        if (forcedTo < storedTo) {
            disk.forcePart(channel, mapped, forcedTo, storedTo);
            forcedTo = storedTo;
            unmapBehind();
            if (pages.countForce()) {
                pages.check(journal.address(), lastWord, storedTo);
            }
        }
    }

    /**
     * Removes the pages before the last record from the mapping, a step at a time. Chronicle's {@code munmap} at the
     * segment's end would otherwise remove them all, and hold the lock of the address space for milliseconds.
     */
    private void unmapBehind() {
        final int end = lastWord / UNMAP_BYTES * UNMAP_BYTES;
        if (end > unmappedTo) {
            journal.unmapPages(unmappedTo, end);
            unmappedTo = end;
        }
    }

    /**
     * Loads the page of the end marker. If the disk cannot supply it, this throws, and {@code close} truncates the
     * file.
     */
    @Override
    public void prepareEnd() throws IOException {
        storing = true;
        mapPages(storedTo, storedTo + WORD);
        read(storedTo, WORD);
        storing = false;
    }

    /**
     * Closes the file, which Chronicle must have left. After a failed store, it first truncates the file after the last
     * page with durable records.
     */
    @Override
    public void close() throws IOException {
        IoUtil.unmap(mapped);
        mapped = null;
        try (FileChannel open = channel) {
            channel = null;
            if (storing) {
                storing = false;
                // The cut is at a page boundary, because the file system would have to read a page to cut within it.
                disk.truncate(open, BitUtil.align(forcedTo, SegmentSpace.PAGE));
                disk.force(open, true);
            }
        }
    }
}
