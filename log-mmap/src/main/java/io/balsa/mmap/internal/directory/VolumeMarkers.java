package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Mounts;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;

/**
 * Notes which folders lead to mount points, for {@link DataFolder#requireVolume}. The marker on the volume comes first
 * and goes last, since the other one alone means that the volume is missing.
 */
public final class VolumeMarkers {
    private static final System.Logger LOGGER = GuardedLogger.of(VolumeMarkers.class);

    private VolumeMarkers() {
    }

    /** Updates the markers of a locked directory. It only logs a failure, since a full volume must not stop a start. */
    public static void update(Path dir, Disk disk) {
        for (final DataFolder folder : DataFolder.values()) {
            try {
                if (Mounts.isMountPoint(folder.of(dir))) {
                    set(folder.markerOnVolume(dir), disk);
                    set(folder.markerInDirectory(dir), disk);
                } else if (Files.exists(folder.markerOnVolume(dir))) { // the files were copied from their volume
                    erase(folder.markerInDirectory(dir), disk);
                    erase(folder.markerOnVolume(dir), disk);
                }
            } catch (IOException e) {
                LOGGER.log(System.Logger.Level.WARNING, "the volume of " + folder.of(dir) + " cannot be noted: "
                    + Causes.of(e) + "; a start without that volume would look like damage; check space and rights");
            }
        }
    }

    private static void set(Path marker, Disk disk) throws IOException {
        if (!Files.exists(marker, LinkOption.NOFOLLOW_LINKS)) {
            disk.open(marker, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE).close();
            disk.forceDirectory(marker.toAbsolutePath().getParent());
        }
    }

    private static void erase(Path marker, Disk disk) throws IOException {
        disk.delete(marker);
        disk.forceDirectory(marker.toAbsolutePath().getParent());
    }
}
