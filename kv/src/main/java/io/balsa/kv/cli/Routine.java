package io.balsa.kv.cli;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Marks the lines of a node that need no attention, so that {@code balsa cluster} keeps them off the console. What
 * nobody has foreseen, such as a stack trace or the JVM's last words, has no mark and is shown.
 */
final class Routine extends Formatter {
    /** The option of {@code balsa node} that asks for marks. */
    static final String OPTION = "--mark-routine";
    /** Begins a routine line. */
    static final String MARK = "[routine] ";

    private final Formatter original;
    /** The loggers that have warned: their later records say that a trouble is over, so they are shown. */
    private final Set<String> haveWarned = ConcurrentHashMap.newKeySet();

    private Routine(Formatter original) {
        this.original = original;
    }

    /** Marks the routine records that this logger's handlers write. */
    static void markOutputOf(Logger logger) {
        for (final Handler handler : logger.getHandlers()) {
            if (handler.getFormatter() != null) {
                handler.setFormatter(new Routine(handler.getFormatter()));
            }
        }
    }

    @Override
    public String format(LogRecord record) {
        final String logger = String.valueOf(record.getLoggerName());
        if (record.getLevel().intValue() >= Level.WARNING.intValue()) {
            haveWarned.add(logger);
        }
        return (haveWarned.contains(logger) ? "" : MARK) + original.format(record);
    }
}
