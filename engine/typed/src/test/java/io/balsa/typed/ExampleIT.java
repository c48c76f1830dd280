package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds and tests the example as a user would: outside the checkout, with another Maven, against the jars and poms of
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
    void aPlainMavenProjectBuildsAndRuns() throws IOException, InterruptedException {
        try {
            link(Path.of(System.getProperty("outer.repository")), repository, "io");
            link(Path.of(System.getProperty("outer.repository"), "io"), repository.resolve("io"), "balsa");
            installAll();
            copyExample();
            final String said = maven();
            assertTrue(said.contains("Tests run: 5, Failures: 0, Errors: 0, Skipped: 0"), said);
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

    private void installAll() throws IOException {
        install(ROOT.resolve("pom.xml"), "balsa", ".pom");
        install(ROOT.resolve("engine/bom/pom.xml"), "bom", ".pom");
        for (final String library : LIBRARIES) {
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

    private void copyExample() throws IOException {
        final Path example = ROOT.resolve("engine/example");
        Files.copy(example.resolve("pom.xml"), project.resolve("pom.xml"));
        try (Stream<Path> sources = Files.walk(example.resolve("src"))) {
            for (final Path source : sources.toList()) {
                Files.copy(source, project.resolve(example.relativize(source)));
            }
        }
    }

    private String maven() throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(
            List.of(System.getProperty("outer.maven") + "/bin/mvn", "-B", "-Dmaven.repo.local=" + repository, "test"));
        if ("offline=true".equals(System.getProperty("outer.mode"))) {
            command.add("--offline");
        }
        if (Files.isRegularFile(Path.of(System.getProperty("outer.settings", "")))) {
            command.addAll(List.of("--settings", System.getProperty("outer.settings")));
        }
        final Path log = project.resolve("maven.log");
        final ProcessBuilder builder = new ProcessBuilder(command).directory(project.toFile())
            .redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        final Process process = builder.start();
        try {
            final boolean succeeded = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
            final String said = Files.readString(log);
            assertTrue(succeeded, said);
            return said;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
