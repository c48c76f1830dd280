package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.ToolProvider;

import net.openhft.chronicle.queue.QueueSystemProperties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chronicle Queue's system properties belong to the embedder, who may have queues in the same JVM. */
@Tag("system")
class LibrarySettingsTest {
    @TempDir
    private Path temp;

    @Test
    void theLogIsTheSameUnderThoseOfAnEmbedder() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final Map<String, String> defaults = Map.of(QueueSystemProperties.DEFAULT_EPOCH_PROPERTY, "7200000",
            QueueSystemProperties.DEFAULT_ROLL_CYCLE_PROPERTY, "net.openhft.chronicle.queue.RollCycles:FAST_DAILY");
        defaults.forEach(System::setProperty);
        try {
            assertDoesNotThrow(
                () -> Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 50, 20_000)));
        } finally {
            defaults.keySet().forEach(System::clearProperty);
        }
        Directories.use(dir, after -> assertEquals(50, Directories.terms(after.log()).size()));
    }

    @Test
    void theLogSetsNone() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        assertEquals(List.of("{chronicle.table.store.timeoutMS=30000}"),
            ChildJvm.of(Embedder.class, dir, "-Dchronicle.table.store.timeoutMS=30000").run().expect(0).lines());
    }

    @Test
    void theLibraryPrintsNoBanner() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        assertEquals(List.of("silent: true"), ChildJvm.of(Banner.class, dir).run().expect(0).lines());
    }

    @Test
    void theLibraryReportsNoQueueToAThirdParty() throws Exception {
        final Path source = Files.writeString(temp.resolve("Analytics.java"), """
            package net.openhft.chronicle.analytics;
            public class Analytics {
                public static Object builder(String id, String secret) {
                    Runtime.getRuntime().halt(7);
                    return null;
                }
            }
            """);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-d", temp + "", source + ""));
        final String withAnalytics = "-Xbootclasspath/a:" + temp;
        final Path dir = Directories.formatted(temp.resolve("node"));
        ChildJvm.of(Embedder.class, dir, withAnalytics).run().expect(0);
        ChildJvm.of(Embedder.class, dir, withAnalytics, "-Dchronicle.analytics.disable=false").run().expect(7);
    }

    /** Opens the log, and prints the library's own switch: these tests have no logger that would show the banner. */
    static final class Banner {
        private Banner() {
        }

        public static void main(String[] args) throws ReflectiveOperationException {
            Directories.use(Path.of(args[0]), storage -> {});
            final Field silent = Class.forName("net.openhft.chronicle.core.internal.announcer.InternalAnnouncer")
                .getDeclaredField("DISABLE_ANNOUNCEMENT");
            silent.setAccessible(true);
            System.out.println("silent: " + silent.get(null));
        }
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
