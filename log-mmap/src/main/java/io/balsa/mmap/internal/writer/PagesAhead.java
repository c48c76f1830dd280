package io.balsa.mmap.internal.writer;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.function.IntSupplier;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentSpace;
import org.agrona.BitUtil;

/**
 * Drops the pages that a reader, such as a backup tool, has cached ahead of the mapped writer. Read-ahead brings them
 * in as large folios, and a force writes a dirty folio as a whole.
 *
 * <p>A look asks whether one page beyond the log's own is cached, so a log that nobody reads keeps its cache. All of
 * this is advice: it changes no byte, and a page that it drops is as one that the kernel has evicted. Belongs to the
 * log thread.
 */
final class PagesAhead {
    /** The number of forces from one look to the next. */
    static final int CHECK_FORCES = 32;
    /** As above, where the cache is hidden, or a drop has had no effect: on tmpfs, or on a reader's mapping. */
    static final int RARE_CHECK_FORCES = 1024;

    /** Where pages have 4 KiB. The kernel drops only the folios that lie wholly within a range. */
    private static final int LARGEST_FOLIO = 2 << 20;
    private static final int LARGEST_PAGE = 64 << 10;

    private final Disk disk;
    private final IntSupplier zerosEnd;
    private Path file;
    private MappedByteBuffer mapped;
    private int forcesLeft;
    /** Whether the last look found a reader's page. Its drop passed over folios that were being read or zeroed. */
    private boolean wasRead;

    /** @param zerosEnd tells where the zeros ahead end; 0 without any */
    PagesAhead(Disk disk, IntSupplier zerosEnd) {
        this.disk = disk;
        this.zerosEnd = zerosEnd;
    }

    /** Goes over to another segment. */
    void begin(Path segment, MappedByteBuffer segmentMapped) {
        file = segment;
        mapped = segmentMapped;
        wasRead = false;
    }

    /** Counts a force, and returns whether a look is due. */
    boolean countForce() {
        return --forcesLeft <= 0;
    }

    /**
     * Drops the cache from the folio in which the records end, if a reader has been there. Where the cache is hidden,
     * one may always have been. All records are durable.
     *
     * @param mapping  the address of the appender's mapping
     * @param lastWord where the last record begins
     * @param storedTo where it ends
     */
    void check(long mapping, int lastWord, int storedTo) {
        // The library clears 8 bytes behind a record.
        final int ownEnd = Math.max(storedTo + Long.BYTES, zerosEnd.getAsInt());
        final int probe = BitUtil.align(ownEnd, LARGEST_PAGE);
        if (disk.isCacheHidden()) {
            forcesLeft = RARE_CHECK_FORCES;
            if (ownEnd == storedTo + Long.BYTES) {
                drop(mapping, lastWord, storedTo, ownEnd);
            } else if (probe < mapped.capacity()) {
                disk.dropPages(file, mapping, probe, mapped.capacity()); // the zeros would have to be read again
            }
            return;
        }
        final boolean isRead = isForeign(probe);
        forcesLeft = CHECK_FORCES;
        if (isRead || wasRead) {
            drop(mapping, lastWord, storedTo, ownEnd);
            if (isRead && wasRead && isForeign(probe)) {
                forcesLeft = RARE_CHECK_FORCES;
            }
        }
        wasRead = isRead;
    }

    private void drop(long mapping, int lastWord, int storedTo, int ownEnd) {
        final int from = Math.max(SegmentSpace.BEGIN, storedTo / LARGEST_FOLIO * LARGEST_FOLIO);
        disk.dropPages(file, mapping, from, mapped.capacity());
        // The writer's own read of a missing page could start the read-ahead again.
        disk.loadPages(mapping, lastWord, ownEnd);
    }

    private boolean isForeign(int page) {
        // The zeros come last, since the preparer may reach the page meanwhile.
        return page < mapped.capacity() && disk.isCached(mapped, page) && zerosEnd.getAsInt() <= page;
    }
}
