package io.balsa.kv.cli;

import static io.balsa.kv.cli.InProcess.assertEnds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.PathOptions;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;

final class PathOptionsTest {
    private static final String NODE = "node --print-config --id 0 --members 0=127.0.0.1:9000 --resp-port 7400 ";

    @TempDir
    private Path dir;

    @BeforeEach
    void link() throws IOException {
        dir = dir.toRealPath();
        Files.createSymbolicLink(dir.resolve("current"), Files.createDirectories(dir.resolve("releases/1")));
    }

    static Stream<PathOptions.Found> paths() {
        return PathOptions.of(Main.commandLine(),
            Set.of("NAME", "PREFIX", "KEY [EXPECTED] VALUE", "KEY", "VALUE", "TEXT", "RIGHT", "RIGHTS", "COMMAND",
                "stdin|text"))
            .filter(path -> !path.toString().equals("node --config FILE"));
    }

    @Test
    void everyEmptyPathIsRefused() {
        final List<PathOptions.Found> paths = paths().toList();
        assertTrue(paths.size() > 100, paths::toString);
        paths.forEach(path -> assertEnds(ExitStatus.USAGE, "the path is empty", String.join(" ", path.given(""))));
    }

    @Test
    void everyPathWithUndecodableBytesIsRefused() {
        paths().forEach(
            path -> assertEnds(ExitStatus.USAGE, "not UTF-8", String.join(" ", path.given(dir + "/caf\uFFFD/0"))));
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource({"caf\\351, holds data already", "caf\\303\\251, rename it to caf"})
    void theDataOfAPathInLatin1IsNeverLeftBehind(String given, String expected) throws Exception {
        final String script = "made=$(printf 'caf\\357\\277\\275')/0 && mkdir -p $made && : >$made/vote && "
            + "LC_ALL=C.UTF-8 \"$@\" $(printf \"$0\")/0; rm -r caf*";
        final String said = Launch.of(List.of("sh", "-c", script, given))
            .with(Jvm.withFlags(Main.class, Jvm.QUICK_START).with("init").words()).in(dir).run().output();
        assertTrue(said.contains(expected), said);
    }

    @Test
    void everyDataDirectoryStaysWithItsData() throws IOException {
        Files.createFile(Files.createDirectories(dir.resolve("data/2")).resolve("vote"));
        paths().filter(path -> path.toString().endsWith("DIR") && !path.toString().contains("--aeron-dir"))
            .forEach(path -> {
                final String data = path.toString().startsWith("cluster") ? "data" : "data/2";
                final CommandSpec command = path.argument().command();
                command.parser().collectErrors(true); // the other required options are missing
                command.root().commandLine().parseArgs(path.given(dir + "/current/../" + data));
                final Object read = path.argument().getValue();
                assertEquals(dir.resolve(data), read instanceof Map<?, ?> byId ? byId.get(0) : read, path::toString);
            });
    }

    @Test
    void anEmptySettingIsRefusedAndAnEmptyConfigMeansNone() throws IOException {
        final Path file = Files.writeString(dir.resolve("conf"), "dir = \"\"\n");
        assertEnds(ExitStatus.USAGE, file + ":1: Invalid value for option '--dir': the path is empty",
            NODE + "--config " + file);
        assertEnds(ExitStatus.OK, "dir = " + dir, NODE + "--dir " + dir + "/data --config ");
    }

    @Test
    @Tag("system")
    void anEmptyPathKeepsTheDataInTheWorkingFolder() throws Exception {
        Files.createFile(dir.resolve("vote"));
        final String said =
            Jvm.withFlags(Main.class, Jvm.QUICK_START).with("init", "").in(dir).run().expect(ExitStatus.OK).output();
        assertTrue(said.contains("balsa: warning: the directory's path is empty"), said);
        assertTrue(said.contains(dir + " holds data already"), said);
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource({"current/../data, releases/data, data", "data, data, releases/data"})
    void theCommandsAgreeOnOnePlace(String restoredAt, String used, String unused) throws IOException {
        final Path stored = Path.of("src/test/resources/fcb8a450/backup.gz");
        try (InputStream backup = new GZIPInputStream(Files.newInputStream(stored))) {
            Files.copy(backup, dir.resolve("backup"));
        }
        final String restore = "backup restore " + dir + "/backup --cluster-name c --nodes 1 --dir " + dir + "/";
        final String node = dir + "/current/../data/0";
        assertEnds(ExitStatus.OK, dir.resolve(used) + "/0", restore + restoredAt);
        assertEnds(ExitStatus.FAILED, "is not empty", restore + "current/../data");
        assertEnds(ExitStatus.OK, "holds data already", "init " + node);
        assertEnds(ExitStatus.OK, "ok", "log verify " + node);
        assertEnds(ExitStatus.OK, "rescued", "backup rescue --old-nodes-are-stopped " + node + " " + dir + "/rescued");
        assertEnds(ExitStatus.USAGE, "holds a cluster of 1", "cluster --nodes 3 --dir " + dir + "/current/../data");
        assertFalse(Files.exists(dir.resolve(unused)));
    }
}
