package io.balsa.mapreduce.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.SystemPaths;
import io.balsa.raft.shared.Trees;

/** Holds temporary copies of a job's jars and the job's loader in the process that submits the job. Any thread. */
public final class HeldJars implements AutoCloseable {
    /** By the paths of copies, which belong to one job only. */
    private static final Map<List<String>, JobLoader> LOADERS = new ConcurrentHashMap<>();

    private final Thread atExit = new Thread(this::removeCopies, "mr-remove-jars");
    private Optional<Path> folder = Optional.empty();
    private List<String> paths = List.of();

    private HeldJars() {
    }

    /**
     * Copies the jars, if there are any, and opens their loader.
     *
     * @throws IOException one line that names the jar
     */
    public static HeldJars of(List<String> jars) throws IOException {
        final HeldJars held = new HeldJars();
        if (!jars.isEmpty()) {
            try {
                held.copy(jars);
            } catch (final IOException | RuntimeException e) {
                held.close();
                throw e;
            }
        }
        return held;
    }

    private void copy(List<String> jars) throws IOException {
        try {
            folder = Optional.of(SystemPaths.absolute(Files.createTempDirectory("balsa-jars-")));
        } catch (final IOException e) {
            throw new IOException("the job's jars cannot be copied: " + Causes.of(e) + "; check java.io.tmpdir", e);
        }
        Runtime.getRuntime().addShutdownHook(atExit);
        paths = List.copyOf(new Copies(folder.get(), false).jars(jars));
        LOADERS.put(paths, JobLoader.open(paths));
    }

    /** Returns the loader that this process holds for exactly these jars. */
    public static Optional<ClassLoader> loaderOf(List<String> jars) {
        return Optional.ofNullable(LOADERS.get(jars));
    }

    /** Lets the loader of {@code jars}, if this process holds one, serve their {@code copies} as well. */
    public static void share(List<String> jars, List<String> copies) {
        Optional.ofNullable(LOADERS.get(jars)).ifPresent(loader -> LOADERS.put(List.copyOf(copies), loader));
    }

    /** Returns the paths of the copies. */
    public List<String> paths() {
        return paths;
    }

    /** Returns the job's loader, or the context loader for a job without jars. */
    public ClassLoader loader() {
        return loaderOf(paths).orElseGet(JobLoader::context);
    }

    @Override
    public void close() {
        try (JobLoader loader = LOADERS.get(paths)) {
            LOADERS.values().removeIf(held -> held == loader);
        } catch (final IOException e) {
            GuardedLogger.of(HeldJars.class).log(System.Logger.Level.WARNING, "a job's jar cannot be closed: "
                + Causes.of(e));
        }
        removeCopies();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (final IllegalStateException e) {
            // the process is ending
        }
    }

    private void removeCopies() {
        folder.ifPresent(Trees::deleteQuietly);
    }
}
