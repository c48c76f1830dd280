package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.spi.RaftException;

/** Names and reads the files in {@code folder}, each of which holds the last deleted generation of a group. */
public record Tombstones(Path folder, Disk disk) {
    /** No name of a group has a plus sign. */
    private static final String REMOVING = "+removing";
    private static final String REMOVED = "+removed";

    /** Returns the tombstone that stands while the group's files are removed. */
    public Path removing(String name) {
        return folder.resolve(name + REMOVING);
    }

    /** Returns the tombstone that stays afterwards. */
    public Path removed(String name) {
        return folder.resolve(name + REMOVED);
    }

    /** Returns the names of the groups that have a tombstone, the oldest first. */
    public List<String> names() throws IOException {
        final Map<String, FileTime> times = new HashMap<>();
        if (!Files.notExists(folder)) {
            for (final Path file : disk.list(folder, "*{" + REMOVING + "," + REMOVED + "}")) {
                times.put(file.getFileName().toString().split("\\+", -1)[0], Files.getLastModifiedTime(file));
            }
        }
        return times.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
    }

    /** Returns the generation whose removal is under way or was cut short. Throws if its tombstone is damaged. */
    public Optional<GroupId> unfinished(String name) throws IOException {
        return read(removing(name), name);
    }

    /** Returns the last generation whose removal is complete. Throws if its tombstone is damaged. */
    public Optional<GroupId> finished(String name) throws IOException {
        return read(removed(name), name);
    }

    private Optional<GroupId> read(Path file, String name) throws IOException {
        final Optional<GroupId> found = GenerationFile.read(file, name, disk);
        if (found.isEmpty() && Presence.exists(file)) {
            throw new RaftException("the tombstone " + file + " is damaged; remove it, and call BalsaHost.delete again"
                + " with the last deleted generation of group " + name);
        }
        return found;
    }
}
