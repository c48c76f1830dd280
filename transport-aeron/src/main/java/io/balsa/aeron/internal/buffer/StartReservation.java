package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.shared.Threads;

/**
 * Holds the room for a driver's own files while the driver starts. Aeron insists on creating its control file, and
 * touches the mapped pages at once, so that file cannot be written beforehand. A stand-in of the same length is written
 * and deleted instead, and a marker file keeps the room: while it exists, other drivers wait with their start, and
 * their new logs leave that room free.
 *
 * <p>Other programs ignore the marker, so the caller must still expect an {@link InternalError} from Aeron.
 */
public final class StartReservation implements AutoCloseable {
    static final String MARKER = ".balsa-starting";
    /** With this much free, 85 drivers can start at once, so they need not take turns. */
    private static final long PLENTY = 1L << 30;
    /** The owner of an older marker was killed or stopped. */
    private static final long STALE_MS = 5_000;
    private static final long PAUSE_MS = 5;
    private static final long MAX_PAUSES = 2 * STALE_MS / PAUSE_MS;

    private final BufferDirectory directory;
    private final Space space;
    private final Path marker;
    private boolean ownsMarker;

    public StartReservation(BufferDirectory directory, Space space) {
        this.directory = directory;
        this.space = space;
        marker = directory.place().resolve(MARKER);
    }

    /** Returns the bytes that a starting driver is about to take in a place. */
    static long heldIn(Path place) {
        final Path marker = place.resolve(MARKER);
        return Files.exists(marker, LinkOption.NOFOLLOW_LINKS) && !isStale(marker) ? BufferPlan.DRIVER_FILES : 0;
    }

    /** Waits for this driver's turn, and returns whether the room is there. If so, the private folder exists. */
    public boolean acquire() throws IOException {
        if (space.freeBytes(directory.place()) < PLENTY) {
            for (int pauses = 0; pauses < MAX_PAUSES && fits() && !takeTurn(); pauses++) {
                Threads.pause(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
            }
        }
        if (!fits()) {
            return false;
        }
        directory.make();
        final Path standIn = Files.createFile(directory.path().resolve("reserved"));
        space.reserve(standIn, 0, BufferPlan.DRIVER_FILES);
        Files.delete(standIn);
        return true;
    }

    private boolean fits() {
        return space.freeBytes(directory.place()) >= directory.plan().total();
    }

    /** Returns whether the wait is over. The marker is never opened, since any account may have made it. */
    private boolean takeTurn() {
        try {
            if (isStale(marker)) {
                Files.deleteIfExists(marker);
            }
            Files.createFile(marker);
            ownsMarker = true;
            return true;
        } catch (FileAlreadyExistsException taken) {
            return false;
        } catch (IOException e) {
            return true; // the stale marker is another account's, or the next step finds the place unusable
        }
    }

    private static boolean isStale(Path marker) {
        try {
            final long madeMs = Files.getLastModifiedTime(marker, LinkOption.NOFOLLOW_LINKS).toMillis();
            return Math.abs(System.currentTimeMillis() - madeMs) > STALE_MS;
        } catch (IOException missing) {
            return false;
        }
    }

    @Override
    public void close() {
        if (ownsMarker) {
            ownsMarker = false;
            marker.toFile().delete();
        }
    }
}
