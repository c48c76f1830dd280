package io.balsa.raft;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import io.balsa.raft.shared.GuardedLogger;

/** Collects what the engine logs during a step of a test. */
final class LoggedLines {
    private LoggedLines() {
    }

    /** Runs {@code step}, and returns the lines that the logger of {@code source} got meanwhile. */
    static List<String> of(Class<?> source, Runnable step) {
        final List<String> lines = new CopyOnWriteArrayList<>();
        final Logger logger = Logger.getLogger(source.getName());
        GuardedLogger.flush();
        logger.setFilter(line -> !lines.add(line.getMessage()));
        try {
            step.run();
            GuardedLogger.flush();
        } finally {
            logger.setFilter(null);
        }
        return lines;
    }
}
