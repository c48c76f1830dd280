package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was logged before a start failed reaches the handlers before the program can exit. */
@Tag("system")
class FailedStartLoggingTest {
    @Test
    void aStartThatFailsWaitsForTheHandlers(@TempDir Path dir) {
        final Thread starter = Thread.currentThread();
        final CompletableFuture<String> first = new CompletableFuture<>();
        final Logger logger = Logger.getLogger(FailedStartLoggingTest.class.getName());
        logger.setFilter(line -> {
            Poll.await("the start flushes or fails", () -> first.isDone() || isFlushing(starter));
            first.complete(line.getMessage());
            return false;
        });
        final StateMachine<Long> machine = (index, term, command, offset, length) -> index;
        try {
            GuardedLogger.of(FailedStartLoggingTest.class).log(System.Logger.Level.WARNING, "the line");
            assertThrows(IllegalArgumentException.class,
                () -> LocalGroup.start(1, dir, member -> member.bootstrap(true).rebuild(true).start(machine)));
        } finally {
            first.complete("the failure");
            logger.setFilter(null);
        }
        assertEquals("the line", first.join());
    }

    private static boolean isFlushing(Thread thread) {
        return Stream.of(thread.getStackTrace()).anyMatch(frame -> frame.getMethodName().equals("flush"));
    }
}
