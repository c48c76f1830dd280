package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chronicle Queue's system properties belong to the embedder, who may have queues in the same JVM. */
class LibrarySettingsTest {
    @TempDir
    private Path temp;

    @Test
    void theLogSetsNoneAndIsTheSameUnderThoseOfAnEmbedder() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final Process child = ChildJvm.start(List.of("-Dchronicle.table.store.timeoutMS=30000",
            "-Dnet.openhft.queue.builder.defaultEpoch=7200000",
            "-Dnet.openhft.queue.builder.defaultRollCycle=net.openhft.chronicle.queue.RollCycles:FAST_DAILY"),
            Embedder.class, dir);
        try (BufferedReader output = ChildJvm.output(child)) {
            assertEquals(List.of("{chronicle.table.store.timeoutMS=30000}"), output.lines().toList());
        }
        assertEquals(0, child.waitFor());
        Directories.use(dir, after -> assertEquals(50, Directories.terms(after.log()).size()));
    }

    /** Writes some segments, and prints the library's properties. */
    static final class Embedder {
        private Embedder() {
        }

        public static void main(String[] args) {
            Directories.use(Path.of(args[0]), storage -> Directories.appendDurably(storage.log(), 1, 50, 20_000));
            final Map<String, String> properties = new TreeMap<>();
            System.getProperties().stringPropertyNames().stream().filter(name -> name.startsWith("chronicle."))
                .forEach(name -> properties.put(name, System.getProperty(name)));
            System.out.println(properties);
        }
    }
}
