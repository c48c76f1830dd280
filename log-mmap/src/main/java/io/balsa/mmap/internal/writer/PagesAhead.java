package io.balsa.mmap.internal.writer;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.function.IntSupplier;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentSpace;
import org.agrona.BitUtil;

/**
 * Drops the pages that a reader, such as a backup tool, has cached ahead of the mapped writer. Read-ahead brings them
 * in as large folios, and a force writes a dirty folio as a whole. A <i>folio</i> is a group of pages that the kernel
 * caches as one. The log's own zeros are those of {@link ZeroedAhead}.
 *
 * <p>A check asks whether one page beyond the log's own is cached, so a log that nobody reads keeps its cache. All of
 * this is advice: it changes no byte, and a page that it drops is as one that the kernel has evicted. Belongs to the
 * log thread.
 */
final class PagesAhead {
    /** The number of forces between two checks. */
    static final int CHECK_FORCES = 32;
    /** The forces between two checks if the cache cannot be queried, or a drop had no effect, as on tmpfs. */
    static final int RARE_CHECK_FORCES = 1024;

    /** The largest folio with pages of 4 KiB. The kernel drops only folios that lie wholly within a range. */
    private static final int MAX_FOLIO_BYTES = 2 << 20;
    private static final int MAX_PAGE_BYTES = 64 << 10;

    private final Disk disk;
    private final IntSupplier zerosEnd;
    private Path file;
    private MappedByteBuffer mapped;
    private int forcesLeft;
    /** Whether the last check found a reader's page. Its drop skipped folios that were being read or zeroed. */
    private boolean wasRead;

    /** Creates the check. {@code zerosEnd} supplies the offset at which the log's own zeros end, or 0 without any. */
    PagesAhead(Disk disk, IntSupplier zerosEnd) {
        this.disk = disk;
        this.zerosEnd = zerosEnd;
    }

    void begin(Path segment, MappedByteBuffer segmentMapped) {
        file = segment;
        mapped = segmentMapped;
        wasRead = false;
    }

    /** Counts a force, and returns whether a {@link #check} is due. It stays due until that check has run. */
    boolean countForce() {
        return --forcesLeft <= 0;
    }

    /**
     * Drops the cached pages from the last record's folio on, if another reader has cached pages ahead. If the cache
     * cannot be queried, it assumes such a reader. The caller must have made all records durable.
     *
     * @param mapping  the address of the appender's mapping
     * @param lastWord the file offset of the last record's length word
     * @param storedTo the file offset at which that record ends
     */
    void check(long mapping, int lastWord, int storedTo) {
        // The library clears 8 bytes behind a record.
        final int ownEnd = Math.max(storedTo + Long.BYTES, zerosEnd.getAsInt());
        final int probe = BitUtil.align(ownEnd, MAX_PAGE_BYTES);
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

    /** Spares the header, and reloads the pages up to {@code ownEnd}, where the log's own records and zeros end. */
    private void drop(long mapping, int lastWord, int storedTo, int ownEnd) {
        final int from = Math.max(SegmentSpace.BEGIN, storedTo / MAX_FOLIO_BYTES * MAX_FOLIO_BYTES);
        disk.dropPages(file, mapping, from, mapped.capacity());
        // The writer's own read of a missing page could start the read-ahead again.
        disk.loadPages(mapping, lastWord, ownEnd);
    }

    /**
     * Returns whether the page at the offset {@code page} is cached although the log's own zeros have not reached it.
     */
    private boolean isForeign(int page) {
        // zerosEnd is read last, since the preparer may reach the page meanwhile.
        return page < mapped.capacity() && disk.isCached(mapped, page) && zerosEnd.getAsInt() <= page;
    }
}
