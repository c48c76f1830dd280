package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds what each module may use of the others. It reads all sources of the checkout, so it finds new modules. */
@Tag("slow")
final class ModulesTest {
    /** Maven runs a module's tests in the module's folder. */
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern SOURCE = Pattern.compile("(.+)/src/(\\w+)/java/(.+)/[^/]+\\.java");
    private static final Pattern COMMENT_OR_STRING = Pattern.compile("^\\s*(\\*|/\\*).*|\"[^\"]*\"|//.*");
    /** Matches full names too, which need no import. */
    private static final Pattern PACKAGE = Pattern.compile("\\b(io\\.balsa|picocli)(\\.[a-z]\\w*)*");
    private static final Pattern COMMAND_LINE = Pattern.compile("picocli|.*\\.cli(\\..*)?");

    /** What a module offers to the others, beside its top package and all below {@code shared}. */
    private static final Set<String> OFFERED = Set.of("io.balsa.raft.spi", "io.balsa.raft.core", "io.balsa.raft.wire",
        "io.balsa.mmap.disk", "io.balsa.monitor.cli", "io.balsa.cli.remote");
    /** These serve tests and measurements, and offer all their packages. */
    private static final Set<String> TOOLS =
        Set.of("engine/testkit", "engine/harness", "benchmarks", "benchmarks/drill", "benchmarks/rig");

    private static final List<Use> USES = new ArrayList<>();
    /** The module of each package that has main sources. */
    private static final Map<String, String> OWNERS = new HashMap<>();

    /** Says that a file in the package {@code from} names the package {@code to}. */
    private record Use(String file, String module, boolean isMain, String from, String to) {
        boolean leavesItsModule() {
            return !ownerOf(to).isEmpty() && !ownerOf(to).equals(module);
        }
    }

    @BeforeAll
    static void readSources() throws IOException {
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                final boolean isSkipped = !folder.equals(ROOT) && folder.toFile().getName().matches("target|\\..*");
                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                read(file);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private static void read(Path file) throws IOException {
        final Matcher source = SOURCE.matcher(ROOT.relativize(file).toString());
        if (!source.matches()) {
            return;
        }
        final String module = source.group(1);
        final boolean isMain = source.group(2).equals("main");
        final String from = source.group(3).replace('/', '.');
        if (isMain) {
            OWNERS.put(from, module);
        }
        Files.readAllLines(file).stream().map(line -> COMMENT_OR_STRING.matcher(line).replaceAll(""))
            .flatMap(code -> PACKAGE.matcher(code).results())
            .forEach(to -> USES.add(new Use(source.group(), module, isMain, from, to.group())));
    }

    @Test
    void serversImportNoCommandLine() {
        assertNone(use -> use.isMain() && !TOOLS.contains(use.module())
            && COMMAND_LINE.matcher(use.to()).matches() && !COMMAND_LINE.matcher(use.from()).matches());
    }

    @Test
    void noModuleImportsTheInternalsOfAnother() {
        assertNone(use -> use.leavesItsModule() && use.to().matches(".*\\.internal\\b.*")
            && (use.isMain() || !ownerOf(use.to()).equals("engine/testkit")) // the simulator serves all tests
            && !(use.module().equals("engine/tests") && ownerOf(use.to()).equals("engine"))); // the engine's own tests
    }

    /** The store and MapReduce have internal packages under other names, such as {@code server}. */
    @Test
    void mainSourcesImportOnlyWhatAnotherModuleOffers() {
        assertNone(use -> use.isMain() && use.leavesItsModule() && !isOffered(use.to()));
    }

    @Test
    void theSourcesAreWhereThisTestLooksForThem() {
        assertEquals("engine", ownerOf("io.balsa.raft.wire"));
        assertTrue(USES.stream().anyMatch(use -> use.from().equals("io.balsa.kv.cli") && use.to().equals("io.balsa.cli")
            && use.isMain() && use.leavesItsModule()));
    }

    private static void assertNone(Predicate<Use> isForbidden) {
        assertEquals(List.of(),
            USES.stream().filter(isForbidden).map(use -> use.file() + " uses " + use.to()).distinct().toList());
    }

    private static boolean isOffered(String name) {
        final boolean isTop = !ownerOf(parentOf(name)).equals(ownerOf(name));
        return isTop || name.matches(".*\\.shared\\b.*") || OFFERED.contains(name) || TOOLS.contains(ownerOf(name));
    }

    /** Returns a package's module, or "" for a library's. A generated package belongs to the one above it. */
    private static String ownerOf(String name) {
        return name.isEmpty() || OWNERS.containsKey(name) ? OWNERS.getOrDefault(name, "") : ownerOf(parentOf(name));
    }

    private static String parentOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }
}
