package io.balsa.mmap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

import io.balsa.mmap.MmapConfig.Writer;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.spi.Storage.Identity;

/** Both forms of a log's entries under both writers. */
public enum Form {
    MAPPED(Writer.MAPPED, false), CALLS(Writer.CALLS, false), MAPPED_BATCHES(Writer.MAPPED, true),
    BATCHES_BY_CALLS(Writer.CALLS, true);

    private final Writer writer;
    private final boolean hasBatches;

    Form(Writer writer, boolean hasBatches) {
        this.writer = writer;
        this.hasBatches = hasBatches;
    }

    /** Marks a directory as a log does that has reached the level of batches. */
    public static Path allowBatches(Path dir) {
        try (VoteFile votes = VoteFile.open(dir, RealDisk.REAL)) {
            votes.allowBatches();
            return dir;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Writer writer() {
        return writer;
    }

    public Path formatted(Path dir) {
        return formatted(dir, Directories.IDENTITY);
    }

    public Path formatted(Path dir, Identity identity) {
        MmapStorage.format(dir, identity);
        return hasBatches ? allowBatches(dir) : dir;
    }
}
