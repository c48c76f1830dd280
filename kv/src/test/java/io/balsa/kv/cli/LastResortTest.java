package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.node.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class LastResortTest {
    @Test
    void aThreadThatDiesForWantOfMemoryTakesTheProcessWithIt() throws Exception {
        assertEquals("balsa: the heap is full, so this process ends; give it more (-Xmx in BALSA_OPTS)\n",
            Jvm.withoutFlags(Greedy.class, "-Xmx16m").run().expect(ExitStatus.UNAVAILABLE).output());
    }

    /** A class that is missing stands for all that no command foresees. */
    @Test
    void anErrorOfTheMainThreadIsNoAnswer() throws Exception {
        final String incomplete = Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !entry.contains("log-mmap")).collect(Collectors.joining(File.pathSeparator));
        final String said = Launch.of(Jvm.JAVA, Jvm.QUICK_START, "-cp", incomplete, Main.class.getName(), "log",
            "verify", "nowhere").run().expect(ExitStatus.FAILED).output();
        assertTrue(said.contains("NoClassDefFoundError: io/balsa/mmap/"), said);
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
