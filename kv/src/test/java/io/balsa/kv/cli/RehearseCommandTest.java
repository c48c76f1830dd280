package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.node.ExitStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the launcher runs once for each JDK. */
@Timeout(60)
class RehearseCommandTest {
    @Test
    void aClusterTakesAWriteWhateverTheSettingsAndLeavesNothing(@TempDir Path dir) throws Exception {
        final Path temporary = Files.createDirectory(dir.resolve("tmp"));
        final Path output = dir.resolve("output.txt");
        final ProcessBuilder command =
            new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@../engine/node/bin/jvm.args", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary, "-cp",
                System.getProperty("java.class.path"), Main.class.getName(), "rehearse")
                .redirectErrorStream(true).redirectOutput(output.toFile());
        command.environment().put("BALSA_NODE_CONFIG", dir.resolve("gone.conf").toString());
        final Process rehearsal = command.start();
        try {
            final int status = rehearsal.waitFor();
            assertEquals(ExitStatus.OK, status, Files.readString(output));
        } finally {
            rehearsal.destroyForcibly();
        }
        try (Stream<Path> files = Files.list(temporary)) {
            assertEquals(List.of(),
                files.filter(file -> file.getFileName().toString().startsWith("balsa-rehearsal-")).toList());
        }
    }
}
