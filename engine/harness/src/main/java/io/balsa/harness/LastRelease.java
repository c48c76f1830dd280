package io.balsa.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds a build of the commit that {@code .ci/last-release} names, for tests that mix it with this version.
 *
 * @param root the release's checkout
 */
public record LastRelease(Path root) {
    private static final int NO_HISTORY = 69;

    /** Returns the commit. */
    public static String commit() throws IOException {
        return Files.readString(Jvm.inCheckout(".ci/last-release")).strip();
    }

    /** Builds the release, unless an earlier test has. Skips the test where the clone lacks the commit. */
    public static synchronized LastRelease build() throws IOException, InterruptedException {
        final Path dir = Path.of(System.getProperty("test.versions", "target"), commit()).toAbsolutePath();
        // Maven tests several modules at once, and a second build would delete the sources of the first.
        try (FileChannel lock = FileChannel.open(Files.createDirectories(dir).resolve("build.lock"),
            StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            final Exit build = Launch.of(Jvm.inCheckout(".ci/formats/build-version"), commit(), dir)
                .variable("JAVA_HOME", Jvm.HOME).run();
            assumeTrue(build.status() != NO_HISTORY,
                "this checkout lacks commit " + commit() + "; 'git fetch --unshallow' gets it");
            build.expect(0);
        }
        return new LastRelease(dir.resolve("source"));
    }

    /** Returns the store's runnable jar, which holds all libraries but {@code typed} and the test kit. */
    public Path storeJar() throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("kv/target"))) {
            return files.filter(file -> file.toString().endsWith("-all.jar")).findFirst().orElseThrow();
        }
    }

    /**
     * Returns a launch of {@link Jvm} with the release's libraries in place of this version's. The main class is a
     * test's, so it may use only the names that both have.
     */
    public Launch running(Launch todays) throws IOException {
        final Stream<String> others = Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*/target/(classes|[^/]*\\.jar)") || entry.contains("/harness/target/"));
        final String classPath = Stream.concat(
            Stream.of(root.resolve("engine/typed/target/classes").toString(), storeJar().toString()), others)
            .collect(Collectors.joining(File.pathSeparator));
        final List<String> words =
            todays.words().stream().map(word -> word.equals(Jvm.CLASS_PATH) ? classPath : word).toList();
        if (words.equals(todays.words())) {
            throw new IllegalArgumentException("the launch lacks this JVM's class path: " + todays);
        }
        return Launch.of(words);
    }
}
