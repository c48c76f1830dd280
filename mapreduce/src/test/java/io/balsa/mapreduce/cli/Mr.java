package io.balsa.mapreduce.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;

import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.wire.AccountKey;

/** {@code mapreduce/bin/mr} as a user runs it: a process of its own, from the jar that was built. */
final class Mr implements AutoCloseable {
    static final Path TODAYS = Path.of("bin/mr");

    private final Path out;
    private final Path err;
    private final Child process;
    private final Poll poll = new Poll(Duration.ofMillis(20), this::err);
    private final Set<ProcessHandle> workers = new HashSet<>();

    private Mr(Path launcher, Path dir, Map<String, String> variables, String... arguments) throws IOException {
        out = Files.createTempFile(dir, "mr", ".out");
        err = Files.createTempFile(dir, "mr", ".err");
        process = Launch.of(launcher).with(List.of(arguments)).variable("MR_JAVA", Jvm.JAVA)
            .variable(AccountKey.VARIABLE, TestKeys.folder()).variables(variables)
            .outputTo(out).errorsTo(err).start();
    }

    /** @param dir where its words are kept */
    static Mr start(Path dir, String... arguments) throws IOException {
        return startWith(TODAYS, dir, arguments);
    }

    /** Starts it through this launcher, which may be that of another version. */
    static Mr startWith(Path launcher, Path dir, String... arguments) throws IOException {
        return new Mr(launcher, dir, Map.of(), arguments);
    }

    /** Starts it and waits for its end. */
    static Mr run(Path dir, String... arguments) throws Exception {
        return run(dir, Map.of(), arguments);
    }

    static Mr run(Path dir, Map<String, String> variables, String... arguments) throws Exception {
        final Mr mr = new Mr(TODAYS, dir, variables, arguments);
        mr.awaitEnd();
        return mr;
    }

    /** A jar with a class and those in it. */
    static Path jarOf(Path jar, Class<?> outer) throws IOException {
        final List<Class<?>> classes = new ArrayList<>(Arrays.asList(outer.getDeclaredClasses()));
        classes.add(outer);
        try (JarOutputStream into = new JarOutputStream(Files.newOutputStream(jar))) {
            for (final Class<?> each : classes) {
                final String name = each.getName().replace('.', '/') + ".class";
                into.putNextEntry(new ZipEntry(name));
                try (InputStream from = each.getClassLoader().getResourceAsStream(name)) {
                    from.transferTo(into);
                }
            }
        }
        return jar;
    }

    boolean isAlive() {
        noteWorkers();
        return process.isAlive();
    }

    /** Returns its exit status. */
    int awaitEnd() {
        await(() -> !isAlive(), "it has not ended");
        return process.status();
    }

    void await(BooleanSupplier condition, String otherwise) {
        poll.until(() -> {
            noteWorkers();
            return condition.getAsBoolean();
        }, Poll.PATIENCE, otherwise);
    }

    void signal(String name) throws Exception {
        process.signal(name);
    }

    /** Sends SIGTERM; it may have ended already. */
    void terminate() {
        process.terminate();
    }

    int status() {
        return process.status();
    }

    /** Whether a worker process lives that it has started. */
    boolean leftWorkers() {
        return workers.stream().anyMatch(ProcessHandle::isAlive);
    }

    /** How many of them it was seen to start. */
    int workers() {
        return workers.size();
    }

    private void noteWorkers() {
        process.descendants().filter(each -> each.info().commandLine().orElse("").contains(" worker "))
            .forEach(workers::add);
    }

    String out() {
        return read(out);
    }

    String err() {
        return read(err);
    }

    @Override
    public void close() {
        process.close();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
