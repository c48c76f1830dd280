package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link FullStore}, which a new command joins by its form in {@code RandomWords}. */
@Tag("slow")
@Timeout(300)
final class FullStoreTest {
    private static final int LINES_SHOWN = 30;

    @Test
    void noCommandAndNoStalledReaderExhaustsASmallHeap(@TempDir Path dir) throws Exception {
        final Path output = dir.resolve("output.txt");
        final Process store = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "@../engine/node/bin/jvm.args", "-Xmx48m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), FullStore.class.getName())
            .redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            final int status = store.waitFor();
            final List<String> lines = Files.readAllLines(output, StandardCharsets.ISO_8859_1);
            assertEquals(0, status,
                () -> String.join("\n", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size())));
        } finally {
            store.destroyForcibly();
        }
    }
}
