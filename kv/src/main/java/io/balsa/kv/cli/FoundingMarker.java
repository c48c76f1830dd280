package io.balsa.kv.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;

/**
 * Permits one empty directory to found a cluster. The marker is a file in that directory, so it is lost with the disk,
 * while a {@code --bootstrap} in a service's options would outlive the votes that the disk held.
 */
record FoundingMarker(Path dir) {
    /** Hidden, so that the directory still counts as empty. */
    private Path file() {
        return dir.resolve(".bootstrap");
    }

    /** Sets the marker, and returns false where the directory holds data. */
    boolean set() {
        if (!MmapStorage.isEmpty(dir)) {
            return false;
        }
        try {
            OwnerOnly.createDirectories(dir);
            Files.write(file(), new byte[0]);
        } catch (final IOException e) {
            throw unwritable(e);
        }
        clearIfUsed(); // a waiting node may have started meanwhile
        return true;
    }

    boolean isSet() {
        return Files.exists(file());
    }

    /** Removes the marker once the directory holds data: {@code rm DIR/*} would leave it behind. */
    void clearIfUsed() {
        if (isSet() && !MmapStorage.isEmpty(dir)) {
            clear();
        }
    }

    /**
     * Removes the marker if the node has its data at another place. Up to 1.1.0, {@code init} followed
     * {@code link/..} and the node did not. After the loss of that data, the node would come here and found a cluster.
     */
    void clearBeside(Path data, Consumer<String> out) {
        try {
            if (isSet() && !MmapStorage.isEmpty(data)) {
                clear();
            }
        } catch (final RaftException e) {
            out.accept("warning: remove " + file() + ", or this node founds a cluster once it has lost its data ("
                + e.getMessage() + ")");
        }
    }

    void clear() {
        try {
            Files.deleteIfExists(file());
        } catch (final IOException e) {
            throw unwritable(e);
        }
    }

    private RaftException unwritable(IOException e) {
        return new RaftException("directory " + dir + " cannot be written: " + Causes.of(e)
            + "; check its path and rights", e);
    }
}
