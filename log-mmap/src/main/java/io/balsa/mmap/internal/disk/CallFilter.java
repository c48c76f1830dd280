package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells whether seccomp filters this process's system calls. A process cannot ask what its filter allows, and may be
 * killed for trying: systemd's set for services lacks {@code mincore}.
 */
final class CallFilter {
    static final boolean IS_ABSENT = isAbsent(Path.of("/proc/thread-self/status"));

    private CallFilter() {
    }

    /**
     * Tells whether {@code status}, a status file of {@code /proc}, says that seccomp is off; false if it is
     * unreadable.
     */
    static boolean isAbsent(Path status) {
        try {
            return Files.readAllLines(status, StandardCharsets.ISO_8859_1).contains("Seccomp:\t0");
        } catch (IOException hidden) {
            return false;
        }
    }
}
