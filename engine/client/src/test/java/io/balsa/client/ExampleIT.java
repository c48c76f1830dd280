package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.harness.Child;
import io.balsa.harness.Exit;
import io.balsa.harness.IntendedBreak;
import io.balsa.harness.Jvm;
import io.balsa.harness.LastRelease;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @AfterEach
    void unlink() throws IOException {
        for (final Path link : links) {
            Files.delete(link);
        }
    }

    @Test
    @Tag("slow")
    void aPlainMavenProjectBuildsAndRuns() throws IOException, InterruptedException {
        final String said = build("engine/example",
            Stream.concat(LIBRARIES.stream(), Stream.of("engine/client")).toList(), "test", "-DforkCount=2");
        assertTrue(said.contains("Tests run: 158, Failures: 0, Errors: 0, Skipped: 0"), said);
    }

    /** The project imports no BOM of JUnit, so nothing aligns the versions of JUnit's parts. */
    @ParameterizedTest
    @ValueSource(strings = {"5.13.4", "6.1.3"})
    @Tag("slow")
    void theTestKitWorksWithTheProjectsOwnJUnit(String version) throws IOException, InterruptedException {
        prepare(ROOT.resolve("engine/example"), Stream.concat(LIBRARIES.stream(), Stream.of("engine/client")).toList());
        final Path pom = project.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replace("\n  </dependencies>", """
            <dependency>
              <groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId>
              <version>%s</version><scope>test</scope>
            </dependency></dependencies>""".formatted(version)));

        final String said = maven("test", "-Dtest=LocksTest,LimitsTest").expect(0).output();
        assertTrue(said.matches("(?s).*Tests run: [1-9]\\d+, Failures: 0, Errors: 0, Skipped: 0\n.*"), said);
        assertTrue(Files.readString(project.resolve("target/surefire-reports/TEST-limits.LimitsTest.xml"))
            .contains("junit-jupiter-engine-" + version + ".jar"));
    }

    @Test
    @Tag("spring")
    void aSpringBootServiceBuildsAndRuns() throws IOException, InterruptedException {
        final String said = build("engine/example/spring",
            Stream.concat(LIBRARIES.stream(), Stream.of("engine/monitor")).toList(), "verify");
        assertTrue(said.contains("Tests run: 16, Failures: 0, Errors: 0, Skipped: 0"), said);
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

    /**
     * Compiles each example, and runs those tests of the plain one that {@link #aPlainMavenProjectBuildsAndRuns} does
     * not run from the same sources. The tests of the two others take minutes.
     */
    @ParameterizedTest
    @CsvSource({"engine/example, true", "engine/example/spring, false", "engine/example/rocksdb, false"})
    @Tag("processes")
    void theLastReleasesExampleWorksWithTheseJars(String example, boolean isRun)
        throws IOException, InterruptedException {
        final Path release = LastRelease.build().root();
        prepare(release.resolve(example),
            Stream.concat(LIBRARIES.stream(), Stream.of("engine/client", "engine/monitor")).toList());
        final Path pom = project.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceFirst("(?<=>bom</artifactId><version>)[^<]*", VERSION));

        final List<String> breaks = intendedBreaks(release, example);
        for (final String test : breaks) {
            if (!test.contains("#")) {
                Files.delete(sourceOf(test, project));
            }
        }
        final List<String> tests = isRun ? testsOfChangedPackages(release.resolve(example)) : List.of();
        if (tests.isEmpty()) {
            maven("test-compile").expect(0);
        } else {
            final String said = maven("test", "-DforkCount=2", "-Dtest=" + String.join(",", tests)
                + breaks.stream().map(test -> ",!" + test).collect(Collectors.joining())).expect(0).output();
            assertTrue(said.contains("Failures: 0, Errors: 0, Skipped: 0\n"), said);
        }
        for (final String test : breaks) {
            assertBroken(test, release.resolve(example));
        }
    }

    /** Returns patterns for the tests of each package in which today's example has changed or deleted a source. */
    private static List<String> testsOfChangedPackages(Path released) throws IOException {
        final Set<String> changed = new TreeSet<>();
        try (Stream<Path> files = Files.walk(released.resolve("src"))) {
            for (final Path source : files.filter(file -> file.toString().endsWith(".java")).toList()) {
                final Path todays = ROOT.resolve("engine/example").resolve(released.relativize(source));
                if (!Files.exists(todays) || Files.mismatch(source, todays) >= 0) {
                    changed.add(source.getParent().getFileName().toString());
                }
            }
        }
        // That is the only package which others import.
        return changed.contains("processes") ? List.of("*Test")
            : changed.stream().map(name -> name + "/*Test").toList();
    }

    /** Returns the tests of this example that {@code .ci/promised/breaks} names. */
    private static List<String> intendedBreaks(Path release, String example) throws IOException {
        final List<String> tests =
            IntendedBreak.all().stream().filter(each -> !each.isOfName()).map(IntendedBreak::subject).toList();
        for (final String test : tests) {
            assertTrue(Stream.of("", "spring", "rocksdb")
                .anyMatch(name -> Files.exists(sourceOf(test, release.resolve("engine/example").resolve(name)))),
                () -> ".ci/promised/breaks names " + test + ", which no example of the last release has");
        }
        return tests.stream().filter(test -> Files.exists(sourceOf(test, release.resolve(example)))).toList();
    }

    private void assertBroken(String test, Path example) throws IOException, InterruptedException {
        final boolean isBroken;
        if (test.contains("#")) {
            isBroken = maven("test", "-Dtest=" + test).output().matches("(?s).*<<< (FAILURE|ERROR)!.*");
        } else {
            Files.copy(sourceOf(test, example), sourceOf(test, project));
            isBroken = maven("test-compile").output().contains("COMPILATION ERROR");
            Files.delete(sourceOf(test, project));
        }
        assertTrue(isBroken, () -> test + " works; remove its line from .ci/promised/breaks");
    }

    private static Path sourceOf(String test, Path example) {
        return example.resolve("src/test/java/" + test.replaceFirst("#.*", "").replace('.', '/') + ".java");
    }

    private String build(String example, List<String> libraries, String... arguments)
        throws IOException, InterruptedException {
        prepare(ROOT.resolve(example), libraries);
        return maven(arguments).expect(0).output();
    }

    private void prepare(Path example, List<String> libraries) throws IOException {
        link(Path.of(System.getProperty("outer.repository")), repository, "io");
        link(Path.of(System.getProperty("outer.repository"), "io"), repository.resolve("io"), "balsa");
        installAll(libraries);
        copy(example);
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

    private Exit maven(String... arguments) throws IOException, InterruptedException {
        final Launch maven = Launch.of(System.getProperty("outer.maven") + "/bin/mvn", "-B",
            "-Dmaven.repo.local=" + repository).with(List.of(arguments)).in(project).variable("JAVA_HOME", Jvm.HOME)
            .variable("JDK_JAVA_OPTIONS", Jvm.QUICK_START);
        if ("offline=true".equals(System.getProperty("outer.mode"))) {
            maven.with("--offline");
        }
        if (Files.isRegularFile(Path.of(System.getProperty("outer.settings", "")))) {
            maven.with("--settings", System.getProperty("outer.settings"));
        }
        final Path log = project.resolve("maven.log");
        try (Child build = maven.outputTo(log).start()) {
            final boolean hasEnded = build.endsWithin(Poll.PATIENCE.multipliedBy(10));
            final String said = Files.readString(log);
            assertTrue(hasEnded, said);
            return new Exit(build.status(), said, "");
        }
    }
}
