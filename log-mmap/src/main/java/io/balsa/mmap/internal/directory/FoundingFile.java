package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Founding;
import io.balsa.raft.spi.StorageException;

/**
 * Keeps {@link Storage#founding} in the file {@code .founding}, as one line of hexadecimal numbers: the store id, the
 * components of {@link Founding}, and a checksum. The name is hidden and the line names its store, for the reasons that
 * {@link StoreMarker} gives.
 */
public final class FoundingFile {
    private static final String NAME = ".founding";
    private static final Pattern LINE = Pattern.compile("(" + "(\\p{XDigit}{1,16}) ".repeat(5) + ")(\\w++)\n");

    private FoundingFile() {
    }

    public static Path path(Path dir) {
        return dir.resolve(NAME);
    }

    /**
     * Returns what was kept for this store, or {@link Founding#UNKNOWN}.
     *
     * @throws LogCorruptException when the file is damaged
     * @throws RaftException when it cannot be read
     */
    public static Founding read(Path dir, long storeId, Disk disk) {
        final Path file = path(dir);
        try {
            final Matcher line = LINE.matcher(MembersFile.read(file, disk));
            if (!line.matches() || !line.group(7).equals(FoundersFile.checksum(line.group(1)))) {
                throw new LogCorruptException(file + " is damaged; start this node with BalsaNode.rebuild(true), so"
                    + " that its peers restore it");
            }
            return number(line, 2) == storeId
                ? new Founding(number(line, 3), number(line, 4), number(line, 5), number(line, 6)) : Founding.UNKNOWN;
        } catch (NoSuchFileException e) {
            return Founding.UNKNOWN;
        } catch (IOException e) {
            throw MembersFile.unreadable(file, e);
        }
    }

    /** Returns what {@link #read} does, or empty if the file is damaged. */
    public static Optional<Founding> readIfSound(Path dir, long storeId, Disk disk) {
        try {
            return Optional.of(read(dir, storeId, disk));
        } catch (LogCorruptException damaged) {
            return Optional.empty();
        } catch (StorageException unreadable) {
            FileFailures.rethrowUnlessDamage(unreadable);
            return Optional.empty();
        }
    }

    /**
     * Durably drops the first state from the note of a directory that was emptied, since it holds that state no more.
     * The id stays, so that the member is rebuilt from its own group alone. A damaged note goes as a whole.
     */
    public static void forgetFirstState(Path dir, long storeId, Disk disk) throws IOException {
        if (!Presence.exists(path(dir))) {
            return;
        }
        final long id = readIfSound(dir, storeId, disk).orElse(Founding.UNKNOWN).id();
        if (id != Membership.NO_FOUNDING) {
            write(dir, storeId, new Founding(id, 0, 0, 0), disk);
        } else if (disk.delete(path(dir))) {
            disk.forceDirectory(dir);
        }
    }

    private static long number(Matcher line, int group) {
        return Long.parseUnsignedLong(line.group(group), 16);
    }

    /** Writes the file durably. A crash leaves it whole or as it was. */
    public static void write(Path dir, long storeId, Founding founding, Disk disk) {
        final StringBuilder text = new StringBuilder();
        for (final long number : new long[] {storeId, founding.id(), founding.firstIndex(), founding.firstHash(),
            founding.firstChecksum()}) {
            text.append(Long.toHexString(number)).append(' ');
        }
        MembersFile.write(dir, NAME, text + FoundersFile.checksum(text.toString()) + "\n", disk);
    }
}
