package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Committed;
import io.balsa.raft.spi.Storage.Standing;

/**
 * Keeps {@link Storage#committed} in the file {@code .committed}. The name is hidden, since older versions leave hidden
 * files alone. Losing the file loses no data, so a failure of the disk is only logged. Big endian:
 *
 * <pre>
 *  | storeId 8 | boot counter 8 | index 8 | term 8 | crc32c 4 |
 * </pre>
 *
 * <p>The note counts only in the run after the one that wrote it, and that run writes it again. An older version may
 * have emptied and refilled the log in a run between, and knows nothing of this file.
 */
public final class CommittedFile {
    private static final System.Logger LOGGER = GuardedLogger.of(CommittedFile.class);
    private static final String NAME = ".committed";
    private static final int CHECKED_BYTES = 4 * Long.BYTES;

    private final Path dir;
    private final long storeId;
    private final long bootCounter;
    private final Disk disk;
    private Optional<Committed> entry = Optional.empty();

    private CommittedFile(Path dir, long storeId, long bootCounter, Disk disk) {
        this.dir = dir;
        this.storeId = storeId;
        this.bootCounter = bootCounter;
        this.disk = disk;
    }

    /** Takes over the note of the run before, unless the directory has lost entries since. */
    public static CommittedFile open(Path dir, Storage.Identity identity, long bootCounter, Disk disk) {
        final CommittedFile file = new CommittedFile(dir, identity.storeId(), bootCounter, disk);
        peek(dir, identity, bootCounter - 1, disk).ifPresent(file::keep);
        return file;
    }

    /** Returns the note that the next start would take over, and writes nothing. */
    public static Optional<Committed> peek(Path dir, Storage.Identity identity, long lastBoot, Disk disk) {
        return identity.standing() == Standing.REBUILDING || identity.standing() == Standing.VOTE_LOST
            ? Optional.empty() : new CommittedFile(dir, identity.storeId(), lastBoot + 1, disk).read();
    }

    public Optional<Committed> entry() {
        return entry;
    }

    private Optional<Committed> read() {
        if (Files.notExists(dir.resolve(NAME))) {
            return Optional.empty();
        }
        final ByteBuffer found = ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES);
        try (FileChannel channel = disk.open(dir.resolve(NAME), StandardOpenOption.READ)) {
            while (found.hasRemaining() && disk.read(channel, found, found.position()) >= 0) {
                // until the end of the file
            }
        } catch (IOException e) {
            if (FileFailures.isOfProcess(e)) {
                throw MembersFile.unreadable(dir.resolve(NAME), e);
            }
            warn("read", e);
            return Optional.empty();
        }
        final Committed noted = new Committed(found.getLong(2 * Long.BYTES), found.getLong(3 * Long.BYTES));
        return found.flip().equals(content(bootCounter - 1, noted)) ? Optional.of(noted) : Optional.empty();
    }

    public void keep(Committed newest) {
        entry = Optional.of(newest);
        final boolean isNew = !Files.exists(dir.resolve(NAME));
        try (FileChannel channel = disk.open(dir.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            final ByteBuffer bytes = content(bootCounter, newest);
            while (bytes.hasRemaining()) {
                disk.write(channel, bytes, bytes.position());
            }
            disk.force(channel, true);
            if (isNew) {
                disk.forceDirectory(dir);
            }
        } catch (IOException e) {
            warn("written", e);
        }
    }

    private ByteBuffer content(long boot, Committed noted) {
        final ByteBuffer bytes = ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES)
            .putLong(storeId).putLong(boot).putLong(noted.index()).putLong(noted.term());
        final CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, CHECKED_BYTES);
        return bytes.putInt((int) crc.getValue()).flip();
    }

    private void warn(String verb, IOException e) {
        LOGGER.log(System.Logger.Level.WARNING, dir.resolve(NAME) + " cannot be " + verb + " (" + Causes.of(e)
            + "): until it has"
            + " a leader, a restarted node shows only its newest snapshot; "
            + FileFailures.advice(e, "check the disk's space and rights"));
    }
}
