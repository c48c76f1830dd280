package io.balsa.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Mounts;
import io.balsa.raft.shared.GuardedLogger;

/** Warns of a data directory that lies in memory. It has a logger of its own, which a benchmark can turn off. */
final class DataInMemory {
    private static final System.Logger LOGGER = GuardedLogger.of(DataInMemory.class);
    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs", "devtmpfs");

    private DataInMemory() {
    }

    /**
     * Checks {@code dir}, and also the folders for log and snapshots, which may be on other volumes.
     *
     * @param member the name that begins the log line
     */
    static void warnOf(String member, Path dir) {
        try {
            final String fileSystem = Mounts.typeOf(dir);
            warnOf(member, dir, fileSystem);
            for (final DataFolder folder : DataFolder.values()) {
                if (!IN_MEMORY.contains(fileSystem)) {
                    warnOf(member, folder.of(dir), Mounts.typeOf(folder.of(dir)), "the files in it");
                }
            }
        } catch (IOException | OutOfMemoryError e) {
            LOGGER.log(System.Logger.Level.DEBUG, member + ": the file system of " + dir + " is unknown", e);
        }
    }

    static void warnOf(String member, Path dir, String fileSystem) {
        warnOf(member, dir, fileSystem, "this member's log and vote");
    }

    private static void warnOf(String member, Path dir, String fileSystem, String lost) {
        if (IN_MEMORY.contains(fileSystem)) {
            LOGGER.log(System.Logger.Level.WARNING, member + ": " + dir + " is on " + fileSystem + ", which is memory: "
                + "a restart of the machine loses " + lost + "; keep data that matters on a disk");
        }
    }
}
