package io.balsa.raft.testkit.mutants;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.DynamicTest;

/**
 * The planted pitfalls of one module, see {@link MutantFile} for how they are written, each against the tests named for
 * it. A mutant is killed when those tests report it: not when it does not compile or load, and not when it hangs. The
 * same tests must pass, loaded the same way, on the product as it is.
 *
 * <p>Runs where Maven runs a module's tests, in the module's folder. {@code -Dmutants=REGEX} chooses them by id.
 */
public final class MutationGate {
    private static final Path SOURCES = Path.of("src", "main", "java");

    private final String basePackage;
    private final List<Mutant> mutants;
    private final MemoryCompiler compiler = new MemoryCompiler();
    private final Tests tests;
    private final ClassLoader asItIs = new ChangedClasses(Map.of());
    private final Map<Mutant.Killer, TestRun> withoutMutant = new HashMap<>();
    private final Map<String, MutantReport.Death> deaths = new HashMap<>();

    /** The mutants of this module. */
    public MutationGate(String basePackage) throws IOException {
        this(basePackage, Path.of("src", "test", "resources", "mutants"));
    }

    /**
     * @param basePackage files and tests are named below it
     * @param folder      with files of mutants
     */
    public MutationGate(String basePackage, Path folder) throws IOException {
        this.basePackage = basePackage;
        this.mutants = MutantFile.readAll(folder);
        this.tests = new Tests(basePackage);
        final Map<String, Long> byId =
            mutants.stream().collect(Collectors.groupingBy(Mutant::id, TreeMap::new, Collectors.counting()));
        byId.values().removeIf(count -> count == 1);
        assertEquals(Map.of(), byId, "mutants that are described more than once");
    }

    /** One test for each planted mutant. */
    public Stream<DynamicTest> everyMutantIsKilled() {
        return Stream.concat(everyClassicIsKilled(), everyOtherIsKilled());
    }

    Stream<DynamicTest> everyClassicIsKilled() {
        return tests(Mutant::classic);
    }

    Stream<DynamicTest> everyOtherIsKilled() {
        return tests(mutant -> !mutant.classic());
    }

    /** Checks that all quoted lines and named tests are there. It compiles nothing and runs no test. */
    public void checkReferences() {
        assertFalse(mutants.isEmpty(), "no mutant is described");
        assertAll("mutants that are out of date", mutants.stream().map(mutant -> () -> {
            changedSources(mutant);
            for (final Mutant.Killer killer : mutant.killers()) {
                tests.requireExists(killer, MutationGate.class.getClassLoader());
            }
        }));
    }

    private Stream<DynamicTest> tests(Predicate<Mutant> chosen) {
        final String wanted = System.getProperty("mutants", ".*");
        return mutants.stream().filter(Mutant::isPlanted).filter(chosen).filter(mutant -> mutant.id().matches(wanted))
            .map(mutant -> dynamicTest(mutant.id() + ": " + mutant.title(), () -> mustBeKilled(mutant)));
    }

    private void mustBeKilled(Mutant mutant) throws IOException, ClassNotFoundException {
        final ClassLoader planted = new ChangedClasses(compiler.compile(changedSources(mutant)));
        final List<TestRun> reports = new ArrayList<>();
        final List<String> killedBy = new ArrayList<>();
        for (final Mutant.Killer killer : mutant.killers()) {
            final TestRun before = withoutMutant.computeIfAbsent(killer, test -> tests.run(test, asItIs));
            assertEquals(TestRun.End.PASSED, before.end(),
                () -> killer + " must pass on the product as it is, but: " + before.says());
            final TestRun after = tests.runOnMutant(killer, planted);
            assertEquals(TestRun.End.REPORTED, after.end(), () -> "mutant " + mutant.id() + " (" + mutant.title()
                + ") is not killed by " + killer + ", which says: " + after.says());
            reports.add(after);
            killedBy.add(killer.toString());
        }
        deaths.put(mutant.id(), new MutantReport.Death(killedBy, reports));
    }

    private Map<String, String> changedSources(Mutant mutant) throws IOException {
        final Map<String, List<String>> changed = new HashMap<>();
        for (final Mutant.Change change : mutant.changes()) {
            final List<String> text = changed.containsKey(change.file()) ? changed.get(change.file())
                : Files.readAllLines(sourceOf(change.file()));
            changed.put(change.file(), change.applyTo(text, mutant));
        }
        return changed.entrySet().stream().collect(Collectors.toMap(
            entry -> basePackage + '.' + entry.getKey().replace(".java", "").replace('/', '.'),
            entry -> String.join("\n", entry.getValue())));
    }

    /** Finds the source in this module, in the enclosing module that this one tests, or in that one's test kit. */
    private Path sourceOf(String file) {
        final Path own = SOURCES.resolve(basePackage.replace('.', '/')).resolve(file);
        return Stream.of(own, Path.of("..", "testkit").resolve(own)).filter(Files::exists).findFirst()
            .orElse(Path.of("..").resolve(own));
    }

    /** Writes what was found so far to {@code target/mutants.md}. */
    public void report() throws IOException {
        Files.writeString(Path.of("target", "mutants.md"), new MutantReport(mutants, deaths).asMarkdown());
    }
}
