package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;

import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds and tests the examples as a user would: outside the checkout, with another Maven, against the jars and poms of
 * this build. Its local repository links to the user's for all groups but {@code io.balsa}.
 */
class ExampleIT {
    private static final Path ROOT = Path.of("../..");
    private static final String VERSION = System.getProperty("balsa.version");
    private static final List<String> LIBRARIES =
        List.of("engine", "log-mmap", "transport-aeron", "engine/node", "engine/typed", "engine/testkit");

    @TempDir
    private Path project;
    @TempDir
    private Path repository;
    private final List<Path> links = new ArrayList<>();

    @Test
    @Tag("slow")
    void aPlainMavenProjectBuildsAndRuns() throws IOException, InterruptedException {
        final String said =
            build("engine/example", Stream.concat(LIBRARIES.stream(), Stream.of("engine/client")).toList(), "test");
        assertTrue(said.contains("Tests run: 133, Failures: 0, Errors: 0, Skipped: 0"), said);
    }

    @Test
    @Tag("spring")
    void aSpringBootServiceBuildsAndRuns() throws IOException, InterruptedException {
        final String said = build("engine/example/spring",
            Stream.concat(LIBRARIES.stream(), Stream.of("engine/monitor")).toList(), "verify");
        assertTrue(said.contains("Tests run: 15, Failures: 0, Errors: 0, Skipped: 0"), said);
        assertTrue(said.lines().anyMatch(line -> line.matches(".*Tests run: 3, .*Skipped: 0, .*PodsIT")), said);
        assertFalse(said.contains("Chronicle Software") || said.contains("chronicle.software"), said);
    }

    @Test
    @Tag("rocksdb")
    void aBankOnRocksDbBuildsAndRuns() throws IOException, InterruptedException {
        final String said = build("engine/example/rocksdb", LIBRARIES, "test");
        assertTrue(said.contains("Tests run: 14, Failures: 0, Errors: 0"), said); // one of them needs root
    }

    /** Prints the times of restarts with a state on disk. */
    @Test
    @Tag("rocksdb")
    @EnabledIfSystemProperty(named = "state.mib", matches = "[1-9]\\d*")
    void restartsAreMeasured() throws IOException, InterruptedException {
        final String said = build("engine/example/rocksdb", LIBRARIES, "test", "-Dtest=RestartFigures",
            "-Dstate.mib=" + System.getProperty("state.mib"), "-Ddata=" + Path.of("target").toAbsolutePath());
        final List<String> table = said.lines().filter(line -> line.startsWith("|")).toList();
        assertFalse(table.isEmpty(), said);
        table.forEach(System.out::println);
    }

    private String build(String example, List<String> libraries, String... arguments)
        throws IOException, InterruptedException {
        try {
            link(Path.of(System.getProperty("outer.repository")), repository, "io");
            link(Path.of(System.getProperty("outer.repository"), "io"), repository.resolve("io"), "balsa");
            installAll(libraries);
            copy(ROOT.resolve(example));
            return maven(arguments);
        } finally {
            for (final Path link : links) {
                Files.delete(link);
            }
        }
    }

    private void link(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> groups = Files.list(from)) {
            for (final Path group : groups.filter(one -> !one.endsWith(except)).toList()) {
                links.add(Files.createSymbolicLink(to.resolve(group.getFileName()), group.toAbsolutePath()));
            }
        }
    }

    private void installAll(List<String> libraries) throws IOException {
        install(ROOT.resolve("pom.xml"), "balsa", ".pom");
        install(ROOT.resolve("engine/bom/pom.xml"), "bom", ".pom");
        for (final String library : libraries) {
            final Path module = ROOT.resolve(library);
            final String name = module.getFileName().toString();
            final Path jar = module.resolve("target/" + name + "-" + VERSION + ".jar");
            try (JarFile content = new JarFile(jar.toFile())) {
                assertNotNull(content.getEntry("META-INF/LICENSE"), jar + " has the licence");
            }
            install(module.resolve("pom.xml"), name, ".pom");
            install(jar, name, ".jar");
        }
    }

    private void install(Path file, String name, String suffix) throws IOException {
        final Path folder = Files.createDirectories(repository.resolve(Path.of("io", "balsa", name, VERSION)));
        Files.copy(file, folder.resolve(name + "-" + VERSION + suffix));
    }

    private void copy(Path example) throws IOException {
        Files.copy(example.resolve("pom.xml"), project.resolve("pom.xml"));
        try (Stream<Path> sources = Files.walk(example.resolve("src"))) {
            for (final Path source : sources.toList()) {
                Files.copy(source, project.resolve(example.relativize(source)));
            }
        }
    }

    private String maven(String... arguments) throws IOException, InterruptedException {
        final Launch maven = Launch.of(System.getProperty("outer.maven") + "/bin/mvn", "-B",
            "-Dmaven.repo.local=" + repository).with(List.of(arguments)).in(project).variable("JAVA_HOME", Jvm.HOME)
            .variable("JDK_JAVA_OPTIONS", Jvm.QUICK_START + " " + System.getProperty("outer.trust"));
        if ("offline=true".equals(System.getProperty("outer.mode"))) {
            maven.with("--offline");
        }
        if (Files.isRegularFile(Path.of(System.getProperty("outer.settings", "")))) {
            maven.with("--settings", System.getProperty("outer.settings"));
        }
        final Path log = project.resolve("maven.log");
        try (Child build = maven.outputTo(log).start()) {
            final boolean succeeded = build.endsWithin(Poll.PATIENCE.multipliedBy(10)) && build.status() == 0;
            final String said = Files.readString(log);
            assertTrue(succeeded, said);
            return said;
        }
    }
}
