package io.balsa.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Launch;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the pages in the tar.gz, for which this module's pom adapts them. */
@Tag("system")
final class ArchivePagesIT {
    @TempDir
    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        Launch.of("tar", "-xzf", System.getProperty("distribution"), "--strip-components=1", "-C", home).run()
            .expect(0);
    }

    @Test
    void allPagesAreThereAndTheirLinksResolve() {
        final List<Page> pages = Page.in(home);
        assertEquals(Page.all().size(), pages.size());
        assertEquals(List.of(), pages.stream().flatMap(page -> page.brokenLinks().stream()).toList());
    }

    @Test
    void theReadmeRunsTheProgramsOfTheArchive() {
        final Page readme = Page.of(home.resolve("README.md"));
        final List<String> programs = Invocation.allIn(readme.section("Run it").shell()).stream().map(Invocation::path)
            .filter(path -> path.contains("/")).distinct().toList();
        assertEquals(List.of("bin/balsa", "bin/mr"), programs);
        programs.forEach(program -> assertTrue(Files.isExecutable(home.resolve(program)), program));
        List.of("this checkout", "builds on first use", "and Maven")
            .forEach(words -> assertFalse(readme.text().contains(words), words));
    }
}
