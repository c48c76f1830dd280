package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

import io.balsa.harness.Poll;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the directories of a group whose leaders 1.2.0 has stopped at the 62nd replacement. */
@Tag("system")
class RecordedRenewalTest {
    /** A member maps a buffer for each direction of the control and the append stream to a peer. */
    private static final int BUFFERS_PER_PEER = 4;

    @Test
    void theGroupStartsChangesAgainAndHasTheBuffersOfANewOne(@TempDir Path dir, @TempDir Path buffers)
        throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources/25bf9b79/out-of-rows"))) {
            DirectoryArchive.unpack(archive, dir);
        }
        assertTrue(Files.readString(dir.resolve("failures")).contains("no row for server 64"));
        try (RenewedGroup group = new RenewedGroup(dir, buffers, 61, 64)) {
            assertEquals(63, group.replaceOldest());
            group.startNewcomer();
            assertEquals(64, group.replaceOldest());
            Poll.await("three members have two peers each", () -> count(buffers.toFile()) == 3 * 2 * BUFFERS_PER_PEER);
        }
    }

    /** Counts the buffers below {@code file}. Unlike {@code Files.walk}, it bears files that vanish meanwhile. */
    private static int count(File file) {
        final File[] children = file.listFiles();
        if (children == null) {
            return file.getName().endsWith(".logbuffer") ? 1 : 0;
        }
        return Arrays.stream(children).mapToInt(RecordedRenewalTest::count).sum();
    }
}
