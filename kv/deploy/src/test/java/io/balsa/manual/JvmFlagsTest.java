package io.balsa.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

/** Compares {@code jvm.args} with the places that cannot read it. */
final class JvmFlagsTest {
    private static final String FLAGS = Page.read(Page.ROOT.resolve("engine/node/bin/jvm.args"));

    @Test
    void theManifestsOfTheRunnableJarsGrantTheSame() {
        final String pom = Page.read(Page.ROOT.resolve("pom.xml"));
        assertEquals(all("--add-opens=(.*)=", FLAGS), words("<Add-Opens>(.*)<", pom));
        assertEquals(all("--add-exports=(.*)=", FLAGS), words("<Add-Exports>(.*)<", pom));
        assertEquals(all("--enable-native-access=(.*)", FLAGS), words("<Enable-Native-Access>(.*)<", pom));
    }

    @Test
    void theExampleRunsWithTheSame() {
        assertEquals(all("(?m)^(-.*)", FLAGS),
            all("\\s(-[-D]\\w\\S*)", Page.read(Page.ROOT.resolve("engine/example/pom.xml"))));
    }

    /** An IDE knows only what the poms and Maven itself define, and drops an {@code argLine} with anything else. */
    @Test
    void theTestsFlagsNeedNoScriptOfTheBuild() {
        final String poms = Page.read(Page.ROOT.resolve("pom.xml")) + Page.read(Page.ROOT.resolve("mapreduce/pom.xml"));
        assertDefined("argLine", poms);
    }

    /** Messages name single flags, and so does the start of a worker, which has no checkout. */
    @Test
    void theProductNamesNoFlagThatTheFileLacks() {
        final List<Path> product = Page.sources(".java").stream()
            .filter(file -> file.toString().contains("/src/main/") && !file.startsWith(Page.ROOT.resolve("benchmarks"))
                && !file.getParent().endsWith("spark"))
            .toList();
        final List<String> named = product.stream()
            .flatMap(file -> all("(java\\.base/[\\w.]+=ALL-UNNAMED)", Page.read(file)).stream()).toList();
        assertFalse(named.isEmpty());
        named.forEach(flag -> assertTrue(FLAGS.contains(flag), flag));
    }

    private static void assertDefined(String property, String poms) {
        final List<String> values = all("<" + Pattern.quote(property) + "/?>([^<]*)<", poms);
        assertFalse(values.isEmpty(), "no pom defines " + property);
        for (final String used : all("\\$\\{(?!maven\\.multiModule)(.*?)}", String.join(" ", values))) {
            assertDefined(used, poms);
        }
    }

    private static List<String> words(String regex, String text) {
        return all(regex, text).stream().flatMap(found -> Stream.of(found.split(" "))).toList();
    }

    private static List<String> all(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
