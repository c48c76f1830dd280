package io.balsa.mmap;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.balsa.raft.shared.GuardedLogger;

/** What a class says to the log of the program, instead of the console. */
public final class LogLines extends Handler implements AutoCloseable {
    private final Logger logger;
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public LogLines(Class<?> type) {
        GuardedLogger.flush();
        logger = Logger.getLogger(type.getName());
        logger.addHandler(this);
        logger.setUseParentHandlers(false);
    }

    public List<String> all() {
        GuardedLogger.flush();
        return List.copyOf(lines);
    }

    public void clear() {
        GuardedLogger.flush();
        lines.clear();
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(line.getMessage());
    }

    @Override
    public void flush() {
        // nothing is held back
    }

    @Override
    public void close() {
        GuardedLogger.flush();
        logger.setUseParentHandlers(true);
        logger.removeHandler(this);
    }
}
