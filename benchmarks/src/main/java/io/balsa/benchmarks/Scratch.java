package io.balsa.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.agrona.IoUtil;

/** A directory on the disk to be measured, gone afterwards: under {@code -Dbalsa.bench.dir}, else the working one. */
public final class Scratch implements AutoCloseable {
    /** Where the scratch directory is made. */
    static final String BASE = "balsa.bench.dir";

    private final Path path;

    public Scratch() {
        try {
            path = Files.createTempDirectory(base(), "balsa-bench-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path base() {
        return Path.of(System.getProperty(BASE, ".")).toAbsolutePath();
    }

    public Path resolve(String name) {
        return path.resolve(name);
    }

    @Override
    public void close() {
        IoUtil.delete(path.toFile(), false);
    }
}
