package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.harness.PathOptions;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PathOptionsTest {
    @TempDir
    private Path dir;

    @BeforeEach
    void link() throws IOException {
        dir = dir.toRealPath();
        Files.createSymbolicLink(dir.resolve("current"), Files.createDirectories(dir.resolve("releases/1")));
    }

    /** PARAM is the label of Hadoop's options that are refused with any value. */
    static Stream<PathOptions.Found> paths() {
        return PathOptions.of(Main.commandLine(),
            Set.of("JOB", "JOB-ID", "CMD", "NAME", "NAME=VALUE", "CLASS", "FORMAT", "URL", "PARAM"))
            .filter(path -> !path.toString().endsWith("-dfs URI"));
    }

    @ParameterizedTest
    @MethodSource("paths")
    void everyEmptyPathIsRefused(PathOptions.Found path) {
        assertRefused(path.given(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--file=#name", "--file=a,#name", "-files=a,#name", "-input a ", "a b "})
    void anEmptyPathAmongOtherTextIsRefused(String last) {
        assertRefused(("run --mapper cat --input " + dir + " --out " + dir + "/out " + last).split(" ", -1));
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource({"'', current/../logs", "'', current/../logs/a", "'', cur*/../logs/*", "file:, current/../l*"})
    void aJobReadsAndWritesWhereTheShellDoes(String scheme, String input) throws IOException {
        Files.writeString(Files.createDirectory(dir.resolve("releases/logs")).resolve("a"), "meant");
        Files.writeString(Files.createDirectory(dir.resolve("logs")).resolve("a"), "other");
        final Said said = Said.by("run", "wc", "--input", scheme + dir + "/" + input, "--reduces", "1",
            "--out", scheme + dir + "/current/../out");
        assertEquals(ExitStatus.OK, said.status(), said.err());
        assertEquals("meant 1\n", Files.readString(dir.resolve("releases/out/mr-out-0")));
    }

    @Test
    void aCoordinatorStaysWithItsData() throws IOException {
        assertEquals(dir.resolve("releases/data"), directoryOfCoordinator());
        Files.createFile(Files.createDirectory(dir.resolve("data")).resolve("vote"));
        assertEquals(dir.resolve("data"), directoryOfCoordinator());
    }

    private Path directoryOfCoordinator() {
        return Main.commandLine().parseArgs("coordinator", "--dir", dir + "/current/../data").subcommand()
            .matchedOption("--dir").getValue();
    }

    private static void assertRefused(String[] words) {
        final Said said = Said.by(words);
        assertEquals(ExitStatus.USAGE, said.status(), said.err());
        assertTrue(said.err().contains("the path is empty"), said.err());
    }
}
