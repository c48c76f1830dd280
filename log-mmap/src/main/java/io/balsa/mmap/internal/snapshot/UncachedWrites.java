package io.balsa.mmap.internal.snapshot;

import java.io.IOException;
import java.nio.channels.FileChannel;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.FileSpace;
import io.balsa.mmap.internal.disk.ForwardingDisk;

/**
 * Takes a growing file out of the page cache after each force, apart from its first {@link #CACHED_BYTES}. Most
 * snapshots are never read, and the next step can use the memory of the last one.
 *
 * <p>A cached snapshot would take fresh memory for each step, and free it all at its deletion. A virtual machine that
 * returns free memory to its host pays for both: a fresh page triples the writer's CPU time, and the disk stops for up
 * to a tenth of a second while the host takes pages back.
 */
final class UncachedWrites extends ForwardingDisk {
    /** A snapshot of up to this length stays in the cache as a whole. */
    static final int CACHED_BYTES = 8 << 20;

    UncachedWrites(Disk disk) {
        super(disk);
    }

    @Override
    public void force(FileChannel channel, boolean metaData) throws IOException {
        super.force(channel, metaData);
        // The next write would have to read a partly filled last page again.
        final long end = channel.size() / FileSpace.PAGE * FileSpace.PAGE;
        if (end > CACHED_BYTES) {
            dropCache(channel, CACHED_BYTES, end); // with what an earlier call had to leave, such as a folio at its end
        }
    }
}
