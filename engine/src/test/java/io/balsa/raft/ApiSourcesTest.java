package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds that the API's packages have only the API. It reads the sources that each module's Javadoc shows. */
@Tag("slow")
final class ApiSourcesTest {
    /** Maven runs a module's tests in the module's folder. */
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    private static final Pattern SHOWN = Pattern.compile("<javadoc.sources>(.+)</javadoc.sources>");
    /** Matches the tag in a comment that belongs to a type, with any annotations between the two. */
    private static final Pattern HIDDEN_TYPE =
        Pattern.compile("(?s)@hidden(?>.*?\\*/)(\\s*@\\V*+)*+[\\sa-z-]*\\b(class|interface|record|enum) [A-Z]");

    /** The text of each source, by its path in the checkout. */
    private static final Map<String, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        final String rootPom = Files.readString(ROOT.resolve("pom.xml"));
        final String byDefault = SHOWN.matcher(rootPom).results().findFirst().orElseThrow().group(1);
        for (final String module : MODULE.matcher(rootPom).results().map(found -> found.group(1)).toList()) {
            final Matcher own = SHOWN.matcher(Files.readString(ROOT.resolve(module).resolve("pom.xml")));
            read(ROOT.resolve(module).resolve("src/main/java"), own.find() ? own.group(1) : byDefault);
        }
    }

    private static void read(Path folder, String globs) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        final PathMatcher shown = folder.getFileSystem().getPathMatcher("glob:{" + globs + "}");
        try (Stream<Path> files = Files.walk(folder)) {
            for (final Path file : files.filter(each -> shown.matches(folder.relativize(each))).toList()) {
                SOURCES.put(ROOT.relativize(file).toString(), Files.readString(file));
            }
        }
    }

    @Test
    void noTypeButOpenNodeIsHidden() {
        // The manual shows the full name of OpenNode, as that of a logger.
        assertEquals(List.of("engine/node/src/main/java/io/balsa/node/OpenNode.java"),
            filesWith(HIDDEN_TYPE.asPredicate()), "move the type to a package shared or internal");
    }

    @Test
    void theEngineHidesNoMember() {
        final List<String> hiding = filesWith(text -> text.contains("@hidden"));
        assertEquals(List.of(), hiding.stream().filter(file -> file.startsWith("engine/src/")).toList(),
            "put the call into NodeAccess or MemberAccess");
    }

    @Test
    void nothingIsDeprecated() {
        assertEquals(List.of(), filesWith(text -> text.contains("@Deprecated")));
    }

    @Test
    void theSourcesAreWhereThisTestLooksForThem() {
        for (final String type : List.of("RaftNode", "Storage", "BalsaNode", "TypedNode", "MmapStorage", "Job")) {
            assertTrue(SOURCES.keySet().stream().anyMatch(file -> file.endsWith("/" + type + ".java")), type);
        }
        assertTrue(HIDDEN_TYPE.matcher("@hidden\n */\n@NullMarked\npublic final class Trees {").find());
    }

    private static List<String> filesWith(Predicate<String> isFound) {
        return SOURCES.keySet().stream().filter(file -> isFound.test(SOURCES.get(file))).toList();
    }
}
