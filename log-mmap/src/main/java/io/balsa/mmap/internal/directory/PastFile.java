package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;

/**
 * Keeps {@link Storage#past} in the file {@code .past}. It is overwritten in place and never forced: the page cache
 * outlasts {@code kill -9}, an older record is still true, and a torn one is ignored. Big endian:
 *
 * <pre>
 *  | storeId 8 | boot counter 8 | length 2 | record | crc32c 4 | the rest of a longer record |
 * </pre>
 *
 * <p>Each start passes the record on to its boot counter before it raises that, so a start that fails loses nothing. A
 * directory that 1.7.0 has run since has a later counter, which voids the record: that run may have repaired the state
 * by a replay.
 */
public final class PastFile {
    private static final String NAME = ".past";
    private static final int LENGTH_AT = 2 * Long.BYTES;
    private static final int HEAD_BYTES = LENGTH_AT + Character.BYTES;
    private static final int MAX_BYTES = 4096;

    private final Path dir;
    private final long storeId;
    private final long bootCounter;
    private final Disk disk;
    private volatile byte[] record = {};

    private PastFile(Path dir, long storeId, long bootCounter, Disk disk) {
        this.dir = dir;
        this.storeId = storeId;
        this.bootCounter = bootCounter;
        this.disk = disk;
    }

    /** Takes over the record, unless it is missing, torn or unreadable. {@code bootCounter} is the coming run's. */
    public static PastFile open(Path dir, long storeId, long bootCounter, Disk disk) {
        final PastFile file = new PastFile(dir, storeId, bootCounter, disk);
        final byte[] found = file.read();
        try {
            if (found.length > 0) {
                file.keep(found);
            }
        } catch (StorageException e) {
            // The record still serves this run, whose next write reports the failure.
        }
        return file;
    }

    /** Returns the record that the next start would take over, and writes nothing. */
    public static byte[] peek(Path dir, long storeId, long lastBoot, Disk disk) {
        return new PastFile(dir, storeId, lastBoot + 1, disk).read();
    }

    public byte[] record() {
        return record.clone();
    }

    private byte[] read() {
        final Path file = dir.resolve(NAME);
        final ByteBuffer found = ByteBuffer.allocate(MAX_BYTES);
        try {
            if (Presence.exists(file)) {
                try (FileChannel channel = disk.open(file, StandardOpenOption.READ)) {
                    while (found.hasRemaining() && disk.read(channel, found, found.position()) >= 0) {
                        // until the end of the file
                    }
                }
            }
        } catch (IOException e) {
            if (FileFailures.isOfProcess(e)) {
                throw MembersFile.unreadable(file, e);
            }
            return new byte[0];
        }
        final int length = Math.min(found.getChar(LENGTH_AT), MAX_BYTES - HEAD_BYTES - Integer.BYTES);
        final byte[] stored = Arrays.copyOfRange(found.array(), HEAD_BYTES, HEAD_BYTES + length);
        final boolean isPassedOn = found.getLong(Long.BYTES) == bootCounter;
        final ByteBuffer expected = content(isPassedOn ? bootCounter : bootCounter - 1, stored);
        return found.position() >= expected.limit() && found.slice(0, expected.limit()).equals(expected) ? stored
            : new byte[0];
    }

    /** Replaces the record. With no bytes it deletes the file durably. */
    public void keep(byte[] newest) {
        record = newest.clone();
        try {
            if (newest.length == 0) {
                delete(dir, disk);
                return;
            }
            try (FileChannel channel =
                disk.open(dir.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                final ByteBuffer bytes = content(bootCounter, newest);
                while (bytes.hasRemaining()) {
                    disk.write(channel, bytes, bytes.position());
                }
            }
        } catch (IOException e) {
            throw new StorageException(dir.resolve(NAME) + " cannot be changed: "
                + FileFailures.explain(e, "check the disk's space and rights"), e);
        }
    }

    /** Deletes the file durably, if there is one. */
    public static void delete(Path dir, Disk disk) throws IOException {
        if (Presence.exists(dir.resolve(NAME)) && disk.delete(dir.resolve(NAME))) {
            disk.forceDirectory(dir);
        }
    }

    private ByteBuffer content(long boot, byte[] stored) {
        final ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + stored.length + Integer.BYTES)
            .putLong(storeId).putLong(boot).putChar((char) stored.length).put(stored);
        final CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) crc.getValue()).flip();
    }
}
