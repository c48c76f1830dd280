package io.balsa.raft;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds who may depend on whom, in this module by its classes and in the others by their sources. */
@Tag("slow")
final class TidyTest {
    private static final String CORE = "io.balsa.raft.core..";
    private static final String SPI = "io.balsa.raft.spi..";
    private static final String API = "io.balsa.raft";
    private static final String INTERNAL = API + ".internal";
    private static final String SHARED = API + ".shared";
    private static final String FACADE_LAYER = "the facades";
    /**
     * From the bottom up. The API's values lie below the runtime, and its facades above it. Only the reckoning of
     * time lies below the values, since an entry of the feed tells a machine its time. On top lies what other modules
     * may use of the facades' insides.
     */
    private static final List<String> LAYERS = List.of(API + ".spi", SHARED, API + ".core", API + ".wire",
        INTERNAL + ".time", API, SHARED + ".call", INTERNAL + ".thread", INTERNAL + ".status", INTERNAL + ".peer",
        INTERNAL + ".identity", INTERNAL + ".call", INTERNAL + ".session", INTERNAL + ".snapshot", INTERNAL + ".apply",
        INTERNAL + ".compare", INTERNAL + ".host", INTERNAL, INTERNAL + ".scratch", FACADE_LAYER,
        SHARED + ".member");
    private static final Pattern FACADES =
        Pattern.compile(API + "\\.(RaftNode|RaftAgent|ExactlyOnce|GuardedNode)\\b.*");
    private static final JavaClasses ENGINE = new ClassFileImporter()
        .importUrl(RaftNode.class.getProtectionDomain().getCodeSource().getLocation());
    private static final Set<String> IMPURE_TYPES = Set.of(
        "java.lang.Thread", "java.lang.ThreadLocal", "java.lang.Runtime", "java.lang.Process",
        "java.lang.ProcessBuilder", "java.util.Random", "java.util.SplittableRandom", "java.util.UUID",
        "java.util.Timer", "java.util.Date", "java.util.Scanner");

    private static final Pattern COMMENT = Pattern.compile("^\\s*(\\*|/\\*|//)");

    /** The checkout: Maven runs a module's tests in the module's folder. */
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final List<String> MODULES =
        List.of("engine", "engine/testkit", "engine/tests", "engine/node", "transport-aeron", "log-mmap", "kv",
            "engine/monitor", "engine/admin", "engine/cli", "mapreduce", "engine/typed", "engine/client", "benchmarks",
            "engine/harness", "engine/example", "benchmarks/drill", "benchmarks/rig");

    @Test
    void theCoreNeedsTheLanguageAndItselfOnly() {
        classes().that().resideInAPackage(CORE)
            .should().onlyDependOnClassesThat(
                resideInAnyPackage(CORE, "java.lang..", "java.util", "java.util.function", "java.util.random"))
            .check(ENGINE);
    }

    @Test
    void theCoreHasNoClockThreadChanceOrIoOfItsOwn() {
        final DescribedPredicate<JavaClass> impure =
            describe("a clock, thread, source of chance or IO", type -> IMPURE_TYPES.contains(type.getName()));
        noClasses().that().resideInAPackage(CORE).should().dependOnClassesThat(impure).check(ENGINE);

        // Of System only the copying of arrays is pure. A generator of chance is an argument, never made here.
        final DescribedPredicate<JavaAccess<?>> impureCall = describe("what depends on more than its arguments",
            access -> (access.getTargetOwner().isEquivalentTo(System.class) && !access.getName().equals("arraycopy"))
                || (access.getTargetOwner().isEquivalentTo(Math.class) && access.getName().equals("random"))
                || (access.getTargetOwner().isEquivalentTo(RandomGenerator.class)
                    && Set.of("of", "getDefault").contains(access.getName())));
        noClasses().that().resideInAPackage(CORE).should().accessTargetWhere(impureCall).check(ENGINE);
    }

    @Test
    void thePortsKnowNothingOfTheEngineBehindThem() {
        classes().that().resideInAPackage(SPI)
            .should().onlyDependOnClassesThat(resideInAnyPackage(SPI, "java..", "org.agrona..", "org.jspecify.."))
            .check(ENGINE);
    }

    @Test
    void aLayerUsesOnlyThoseBelowIt() {
        assertEquals(List.of(), ENGINE.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .filter(tie -> tie.getTargetClass().getPackageName().startsWith(API))
            .filter(tie -> layerOf(tie.getTargetClass()) > layerOf(tie.getOriginClass()))
            .map(Dependency::getDescription).toList());

        // javac copies constants, so that a class does not show whose it uses
        for (final Path file : sources("engine", "main").toList()) {
            final String path = ROOT.resolve("engine/src/main/java").relativize(file).toString();
            final int layer = layerOf(path.replace(".java", "").replace(File.separatorChar, '.'));
            assertFalse(importing(API, name -> layerOf(name) > layer).test(file), path + " names a layer above it");
            assertTrue(layer >= LAYERS.indexOf(FACADE_LAYER) || lines(file).stream()
                .filter(line -> !COMMENT.matcher(line).find())
                .noneMatch(line -> line.contains("RaftNode.")), path + " uses a constant of RaftNode");
        }
    }

    @Test
    void theApiShowsOnlyItsOwnTypes() {
        final Pattern other = Pattern.compile(API + "\\.(?!spi\\.|core\\.Role\\b)[a-z]");
        final List<String> signatures = signaturesIn(type -> !other.matcher(type.getName()).lookingAt());
        assertTrue(signatures.contains("public io.balsa.raft.core.Role io.balsa.raft.RaftStatus.role()"));
        assertEquals(List.of(), signatures.stream().filter(other.asPredicate()).toList());
    }

