package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.raft.shared.GroupId;

/** Keeps a generation, its cluster id and a checksum in one line: in a member's directory, or as a tombstone. */
public final class GenerationFile {
    private GenerationFile() {
    }

    /** Returns the file in a member's directory. A group whose id follows from its name alone has none. */
    public static Path in(Path dir) {
        return dir.resolve(".generation");
    }

    /** Returns what the file says of the group {@code name}; empty if the file is missing, damaged or another's. */
    public static Optional<GroupId> read(Path file, String name, Disk disk) throws IOException {
        if (Files.notExists(file) || Files.isRegularFile(file.getParent())) {
            return Optional.empty();
        }
        final String line;
        try {
            line = MembersFile.read(file, disk);
        } catch (NoSuchFileException missing) { // notExists is also false when it fails
            return Optional.empty();
        }
        final String[] words = line.split(" ", -1);
        try {
            return words.length != 3 ? Optional.empty()
                : Optional.of(new GroupId(name, Long.parseLong(words[0]), HexFormat.fromHexDigitsToLong(words[1])))
                    .filter(id -> lineOf(id).equals(line));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /** Replaces the file atomically and durably. */
    public static void write(Path file, GroupId id, Disk disk) {
        MembersFile.write(file.getParent(), file.getFileName().toString(), lineOf(id), disk);
    }

    private static String lineOf(GroupId id) {
        final String numbers = id.generation() + " " + Long.toHexString(id.clusterId());
        final CRC32C checksum = new CRC32C();
        // The name counts too, since a wrong link or mount may lead to the directory of another group.
        checksum.update((id.name() + " " + numbers).getBytes(StandardCharsets.UTF_8));
        return numbers + " " + Long.toHexString(checksum.getValue()) + "\n";
    }
}
