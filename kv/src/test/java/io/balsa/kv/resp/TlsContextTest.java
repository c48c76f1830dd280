package io.balsa.kv.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.logging.Logger;

import io.balsa.harness.Poll;
import io.balsa.kv.Certificates;
import io.balsa.raft.shared.GuardedLogger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how often unusable TLS files are logged. */
class TlsContextTest {
    @TempDir
    private Path dir;

    @Test
    void newConnectionsLogEachLossOfAFileOnce() throws Exception {
        assertEquals(2, warningsOfTwoLosses(tls -> tls.serverEngine(false)));
    }

    @Test
    void checksOfTheDatesLogEachLossOfAFileOnce() throws Exception {
        assertEquals(2, warningsOfTwoLosses(TlsContext::checkDates));
    }

    /** Moves a file away and back twice, and returns the number of log lines that name it. */
    private long warningsOfTwoLosses(Consumer<TlsContext> use) throws Exception {
        final Path file = new Certificates(dir, "ca").authority();
        final TlsContext tls = new TlsContext(Optional.empty(), Optional.of(file));
        final List<String> lines = new CopyOnWriteArrayList<>();
        final String last = "the end of " + dir;
        final CountDownLatch ended = new CountDownLatch(1);
        final Logger logger = Logger.getLogger(TlsContext.class.getName());
        logger.setFilter(line -> {
            lines.add(line.getMessage());
            if (line.getMessage().equals(last)) {
                ended.countDown();
            }
            return false;
        });
        try {
            for (int loss = 0; loss < 2; loss++) {
                final Path away = Files.move(file, dir.resolve("away"));
                use.accept(tls);
                use.accept(tls);
                Files.move(away, file);
                use.accept(tls);
            }
            // GuardedLogger.flush gives up after a second, which is too soon on a slow machine.
            GuardedLogger.of(TlsContext.class).log(System.Logger.Level.WARNING, last);
            assertTrue(ended.await(Poll.PATIENCE.toNanos(), TimeUnit.NANOSECONDS));
        } finally {
            logger.setFilter(null);
        }
        return lines.stream().filter(line -> line.contains(file + " cannot be read")).count();
    }
}
