package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

import io.balsa.raft.shared.GuardedLogger;

/**
 * Reserves space on a copy-on-write file system, for the writes that must succeed when the disk is full.
 *
 * <p>There every write takes space, also one over what a file holds already: a vote does, and so does a record that
 * shares a page with the one before. So a spare file of filler is kept beside the log. The first write that finds no
 * space deletes it and is done again. From then on the log refuses commands, and the space is left to votes, to what
 * was accepted before, and to what a new leader writes. When there is enough again the file is made anew.
 *
 * <p>File systems that write in place need none of this.
 */
public final class SpareSpace extends ForwardingDisk {
    private static final System.Logger LOGGER = GuardedLogger.of(SpareSpace.class);
    /** The name of the spare file, in the directory of a run (see {@code SegmentFiles}). */
    public static final String NAME = "spare";
    /** A single member's reserve is made for at least this many bytes of unwritten records. */
    public static final int SINGLE_TAIL_BYTES = 7 << 20;
    /** The default tail. The reserve must stay well below {@link #MARGIN}. */
    private static final int MAX_TAIL_BYTES = 16 << 20;
    private static final int WRITE_BYTES = 256 << 10;
    /** More than Chronicle Queue writes through its mappings when it begins, changes or leaves a segment. */
    private static final long ROOM = 1 << 20;
    /** The bytes that must be free beyond a new segment, or before the spare file is created again. */
    private static final long MARGIN = 32 << 20;

    private final long fileBytes;
    /** Whether {@code keep} has found a copy-on-write file system, and has created the spare file there. */
    private volatile boolean needed;
    private volatile boolean spent;
    private volatile Runnable wakeRenewer = () -> {};
    private Path file;

    public SpareSpace(Disk disk) {
        this(disk, SINGLE_TAIL_BYTES);
    }

    /** Sizes the reserve by what a log with at most {@code tailBytes} of unwritten records needs. */
    public SpareSpace(Disk disk, int tailBytes) {
        super(disk);
        fileBytes = Math.min(MAX_TAIL_BYTES, tailBytes) + ROOM;
    }

    /** Sets the callback that wakes the thread which calls {@link #renew}, once the reserve is spent. */
    public void setRenewCallback(Runnable wake) {
        wakeRenewer = wake;
    }

    /** Creates the spare file in {@code runDirectory}, if its file system copies on write. */
    public synchronized void keep(Path runDirectory) throws IOException {
        file = runDirectory.resolve(NAME);
        if (!writesInPlace(runDirectory)) {
            createSpareFile();
            needed = true;
        }
    }

    /**
     * Returns whether the spare file was deleted for its space and is not yet renewed. The log then refuses commands.
     */
    public boolean isSpent() {
        return spent;
    }

    /** Fills the file with random bytes, which a file system cannot compress. The file is not forced. */
    private void createSpareFile() throws IOException {
        final byte[] bytes = new byte[WRITE_BYTES];
        new SplittableRandom(file.hashCode()).nextBytes(bytes);
        try (FileChannel channel = open(file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
            for (int at = 0; at < fileBytes; at += WRITE_BYTES) {
                bytes[0]++; // makes the steps differ, against deduplication
                final ByteBuffer source = ByteBuffer.wrap(bytes);
                while (source.hasRemaining()) {
                    super.write(channel, source, at + source.position());
                }
            }
        } catch (IOException e) {
            delete(file);
            throw e;
        }
    }

    /** Spends the reserve and retries once, if the write seems to have failed for lack of space. */
    @Override
    public int write(FileChannel channel, ByteBuffer source, long position) throws IOException {
        try {
            return super.write(channel, source, position);
        } catch (IOException e) {
            if (!needed || usableBytes(file) >= MARGIN) {
                throw e;
            }
            spend();
            return super.write(channel, source, position);
        }
    }

    private synchronized void spend() throws IOException {
        if (!spent) {
            spent = true;
            delete(file);
            wakeRenewer.run();
            LOGGER.log(System.Logger.Level.WARNING, "the volume of " + file.getParent() + " is full; the log refuses "
                + "entries until " + (MARGIN >> 20) + " MiB are free, make space");
        }
    }

    /**
     * Does nothing unless a reserve is needed and fewer than {@link #ROOM} bytes are free. Then it spends the reserve,
     * or throws if that is spent already. It must precede Chronicle's writes through a mapping, where a page without
     * disk space ends the process.
     */
    public void requireRoom() throws IOException {
        if (!needed || usableBytes(file) >= ROOM) {
            return;
        }
        if (spent) {
            throw new IOException("less than " + ROOM + " bytes are free for " + file.getParent());
        }
        spend();
    }

    /**
     * Creates a spent spare file again if {@code MARGIN} bytes are free, and returns false while the reserve is still
     * spent. It swallows every failure, so that the caller can try again later.
     */
    public synchronized boolean renew() {
        try {
            if (spent && usableBytes(file) >= MARGIN) {
                createSpareFile();
                spent = false;
                LOGGER.log(System.Logger.Level.INFO, "there is space for the log again in " + file.getParent());
            }
        } catch (IOException | RuntimeException | Error full) {
            // The caller tries again later. If an error ended its thread, the log would stay full for ever.
        }
        return !spent;
    }

    /** Replaces a spare file that was removed or truncated from outside, or counts it as spent if space is short. */
    public synchronized void replaceIfLost() throws IOException {
        if (!needed || spent || !FileSpace.isLost(file, fileBytes)) {
            return;
        }
        if (usableBytes(file) < MARGIN) {
            spend();
            return;
        }
        createSpareFile();
        LOGGER.log(System.Logger.Level.WARNING, file + " was removed or cut short; the log has taken its space "
            + "again, so free space elsewhere");
    }

    /** Deletes the spare file when the log closes. */
    public synchronized void release() throws IOException {
        if (needed) {
            delete(file);
        }
    }

    /**
     * Preallocates a segment. With copy-on-write it requires twice {@code bytes} and {@link #MARGIN} to be free,
     * because every write of a page takes new space.
     */
    @Override
    public void preallocateIfRoom(Path segment, long bytes) throws IOException {
        if (!writesInPlace(segment.toAbsolutePath().getParent())) {
            final long usable = usableBytes(segment);
            if (usable < 2 * bytes + MARGIN) {
                throw new IOException(segment + ": " + usable + " bytes are free, " + (2 * bytes + MARGIN)
                    + " are needed on a file system that copies on write");
            }
        }
        super.preallocateIfRoom(segment, bytes);
    }
}
