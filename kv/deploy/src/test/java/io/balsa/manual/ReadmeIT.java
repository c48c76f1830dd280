package io.balsa.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import com.google.gson.JsonParser;
import io.balsa.kv.KvClient;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the README's commands through a shell and the real launchers, on free ports and in a temporary folder. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ReadmeIT {
    private static final int COMMAND_NOT_FOUND = 127;
    private static final int PORT = FreePorts.neighbours(25);
    private static final List<String> LINES = Page.of(Page.ROOT.resolve("README.md")).section("Run it").shell().lines()
        .map(line -> line.replaceFirst(" +#.*", "")).toList();
    private static final List<Process> STARTED = new CopyOnWriteArrayList<>();

    @TempDir
    private static Path dir;

    @BeforeAll
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    static void startTheCluster() throws IOException {
        final Process cluster = start(LINES.getFirst() + " --port " + PORT + " --raft-port " + (PORT + 3));
        assertTrue(cluster.inputReader(UTF_8).lines().anyMatch(line -> line.startsWith("ready")), ReadmeIT::messages);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        for (final Process process : STARTED) {
            process.destroy();
            if (!process.waitFor(1, TimeUnit.MINUTES)) {
                process.destroyForcibly();
            }
        }
    }

    static List<String> linesOfTheOtherShell() {
        return LINES.subList(1, LINES.size());
    }

    @ParameterizedTest
    @MethodSource("linesOfTheOtherShell")
    void works(String line) throws Exception {
        final Process process = start(line);
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        final int status = process.waitFor();
        if (line.startsWith("redis-cli")) {
            assumeFalse(status == COMMAND_NOT_FOUND, "did not run: redis-cli is missing");
            assertEquals("Guayaquil\n", output); // its status is 0 after an error reply too
        }
        assertEquals(0, status, ReadmeIT::messages);
        if (line.contains("/mr ")) {
            assertFalse(Files.readString(dir.resolve("words/mr-out-0")).isEmpty());
        }
    }

    @Test
    void everyFieldOfTheStatusIsDocumented() {
        final List<String> documented = Page.of(Page.ROOT.resolve("docs/operations.md")).inlineCode();
        assertEquals(List.of(), JsonParser.parseString(KvClient.status("127.0.0.1:" + PORT, Duration.ofMinutes(1)))
            .getAsJsonObject().keySet().stream().filter(field -> !documented.contains(field)).toList());
    }

    private static Process start(String line) throws IOException {
        final String relocated = Pattern.compile("\\b740(\\d)\\b").matcher(line)
            .replaceAll(port -> String.valueOf(PORT + Integer.parseInt(port.group(1))))
            .replace("/tmp/", "'" + dir + "'/");
        final ProcessBuilder shell = new ProcessBuilder("sh", "-c", "exec " + relocated).directory(Page.ROOT.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(dir.resolve("stderr").toFile()));
        shell.environment().keySet().removeIf(name -> name.startsWith("BALSA_"));
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        shell.environment().put("BALSA_CLUSTER", "127.0.0.1:" + PORT);
        shell.environment().put("BALSA_OPTS", "-XX:TieredStopAtLevel=1");
        STARTED.add(shell.start());
        return STARTED.getLast();
    }

    private static String messages() {
        return Page.read(dir.resolve("stderr"));
    }
}
