package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

import io.balsa.raft.spi.GuardedLogger;

/**
 * Keeps some space of a file system that copies on write, for what must be written when others have filled it.
 *
 * <p>There every write takes space, also one over what a file holds already: a vote does, and so does a record that
 * shares a page with the one before. So a file without meaning is kept beside the log. The first write that finds no
 * space deletes it and is done again. From then on the log refuses commands, and the space is left to votes, to what
 * was accepted before, and to what a new leader writes. When there is enough again the file is made anew.
 *
 * <p>File systems that write in place need none of this.
 */
public final class SpareSpace extends ForwardingDisk {
    private static final System.Logger LOGGER = GuardedLogger.of(SpareSpace.class);
    /** Of the file, in the directory of a run. */
    public static final String NAME = "spare";
    private static final int BYTES = 8 << 20;
    private static final int STEP = 256 << 10;
    /** More than Chronicle Queue writes through its mappings when it begins, changes or leaves a segment. */
    private static final long ROOM = 1 << 20;
    /** What is left free beside a segment that is allocated, so that the space that is spared stays spared. */
    private static final long MARGIN = 4L * BYTES;

    private final long fileBytes;
    private volatile boolean needed;
    private volatile boolean spent;
    private volatile Runnable wakeRenewer = () -> {};
    private Path file;

    public SpareSpace(Disk disk) {
        this(disk, BYTES);
    }

    /** Keeps less space for a log that accepts only so many bytes before they are written. */
    public SpareSpace(Disk disk, int tailBytes) {
        super(disk);
        fileBytes = Math.min(BYTES, tailBytes + ROOM);
    }

    /** Names what wakes the caller of {@link #renew}. */
    public void renewer(Runnable wake) {
        wakeRenewer = wake;
    }

    /** Makes the file, if this file system needs it. */
    public synchronized void keep(Path runDirectory) throws IOException {
        file = runDirectory.resolve(NAME);
        if (!writesInPlace(runDirectory)) {
            make();
            needed = true;
        }
    }

    /** Whether the space was needed, and has not been made up for: the log must take no commands. */
    public boolean isSpent() {
        return spent;
    }

    /** With bytes that no file system can compress, or it would keep less. */
    private void make() throws IOException {
        final byte[] bytes = new byte[STEP];
        new SplittableRandom(file.hashCode()).nextBytes(bytes);
        try (FileChannel channel = open(file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
            for (int at = 0; at < fileBytes; at += STEP) {
                bytes[0]++; // nor store a part only once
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

    /** To be called before the library writes through a mapping, where a page without space ends the process. */
    public void requireRoom() throws IOException {
        if (!needed || usableBytes(file) >= ROOM) {
            return;
        }
        if (spent) {
            throw new IOException("less than " + ROOM + " bytes are free for " + file.getParent());
        }
        spend();
    }

    /** Makes the file anew if there is enough space again; false if not. */
    public synchronized boolean renew() {
        try {
            if (spent && usableBytes(file) >= MARGIN) {
                make();
                spent = false;
                LOGGER.log(System.Logger.Level.INFO, "there is space for the log again in " + file.getParent());
            }
        } catch (IOException | RuntimeException | Error full) {
            // it will be tried again; were its thread to end, the log would be full for ever
        }
        return !spent;
    }

    /** Makes the file anew if somebody has removed it or cut it short. Without room for that, the space is spent. */
    public synchronized void replaceIfLost() throws IOException {
        if (!needed || spent || !FileSpace.isLost(file, fileBytes)) {
            return;
        }
        if (usableBytes(file) < MARGIN) {
            spend();
            return;
        }
        make();
        LOGGER.log(System.Logger.Level.WARNING, file + " was removed or cut short; the log has taken its space "
            + "again, so free space elsewhere");
    }

    /** Gives the space back at the end. */
    public synchronized void release() throws IOException {
        if (needed) {
            delete(file);
        }
    }

    /** A segment takes its space twice here: each of its pages is written anew with the next record. */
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
