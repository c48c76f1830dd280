package io.balsa.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Launch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures a directory whose log has a volume of its own. */
class DiskUsageTest {
    @TempDir
    private Path dir;

    @Test
    void filesThatARebuildSetAsideAreNotCounted() throws IOException {
        for (final String run : List.of("log/run-0000000002", "log/damaged-log/run-0000000001")) {
            Files.write(Files.createDirectories(dir.resolve(run)).resolve("19700101-01LX.cq4"), new byte[10]);
        }
        assertEquals(10, DiskUsage.of(dir).orElseThrow().log());
    }

    @Test
    @Tag("system")
    void theFullestVolumeIsShown() throws Exception {
        final Path log = Files.createDirectory(dir.resolve("log"));
        assumeTrue(Launch.of("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", log).succeeds(), "it may mount");
        try {
            Files.write(log.resolve("filler"), new byte[1 << 20]);
            final DiskUsage usage = DiskUsage.of(dir).orElseThrow();
            assertEquals(0, usage.free());
            assertEquals(1 << 20, usage.size());
        } finally {
            assertTrue(Launch.of("umount", log).succeeds());
        }
    }
}
