package io.balsa.monitor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Writes what {@link HostNames} finds with the version on the class path: {@code DIR FILE}. */
final class HostNamesRecorder {
    public static void main(String[] arguments) throws Exception {
        try (HostNames hosts = new HostNames()) {
            hosts.start(Path.of(arguments[0]), Duration.ofMinutes(1));
            Thread.sleep(3_000); // the monitors take a sample
            Files.write(Path.of(arguments[1]), hosts.names());
        }
    }
}
