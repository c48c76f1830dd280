package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.harness.Launch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
final class ShellWordsTest {
    private static final List<String> ODD =
        List.of("--dir", "/my data/it's \"here\"/$HOME/`id`/*/ünï\\x", "", "a=b;c&d");

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash"})
    void aShellReadsTheWordsBack(String shell) throws Exception {
        assertEquals(ODD, read(shell, "printf '%s\\n' " + ShellWords.line(ODD)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash"})
    void theLineOfAProgramStartsItsLauncherWithTheSameSettings(String shell) throws Exception {
        final OwnProgram program = new OwnProgram(List.of("/jdk 25/java", "-jar", "a.jar"),
            Map.of("BALSA_LAUNCHER", "printenv", "BALSA_OPTS", "-Xmx1g -Da='b'"));
        assertEquals(List.of("-Xmx1g -Da='b'"), read(shell, program.line(List.of("BALSA_OPTS"))));
        final OwnProgram plain = new OwnProgram(List.of("printf", "%s\n"), Map.of("BALSA_OPTS", "-Xmx1g"));
        assertEquals(ODD, read(shell, plain.line(ODD)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash"})
    void theLineOfAProgramDemandsItsClusterKeyWithoutShowingIt(String shell) throws Exception {
        final OwnProgram withFile =
            new OwnProgram(List.of(), Map.of("BALSA_LAUNCHER", "printenv", "BALSA_CLUSTER_KEY_FILE", "my key"));
        assertEquals(List.of(Path.of("my key").toAbsolutePath().toString()),
            read(shell, withFile.line(List.of("BALSA_CLUSTER_KEY_FILE"))));
        final String line = new OwnProgram(List.of("printenv"), Map.of("BALSA_CLUSTER_KEY", "secret"))
            .line(List.of("BALSA_CLUSTER_KEY"));
        assertEquals(List.of(""), read(shell, "unset BALSA_CLUSTER_KEY; " + line));
        assertEquals(List.of("given"), read(shell, "BALSA_CLUSTER_KEY=given; " + line));
    }

    /** Passes the line in a file, since the JVM encodes arguments by its locale. */
    private List<String> read(String shell, String line) throws Exception {
        return Launch.of(shell, Files.writeString(dir.resolve("line"), line)).run().lines();
    }
}
