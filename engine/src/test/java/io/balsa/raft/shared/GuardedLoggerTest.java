package io.balsa.raft.shared;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the rule that no thread that serves waits for a log handler. */
final class GuardedLoggerTest {
    private static final Pattern DIRECT_OUTPUT =
        Pattern
            .compile("System\\.(getLogger|err|out)\\b|printStackTrace\\(|import (java\\.util\\.logging|org\\.slf4j)");
    /** Commands print their results, and a streaming task waits for its own stderr as its program would. */
    private static final Pattern MAY_WAIT =
        Pattern.compile(".*/(cli/.*|(GuardedLogger|JdkLogger|ShutdownLogging|ErrorLines|package-info)\\.java)");

    private final BlockingQueue<String> written = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @Test
    @Tag("system")
    void aHandlerThatBlocksHoldsUpNeitherACallerNorAFlush() throws InterruptedException {
        final Logger handled = Logger.getLogger(GuardedLoggerTest.class.getName());
        handled.setFilter(line -> written.add(line.getMessage()) && released.join());
        try {
            final System.Logger logger = GuardedLogger.of(GuardedLoggerTest.class);
            assertTimeoutPreemptively(PATIENCE, () -> {
                logger.log(System.Logger.Level.WARNING, "first");
                assertEquals("first", written.take());
                logger.log(System.Logger.Level.ERROR, "second", new IOException());
                GuardedLogger.flush();
            });
            released.complete(false);
            assertEquals("second", written.take());
        } finally {
            released.complete(false);
            handled.setFilter(null);
        }
    }

    @Test
    void linesBeyondTheBoundAreCountedAndTheOthersKeepTheirOrder() throws InterruptedException {
        final LogQueue queue = new LogQueue(count -> written.add(count + " dropped"));
        assertTimeoutPreemptively(PATIENCE, () -> {
            queue.add(() -> {
                written.add("blocks");
                released.join();
            });
            assertEquals("blocks", written.take());
            for (int i = 0; i < LogQueue.MAX_LINES + 7; i++) {
                final String line = "line " + i;
                queue.add(() -> written.add(line));
            }
        });
        released.complete(true);
        for (int i = 0; i < LogQueue.MAX_LINES; i++) {
            assertEquals("line " + i, written.take());
        }
        assertEquals("7 dropped", written.take());
    }

    @Test
    @Tag("system")
    void theExitWaitsForTheLastLine() throws IOException, InterruptedException {
        final Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Exiting.class.getName()).start();
        assertEquals(3, process.waitFor());
        assertEquals("last", new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    /** Writes its line only once the exit has begun. */
    static final class Exiting {
        public static void main(String[] args) {
            final CompletableFuture<String> exits = new CompletableFuture<>();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> exits.complete("last")));
            new LogQueue(count -> {}).add(() -> {
                final String line = exits.join();
                while (Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().equals("balsa-logging-exit"))) {
                    LockSupport.parkNanos(100_000);
                }
                System.out.print(line);
                System.out.flush();
            });
            System.exit(3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"engine", "engine/node", "engine/typed", "engine/client", "engine/monitor", "log-mmap",
        "transport-aeron", "kv", "mapreduce"})
    void codeThatServesLogsOnlyThroughTheQueue(String module) throws IOException {
        final List<String> direct = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                if (!MAY_WAIT.matcher(file.toString()).matches()) {
                    Files.readAllLines(file).stream().map(String::strip)
                        .filter(line -> !line.startsWith("*") && !line.startsWith("/"))
                        .filter(DIRECT_OUTPUT.asPredicate()).forEach(line -> direct.add(file + ": " + line));
                }
            }
        }
        assertEquals(List.of(), direct, "use GuardedLogger");
    }
}
