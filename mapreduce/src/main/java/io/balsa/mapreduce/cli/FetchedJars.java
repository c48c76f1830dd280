package io.balsa.mapreduce.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.mapreduce.internal.Engine;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;

/** Keeps local copies of the jars that are given by URI, until the job has ended. */
final class FetchedJars implements AutoCloseable {
    private final Engine engine;
    private final Map<String, String> settings;
    private final List<Path> copies = new ArrayList<>();

    FetchedJars(Engine engine, Map<String, String> settings) {
        this.engine = engine;
        this.settings = settings;
    }

    /** Returns a local path with the jar's content. */
    String local(String jar) {
        if (Locations.isLocal(jar)) {
            return jar;
        }
        engine.missing().ifPresent(what -> {
            throw new RaftException(what);
        });
        try {
            final Path copy = Files.createTempDirectory("balsa-jar-").resolve(Path.of(jar).getFileName());
            copies.add(copy);
            engine.fetch(jar, copy, settings);
            return copy.toString();
        } catch (final IOException e) {
            throw new RaftException("jar " + jar + " cannot be fetched: " + Causes.of(e) + "; check java.io.tmpdir", e);
        }
    }

    @Override
    public void close() {
        for (final Path copy : copies) {
            try {
                Files.deleteIfExists(copy);
                Files.delete(copy.getParent());
            } catch (final IOException e) {
                Main.say("warning: " + copy.getParent() + " is left: " + Causes.of(e) + "; remove it");
            }
        }
    }
}
