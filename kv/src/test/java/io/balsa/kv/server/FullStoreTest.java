package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.balsa.harness.Exit;
import io.balsa.harness.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link FullStore}, which a new command joins by its form in {@code RandomWords}. */
@Tag("slow")
final class FullStoreTest {
    private static final int LINES_SHOWN = 30;

    @Test
    void noCommandAndNoStalledReaderExhaustsASmallHeap() throws Exception {
        // The commands compute for minutes, so the optimizing compiler pays.
        final Exit store = Jvm.withFlags(FullStore.class, "-Xmx48m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=4").run();
        final List<String> lines = store.lines();
        assertEquals(0, store.status(),
            () -> String.join("\n", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size())));
    }
}
