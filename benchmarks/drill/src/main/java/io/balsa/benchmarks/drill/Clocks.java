package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Steps the wall clock of single processes, with libfaketime. Monotonic clocks and the host's stay as they are. */
final class Clocks {
    private static final String OFFSET_FILE = "clock";

    private Clocks() {
    }

    static Optional<Path> library() {
        final String named = System.getenv("BALSA_FAKETIME");
        return (named != null ? Stream.of(Path.of(named).toAbsolutePath())
            : Stream.of("lib/x86_64-linux-gnu", "lib/aarch64-linux-gnu", "lib64", "lib", "local/lib")
                .map(folder -> Path.of("/usr", folder, "faketime/libfaketimeMT.so.1")))
            .filter(Files::isRegularFile).findFirst();
    }

    /** Returns the variables that give a process the clock of the folder {@code home}. */
    static Map<String, String> variables(Path home) {
        return Map.of("LD_PRELOAD", library().orElseThrow().toString(),
            "FAKETIME_TIMESTAMP_FILE", home.resolve(OFFSET_FILE).toString(), "FAKETIME_CACHE_DURATION", "1",
            "FAKETIME_DONT_FAKE_MONOTONIC", "1", "FAKETIME_FORCE_MONOTONIC_FIX", "0", "NO_FAKE_STAT", "1");
    }

    /** Sets how far the clock is ahead. The process sees that within two seconds. */
    static void set(Path home, long seconds) throws IOException {
        final Path next = Files.writeString(home.resolve("clock.next"), String.format(Locale.ROOT, "%+d%n", seconds));
        Files.move(next, home.resolve(OFFSET_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Removes the shared memory that the library leaves when its process is killed. */
    static void forget(long pid) throws IOException {
        Files.deleteIfExists(Path.of("/dev/shm/faketime_shm_" + pid));
        Files.deleteIfExists(Path.of("/dev/shm/sem.faketime_sem_" + pid));
    }
}
