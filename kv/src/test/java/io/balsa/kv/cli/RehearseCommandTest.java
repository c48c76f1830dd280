package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.harness.Jvm;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the launcher runs once for each JDK. */
@Tag("system")
class RehearseCommandTest {
    @Test
    void aClusterTakesAWriteWhateverTheSettingsAndLeavesNothing(@TempDir Path dir) throws Exception {
        final Path temporary = Files.createDirectory(dir.resolve("tmp"));
        Jvm.withFlags(Main.class, "-Djava.io.tmpdir=" + temporary).with("rehearse")
            .variable("BALSA_NODE_CONFIG", dir.resolve("gone.conf")).run().expect(ExitStatus.OK);
        try (Stream<Path> files = Files.list(temporary)) {
            assertEquals(List.of(),
                files.filter(file -> file.getFileName().toString().startsWith("balsa-rehearsal-")).toList());
        }
    }
}
