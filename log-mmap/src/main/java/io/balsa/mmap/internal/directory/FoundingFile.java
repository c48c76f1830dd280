package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Founding;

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

    /**
     * Returns what was kept for this store, or {@link Founding#UNKNOWN}.
     *
     * @throws RaftException when the file is damaged or cannot be read
     */
    public static Founding read(Path dir, long storeId, Disk disk) {
        final Path file = dir.resolve(NAME);
        try {
            final Matcher line = LINE.matcher(MembersFile.read(file, disk));
            if (!line.matches() || !line.group(7).equals(FoundersFile.checksum(line.group(1)))) {
                throw new RaftException(file + " is damaged; move the whole directory away and rebuild the member");
            }
            return number(line, 2) == storeId
                ? new Founding(number(line, 3), number(line, 4), number(line, 5), number(line, 6)) : Founding.UNKNOWN;
        } catch (NoSuchFileException e) {
            return Founding.UNKNOWN;
        } catch (IOException e) {
            throw MembersFile.unreadable(file, e);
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
