package io.balsa.benchmarks.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Throttles a process of its own. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
final class ThrottleTest {
    @Test
    void aProcessStopsAndRunsInTurnsUntilTheThrottleIsClosed() throws Exception {
        assumeTrue(Launch.of("bash", "--version").succeeds(), "needs bash");
        try (Child process = Launch.of("cat").start()) {
            final Throttle throttle = new Throttle(process.pid(), 30);
            try (throttle) {
                Poll.await("a stop", () -> isStopped(process));
                Poll.await("a turn", () -> !isStopped(process));
                Poll.await("another stop", () -> isStopped(process));
            }
            assertFalse(isStopped(process));
        }
    }

    private static boolean isStopped(Child process) throws IOException {
        return Files.readString(Path.of("/proc/" + process.pid() + "/stat")).contains(") T ");
    }
}
