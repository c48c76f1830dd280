package io.balsa.mmap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.balsa.mmap.MmapConfig.Writer;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.spi.Storage.Identity;
import org.junit.jupiter.params.provider.Arguments;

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

    /** Returns each form for a log with threads, and the default one for a pooled log. */
    public static Stream<Arguments> withAndWithoutPools() {
        return Stream.concat(Stream.of(values()).map(form -> Arguments.of(form, false)),
            Stream.of(Arguments.of(MAPPED_BATCHES, true)));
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
