package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;

/**
 * Keeps {@link Storage#founders} in the file {@code .founders}, as one line of store id, founders and checksum. The
 * name is hidden and the line names its store, for the reasons that {@link StoreMarker} gives.
 */
public final class FoundersFile {
    private static final String NAME = ".founders";
    private static final Pattern LINE = Pattern.compile("((\\p{XDigit}++) (" + MembersFile.ID_LIST + ")?) (\\w++)\n");

    private FoundersFile() {
    }

    /**
     * Returns the founders that were kept for this store, or an empty set.
     *
     * @throws RaftException when the file is damaged or cannot be read
     */
    public static Set<Integer> read(Path dir, long storeId, Disk disk) {
        final Path file = dir.resolve(NAME);
        try {
            final Matcher line = LINE.matcher(MembersFile.read(file, disk));
            if (!line.matches() || !line.group(4).equals(checksum(line.group(1)))) {
                throw new RaftException(file + " is damaged; move the whole directory away and rebuild the member, or"
                    + " remove the file if the group was founded only once");
            }
            final String ids = line.group(3);
            return ids != null && line.group(2).equals(Long.toHexString(storeId)) ? MembersFile.parseIds(ids)
                : Set.of();
        } catch (NoSuchFileException e) {
            return Set.of();
        } catch (IOException e) {
            throw MembersFile.unreadable(file, e);
        }
    }

    /** Writes the file durably. A crash leaves it whole or as it was. */
    public static void write(Path dir, long storeId, Set<Integer> ids, Disk disk) {
        final String text = Long.toHexString(storeId) + " " + MembersFile.formatIds(ids);
        MembersFile.write(dir, NAME, text + " " + checksum(text) + "\n", disk);
    }

    static String checksum(String text) {
        final CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(crc.getValue());
    }
}
