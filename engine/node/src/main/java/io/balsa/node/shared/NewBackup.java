package io.balsa.node.shared;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftException;

/** Gives a backup its name only once it is complete and durable. */
public final class NewBackup {
    /** Writes a backup to a temporary file; see {@link #create}. */
    @FunctionalInterface
    public interface Source<T> {
        /** Writes the file with {@link SnapshotCopy#write}, verifies it, and returns what the caller wants to know. */
        T writeTo(Path unfinished) throws IOException;
    }

    private NewBackup() {
    }

    /**
     * Creates the backup {@code file} atomically from what {@code source} writes. The source fills an empty temporary
     * file beside it, which only its owner may read. That file then durably gets the final name, and never replaces
     * another. After a failure the temporary file is deleted. Verifying the state is the source's task.
     *
     * @return what the source returned
     * @throws RaftException when the file exists or cannot be written. An existing file and a missing folder are
     *     detected before the source is called
     */
    public static <T> T create(Path file, Source<T> source) {
        final String exists = file + " exists; choose another name, or remove it";
        if (Files.exists(file)) {
            throw new RaftException(exists);
        }
        final Path folder = file.toAbsolutePath().getParent();
        if (folder != null && Files.notExists(folder)) {
            throw new RaftException(file + " cannot be written: there is no folder " + folder + "; make it first");
        }
        final Path unfinished = file.resolveSibling(file.getFileName() + "."
            + HexFormat.of().toHexDigits(new SecureRandom().nextLong()) + ".unfinished");
        try {
            final T result = source.writeTo(OwnerOnly.createFile(unfinished));
            SnapshotCopy.of(unfinished).publish(file);
            return result;
        } catch (FileAlreadyExistsException e) {
            throw new RaftException(exists, e);
        } catch (IOException e) {
            throw new RaftException(file + FileFailures.CANNOT_BE_WRITTEN
                + FileFailures.explain(e, "check the disk's space and rights"), e);
        } finally {
            deleteQuietly(unfinished);
        }
    }

    private static void deleteQuietly(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException | OutOfMemoryError e) {
            // A leftover file is harmless: its name ends in .unfinished, and no other backup writes to it.
        }
    }
}
