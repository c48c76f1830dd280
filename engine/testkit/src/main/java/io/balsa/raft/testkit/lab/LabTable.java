package io.balsa.raft.testkit.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reports the figures of lab scenarios in {@code target/labs}: one file each, since tests run in several JVMs. */
public final class LabTable {
    private LabTable() {
    }

    /** Replaces the report of the scenario with this id. */
    public static void rewrite(String id, Object figures) {
        try {
            final Path folder = Files.createDirectories(Path.of("target", "labs"));
            Files.writeString(folder.resolve(id.replace('/', '-') + ".txt"), id + ": " + figures + "\n");
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