    @Test
    void noPublicSignatureShowsAnInternalType() {
        final List<String> signatures = signaturesIn(type -> !type.getPackageName().startsWith(INTERNAL));
        assertTrue(signatures.contains("public io.balsa.raft.Leadership io.balsa.raft.RaftAgent.leadership()"));
        assertEquals(List.of(), signatures.stream().filter(signature -> signature.contains(INTERNAL)).toList());
    }

    private static List<String> signaturesIn(Predicate<JavaClass> isWanted) {
        return ENGINE.stream().filter(isWanted).map(JavaClass::reflect).filter(type -> isVisible(type.getModifiers()))
            .flatMap(TidyTest::signaturesOf).toList();
    }

    private static Stream<String> signaturesOf(Class<?> type) {
        return Stream.of(
            Stream.of(type.toGenericString() + " " + type.getGenericSuperclass()
                + List.of(type.getGenericInterfaces())),
            Stream.of(type.getDeclaredFields()).filter(field -> isVisible(field.getModifiers()))
                .map(Field::toGenericString),
            Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .filter(code -> isVisible(code.getModifiers())).map(Executable::toGenericString))
            .flatMap(signatures -> signatures);
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static int layerOf(JavaClass type) {
        return layerOf(type.getBaseComponentType().getName());
    }

    /** Returns the place in {@link #LAYERS} of a package, or of a class by its full name. */
    private static int layerOf(String name) {
        final String packageName = name.replaceFirst("\\.([A-Z].*|package-info)", "");
        assertTrue(LAYERS.contains(packageName), packageName + " is new: give it a place among the layers");
        return LAYERS.indexOf(FACADES.matcher(name).matches() ? FACADE_LAYER : packageName);
    }

    @Test
    void noTwoClassesOfTheEngineNeedEachOther() {
        slices().assignedFrom(new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) { // a class and its nested classes are one
                return SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""));
            }

            @Override
            public String getDescription() {
                return "classes";
            }
        }).should().beFreeOfCycles().check(ENGINE);
    }

    @Test
    void onlyTheJournalAndItsSetUpKnowChronicle() {
        assertEquals(List.of("ChronicleLibrary.java", "ChronicleStart.java", "Journal.java"), mainSources()
            .filter(importing("net.openhft")).map(file -> file.getFileName().toString()).sorted().toList());
    }

    @Test
    void onlyTheTransportKnowsAeron() {
        assertEquals(List.of(), mainSources().filter(importing("io.aeron"))
            .filter(file -> !file.startsWith(ROOT.resolve("transport-aeron")))
            // a peer that Balsa is measured beside is made of Aeron
            .filter(file -> !file.getFileName().toString().startsWith("AeronCluster")).toList());
    }

    @Test
    void adaptersKnowThePortsAndNothingElseOfTheEngine() {
        assertEquals(List.of(), Stream.of("transport-aeron", "log-mmap")
            .flatMap(module -> sources(module, "main"))
            .filter(importing("io.balsa.raft", name -> !name.matches(API + "\\.(spi|shared)\\.[A-Z].*"))).toList());
    }

    @Test
    void tasksKnowNothingOfThoseWhoHandThemOut() {
        final Pattern tasks = Pattern.compile("/io/balsa/mapreduce/(data|task)/");
        assertEquals(List.of(), sources("mapreduce", "main").filter(file -> tasks.matcher(file.toString()).find())
            .filter(importing("io.balsa.mapreduce", name -> name.matches(".*\\.(coordinator|worker|wire|cli)\\.\\w.*")))
            .toList());
    }

    @Test
    void onlyTheAdapterKnowsSparkAndNobodyKnowsTheAdapter() {
        final Path adapter = ROOT.resolve(Path.of("mapreduce/src/main/java/io/balsa/mapreduce/spark"));
        assertEquals(List.of(), mainSources().filter(file -> !file.startsWith(adapter))
            .filter(importing("org.apache.spark").or(importing("io.balsa.mapreduce.spark"))
                .or(importing("scala")))
            .toList());
    }

    @Test
    void theSourcesAreWhereThisTestLooksForThem() {
        for (final String module : List.of("engine", "transport-aeron", "log-mmap", "kv")) {
            assertFalse(sources(module, "main").findAny().isEmpty(), module + " has sources under " + ROOT);
        }
    }

    private static Stream<Path> mainSources() {
        return MODULES.stream().flatMap(module -> sources(module, "main"));
    }

    private static Stream<Path> sources(String module, String kind) {
        final Path folder = ROOT.resolve(Path.of(module, "src", kind, "java"));
        if (!Files.isDirectory(folder)) {
            return Stream.empty();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Predicate<Path> importing(String packageName) {
        return importing(packageName, name -> true);
    }

    /** Looks at every line of code and not at imports alone, since a full name needs no import. */
    private static Predicate<Path> importing(String packageName, Predicate<String> forbidden) {
        final Pattern mention = Pattern.compile("\\b" + Pattern.quote(packageName) + "\\.[A-Za-z_][A-Za-z0-9_.]*");
        return file -> lines(file).stream()
            .filter(line -> !COMMENT.matcher(line).find())
            .flatMap(line -> mention.matcher(line).results())
            .anyMatch(result -> forbidden.test(result.group()));
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
