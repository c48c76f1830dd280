package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Keeps the reason of a failure out of the log, since the program prints it as its last line. The log shows it after
 * all when that line is late, as it is behind a disk that hangs.
 */
final class FailureLines {
    private static final long HELD_SECONDS = 5;

    /** Held here, because a logger without a reference is collected and loses its filter. */
    private final List<Logger> loggers;
    private final Executor later;
    private final List<LogRecord> held = new ArrayList<>();
    /** The reason that the program prints; null until it is known. */
    private volatile String reported;

    /** @param loggers those whose errors all end the member */
    FailureLines(List<Logger> loggers) {
        this(loggers, CompletableFuture.delayedExecutor(HELD_SECONDS, TimeUnit.SECONDS));
    }

    FailureLines(List<Logger> loggers, Executor later) {
        this.loggers = loggers;
        this.later = later;
    }

    /** Begins to hold the loggers' errors back, unless the operator routes the log: the last line goes to stderr. */
    void install() {
        if (System.getProperty("java.util.logging.config.file") == null
            && System.getProperty("java.util.logging.config.class") == null) {
            loggers.forEach(logger -> logger.setFilter(this::passes));
        }
    }

    /** Drops the lines that give this reason, and writes the others. */
    void reports(String reason) {
        reported = reason;
        release();
    }

    private boolean passes(LogRecord record) {
        if (!record.getLevel().equals(Level.SEVERE)) {
            return true;
        }
        synchronized (held) {
            if (reported != null) {
                return !repeats(record);
            }
            held.add(record);
        }
        later.execute(this::release);
        return false;
    }

    private boolean repeats(LogRecord record) {
        return reported != null && record.getMessage().contains(reported);
    }

    private void release() {
        final List<LogRecord> due;
        synchronized (held) {
            due = held.stream().filter(record -> !repeats(record)).toList();
            held.clear();
        }
        for (final Handler handler : Logger.getLogger("").getHandlers()) {
            due.forEach(handler::publish);
        }
    }
}
