package io.balsa.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the links, Java blocks and lists of all pages against the checkout. */
@Tag("slow")
final class PagesTest {
    private static final String PAGES = "io.balsa.manual.Page#all";
    private static final List<String> JAVA = Page.sources(".java").stream().map(Page::read).toList();
    private static final List<JavaSource> CODE = JAVA.stream().map(JavaSource::of).toList();
    private static final Pattern OLD_COMMIT = Pattern.compile("f1143fa|98f7ee6|fcb8a45");
    private static final Set<String> PAGES_ABOUT_THE_CODE = Set.of("docs/design.md", "docs/performance.md",
        "CONTRIBUTING.md", "docs/harnesses.md", "docs/release.md");

    @ParameterizedTest
    @MethodSource(PAGES)
    void linksAndAnchorsResolve(Page page) {
        assertEquals(List.of(), page.brokenLinks());
    }

    @ParameterizedTest
    @MethodSource(PAGES)
    void javaBlocksAreExcerptsOfCompiledSources(Page page) {
        assertEquals(List.of(), page.fenced(""), "name the language of each block");
        assertEquals(List.of(), page.fenced("java").stream().filter(block -> !isCompiled(block)).toList(),
            "each block is whole statements or declarations of one source");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"long sum = add(1);|true", "long sum = add(1); // why|true",
        "sum = add(1);|false", "long sum = add|false", "inLine();|false", "inBlock();|false", "inText();|false",
        "// inLine();|false"})
    void anExcerptIsWholeStatementsOutsideCommentsAndTexts(String excerpt, boolean accepted) {
        final JavaSource source =
            JavaSource.of("{ long sum = add(1); // ; inLine();\n /* ; inBlock(); */ say(\"; inText();\"); }");
        assertEquals(accepted, source.quotes(JavaSource.of(excerpt)));
    }

    @ParameterizedTest
    @MethodSource(PAGES)
    void namedTestsExist(Page page) {
        assertEquals(List.of(), page.inlineCode().stream()
            .filter(code -> code.matches("[A-Z]\\w*[a-z]\\w*(Test|IT)"))
            .filter(name -> CODE.stream().noneMatch(source -> source.declaresClass(name))).toList());
    }

    @ParameterizedTest
    @MethodSource(PAGES)
    void oldCommitsAreNamedOnlyForUpgradersAndContributors(Page page) {
        if (!Set.of("docs/upgrading.md", "docs/compatibility.md").contains(page.toString())) {
            assertEquals(List.of(), OLD_COMMIT.matcher(page.text()).results().map(MatchResult::group).toList(),
                "move what concerns an older version to docs/upgrading.md");
        }
    }

    @ParameterizedTest
    @MethodSource(PAGES)
    void usersAreNotSentToPackagePages(Page page) {
        if (!PAGES_ABOUT_THE_CODE.contains(page.toString())) {
            assertEquals(List.of(), page.links().stream().filter(link -> link.contains("package-info.java")).toList(),
                "put what users need into docs/");
        }
    }

    @Test
    void theReadmeLinksToEveryPage() {
        final List<String> links = Page.of(Page.ROOT.resolve("README.md")).links();
        assertEquals(List.of("README.md"),
            Page.all().stream().map(Page::toString).filter(page -> !links.contains(page)).toList());
    }

    @Test
    void pagesThatTheCodeNamesExist() {
        assertEquals(List.of(), Pattern.compile("docs/[\\w-]+\\.md").matcher(String.join("\n", JAVA)).results()
            .map(MatchResult::group).filter(page -> !Files.exists(Page.ROOT.resolve(page))).toList());
    }

    @Test
    void everyCommandOnKeysIsListed() {
        final String table = Page.of(Page.ROOT.resolve("docs/kv.md")).section("Commands").text();
        assertEquals(List.of(), CommandTable.all().stream().map(CommandSpec::name)
            .filter(name -> !table.contains(" " + name + " ")).toList());
    }

    private static boolean isCompiled(String block) {
        final JavaSource excerpt = JavaSource.of(block);
        return CODE.stream().anyMatch(source -> source.quotes(excerpt));
    }
}
