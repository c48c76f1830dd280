package io.balsa.aeron.internal.buffer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Control groups as files in a folder of the test's own. */
class MemoryLimitTest {
    private static final long GIB = 1L << 30;

    @TempDir
    private Path mount;

    private void limit(String file, String text) throws IOException {
        Files.createDirectories(mount.resolve(file).getParent());
        Files.writeString(mount.resolve(file), text + "\n");
    }

    private long limitOf(String groups) throws IOException {
        final Path file = Files.writeString(mount.resolve("cgroup"), groups);
        return MemoryLimit.of(file, mount);
    }

    @Test
    @DisplayName("of a group and those around it, the least limit counts")
    void theLeastLimitCounts() throws IOException {
        limit("system.slice/memory.max", "" + GIB);
        limit("system.slice/balsa.service/memory.max", "" + 2 * GIB);
        assertEquals(GIB, limitOf("0::/system.slice/balsa.service\n"));
        limit("system.slice/balsa.service/memory.max", "max");
        assertEquals(GIB, limitOf("0::/system.slice/balsa.service\n"));
        assertEquals(MemoryLimit.NONE, limitOf("0::/user.slice\n"));
    }

    @Test
    @DisplayName("within a container the limit stands at the mount, whatever path is named")
    void withinAContainerTheLimitStandsAtTheMount() throws IOException {
        limit("memory.max", "" + GIB / 2);
        assertEquals(GIB / 2, limitOf("0::/\n"));
        assertEquals(GIB / 2, limitOf("0::/../../kubepods/pod7\n"));
    }

    @Test
    @DisplayName("version 1 has a hierarchy for memory alone, and a huge number where there is no limit")
    void versionOneHasAHierarchyForMemory() throws IOException {
        limit("memory/docker/ab12/memory.limit_in_bytes", "" + GIB);
        limit("memory/memory.limit_in_bytes", "9223372036854771712");
        assertEquals(GIB, limitOf("9:name=systemd:/x\n4:cpu,memory:/docker/ab12\n0::/\n"));
        assertEquals(9223372036854771712L, limitOf("4:memory:/\n"));
    }

    @Test
    @DisplayName("where there are no control groups there is no limit")
    void withoutControlGroupsThereIsNoLimit() {
        assertEquals(MemoryLimit.NONE, MemoryLimit.of(mount.resolve("absent"), mount));
    }
}
