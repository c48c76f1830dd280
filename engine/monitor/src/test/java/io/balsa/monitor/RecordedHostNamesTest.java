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

/** Checks that hosts keep the routes, metrics, labels and ids of former releases. */
@Tag("system")
final class RecordedHostNamesTest {
    @Test
    void hostsOfferTheSameNames(@TempDir Path dir) throws IOException {
        final Set<String> missing = new TreeSet<>(Files.readAllLines(Path.of("src/test/resources/5df88623/names.txt")));
        missing.addAll(Files.readAllLines(Path.of("src/test/resources/b8e52cdb/names.txt")));
        missing.addAll(Files.readAllLines(Path.of("src/test/resources/25bf9b79/names.txt")));
        missing.addAll(Files.readAllLines(Path.of("src/test/resources/e4ef2f68/names.txt")));
        missing.addAll(Files.readAllLines(Path.of("src/test/resources/7d278b01/names.txt")));
        missing.addAll(Files.readAllLines(Path.of("src/test/resources/c795d7e9/names.txt")));
        missing.addAll(Files.readAllLines(Path.of("src/test/resources/d2ab1c2f/names.txt")));
        try (HostNames hosts = new HostNames()) {
            hosts.start(dir, Poll.PATIENCE);
            assertDoesNotThrow(() -> Poll.await("all names appear", () -> { // the monitors sample at intervals
                missing.removeAll(hosts.names());
                return missing.isEmpty();
            }), missing::toString);
        }
    }
}
