package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.node.ExitStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class LastResortTest {
    @Test
    @Timeout(30)
    void aThreadThatDiesForWantOfMemoryTakesTheProcessWithIt() throws Exception {
        final Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx16m", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Greedy.class.getName())
            .redirectErrorStream(true).start();
        assertEquals("balsa: the heap is full, so this process ends; give it more (-Xmx in BALSA_OPTS)\n",
            new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(ExitStatus.UNAVAILABLE, process.waitFor());
    }

    /** A class that is missing stands for all that no command foresees. */
    @Test
    @Timeout(30)
    void anErrorOfTheMainThreadIsNoAnswer() throws Exception {
        final String incomplete = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.contains("log-mmap")).collect(Collectors.joining(File.pathSeparator));
        final Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1", "-cp", incomplete, Main.class.getName(), "log", "verify", "nowhere")
            .redirectErrorStream(true).start();
        final String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(said.contains("NoClassDefFoundError: io/balsa/mmap/"), said);
        assertEquals(ExitStatus.FAILED, process.waitFor(), said);
    }

    /** Fills the heap on one thread while another goes on, as a node's would. */
    static final class Greedy {
        private Greedy() {
        }

        public static void main(String[] arguments) {
            Thread.setDefaultUncaughtExceptionHandler(new LastResort());
            Thread.ofVirtual().start(() -> {
                final List<byte[]> all = new ArrayList<>();
                while (all.size() < 1_000) {
                    all.add(new byte[1 << 20]);
                }
                throw new IllegalStateException(all.size() + " MiB fit");
            });
            while (true) {
                LockSupport.park();
            }
        }
    }
}
