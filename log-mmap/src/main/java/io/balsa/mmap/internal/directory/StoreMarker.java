package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.spi.Storage;

/**
 * Notes a fact about a directory in a file of its own. The name is hidden, since older versions leave hidden files
 * alone. The file holds the store id, since {@code rm dir/*} leaves it for the next directory in this place.
 */
public enum StoreMarker {
    /** It was formatted to found a group, see {@link Storage#upgradesByItself}. */
    FOUNDER(".founder"),
    /** That group existed already, see {@link Storage#markSecondFounding}. */
    SECOND_FOUNDING(".second-founding"),
    /** It has taken the place of another directory for good, see {@link Storage#keepNaming}. */
    NAMED(".named"),
    /** Its member last ran with its state on disk, see {@link Storage#noteStateOnDisk}. */
    STATE_ON_DISK(".state-on-disk");

    private final String file;

    StoreMarker(String file) {
        this.file = file;
    }

    public Path path(Path dir) {
        return dir.resolve(file);
    }

    /** Writes and forces the file. The caller forces the directory. */
    public void write(Path dir, long storeId, Disk disk) throws IOException {
        try (FileChannel channel = disk.open(path(dir), StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            final ByteBuffer bytes = content(storeId);
            while (bytes.hasRemaining()) {
                disk.write(channel, bytes, bytes.position());
            }
            disk.force(channel, true);
        }
    }

    /** Removes the file durably, if there is one. */
    public void erase(Path dir, Disk disk) throws IOException {
        if (Presence.exists(path(dir)) && disk.delete(path(dir))) {
            disk.forceDirectory(dir);
        }
    }

    /** Returns whether the file exists and names this store. */
    public boolean names(Path dir, long storeId, Disk disk) throws IOException {
        try (FileChannel channel = disk.open(path(dir), StandardOpenOption.READ)) {
            final ByteBuffer expected = content(storeId);
            final ByteBuffer found = ByteBuffer.allocate(expected.remaining());
            while (found.hasRemaining() && disk.read(channel, found, found.position()) >= 0) {
                // until the end of the file
            }
            return found.flip().equals(expected);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static ByteBuffer content(long storeId) {
        return StandardCharsets.US_ASCII.encode(Long.toHexString(storeId) + "\n");
    }
}
