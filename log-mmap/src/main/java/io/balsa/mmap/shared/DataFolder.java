package io.balsa.mmap.shared;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.StorageException;

/**
 * Names the two folders of a node's directory that may be mount points or symbolic links. Both may lead to one place,
 * so each has its own names for what it keeps there.
 */
public enum DataFolder {
    LOG("log"), SNAPSHOTS("snapshots");

    private final String fileName;

    DataFolder(String fileName) {
        this.fileName = fileName;
    }

    /** Returns this folder of a node's directory. */
    public Path of(Path dir) {
        return dir.resolve(fileName);
    }

    /** Returns whether the folder is a link or a mount point, which must keep its name and its files' volume. */
    public boolean isApart(Path dir) throws IOException {
        return Presence.isSymbolicLink(of(dir)) || Mounts.isMountPoint(of(dir));
    }

    /** Returns where a rebuild keeps the former files of a folder that {@link #isApart}. */
    public Path damaged(Path dir) {
        return of(dir).resolve("damaged-" + fileName);
    }

    /** Returns the empty file which says that the folder led to a mount point at the last start. */
    public Path markerInDirectory(Path dir) {
        return dir.resolve("." + fileName + "-volume");
    }

    /** Returns the empty file that tells the volume, or a copy of it, from the folder that its mount covers. */
    public Path markerOnVolume(Path dir) {
        return markerInDirectory(of(dir));
    }

    /** Does {@link #requireVolume} for both folders. */
    public static void requireVolumes(Path dir) {
        for (final DataFolder folder : values()) {
            folder.requireVolume(dir);
        }
    }

    /**
     * Refuses a dangling link, and a mount point without its volume. Either would pass for an empty folder.
     *
     * @throws StorageException which is no sign of damage: the files may all be on the volume
     */
    public void requireVolume(Path dir) {
        final Path folder = of(dir);
        try {
            if (Presence.isSymbolicLink(folder) && !Presence.isDirectory(folder)) {
                throw new StorageException(folder + " is a link to " + Files.readSymbolicLink(folder)
                    + ", where no folder can be reached; mount its volume and check its rights, or make that folder "
                    + "if the volume is new");
            }
            if (Presence.exists(markerInDirectory(dir)) && !Presence.exists(markerOnVolume(dir))
                && !Mounts.isMountPoint(folder)) {
                throw new StorageException(folder + " had a volume of its own, which is not mounted there; mount it, "
                    + "or delete " + markerInDirectory(dir) + " if that volume is gone for good");
            }
        } catch (IOException e) {
            throw new StorageException(folder + " cannot be read: "
                + FileFailures.explain(e, "check its volume and rights"), e);
        }
    }
}
