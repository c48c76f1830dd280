package io.balsa.raft.shared;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Lowers Linux's timer slack, which is how late the kernel may wake a parked thread. The default of 50 us would be most
 * of a commit's latency. On other systems this class does nothing.
 */
public final class TimerSlack {
    private TimerSlack() {
    }

    /** Asks for the least slack for the calling platform thread. A failure is ignored silently. */
    public static void lower() {
        try {
            // thread-self must be resolved first: the file is opened by whatever thread the name then means
            final Path self = Path.of("/proc/thread-self").toRealPath();
            Files.writeString(Path.of("/proc", self.getFileName().toString(), "timerslack_ns"), "1");
        } catch (IOException | RuntimeException e) {
            // No such file, or not allowed: parks last a little longer, nothing else changes. It is not worth a line in
            // a log, whose handler might throw and end the thread.
        }
    }
}
