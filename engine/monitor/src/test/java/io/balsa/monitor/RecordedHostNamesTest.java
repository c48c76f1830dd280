package io.balsa.monitor;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that hosts keep the routes, metrics, labels and ids of the last release. */
@Tag("system")
final class RecordedHostNamesTest {
    @Test
    void hostsOfferTheSameNames(@TempDir Path dir) throws IOException {
        final Set<String> missing = new TreeSet<>(Files.readAllLines(Path.of("src/test/resources/4245c61a/names.txt")));
        try (HostNames hosts = new HostNames()) {
            hosts.start(dir, Poll.PATIENCE);
            assertDoesNotThrow(() -> Poll.await("all names appear", () -> { // the monitors sample at intervals
                missing.removeAll(hosts.names());
                return missing.isEmpty();
            }), missing::toString);
        }
    }
}
