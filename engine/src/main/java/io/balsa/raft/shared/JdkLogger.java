package io.balsa.raft.shared;

import java.io.PrintStream;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.ResourceBundle;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Logs to {@code java.util.logging} under the logger's name, where the JDK's adapter would name the calling method. A
 * record that would reach only the JDK's default console is printed as one line in place of two. The configuration
 * belongs to the program, so this class only reads it.
 */
@NullMarked
final class JdkLogger implements System.Logger {
    private static final String FORMAT = "java.util.logging.SimpleFormatter.format";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);
    /**
     * Standard error as of this class's initialization. The JDK's {@code ConsoleHandler} ignores a later
     * {@code System.setErr} too.
     */
    private static final PrintStream STDERR = System.err;

    private final Logger logger;

    JdkLogger(String name) {
        logger = Logger.getLogger(name);
    }

    @Override
    public String getName() {
        return logger.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return logger.isLoggable(translate(level));
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, @Nullable String message,
                    @Nullable Throwable thrown) {
        final LogRecord record = new LogRecord(translate(level), message);
        record.setThrown(thrown);
        publish(record, bundle);
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, @Nullable String format,
                    @Nullable Object @Nullable... values) {
        final LogRecord record = new LogRecord(translate(level), format);
        record.setParameters(values);
        publish(record, bundle);
    }

    private void publish(LogRecord record, @Nullable ResourceBundle bundle) {
        record.setResourceBundle(bundle);
        record.setLoggerName(logger.getName());
        record.setSourceClassName(null); // a formatter then shows the logger's name
        record.setSourceMethodName(null);
        final Handler console = defaultConsole();
        if (console == null) {
            logger.log(record);
        } else if (logger.isLoggable(record.getLevel()) && console.isLoggable(record)) {
            STDERR.println(TIME.format(record.getInstant().atZone(ZoneId.systemDefault())) + " "
                + record.getLevel() + " " + logger.getName() + " " + console.getFormatter().formatMessage(record));
            if (record.getThrown() != null) {
                record.getThrown().printStackTrace(STDERR);
            }
        }
    }

    /**
     * Returns the root logger's {@code ConsoleHandler} if it is the only handler that records of {@code logger} reach,
     * and has the default format. Returns null if the program has chosen a configuration, a handler or a format, or a
     * filter or subclass for {@code logger}.
     */
    private @Nullable Handler defaultConsole() {
        if (System.getProperty("java.util.logging.config.file") != null
            || System.getProperty("java.util.logging.config.class") != null || System.getProperty(FORMAT) != null
            || LogManager.getLogManager().getProperty(FORMAT) != null || logger.getClass() != Logger.class
            || logger.getFilter() != null) {
            return null;
        }
        Logger root = logger;
        while (root.getParent() != null) {
            if (root.getHandlers().length > 0 || !root.getUseParentHandlers()) {
                return null;
            }
            root = root.getParent();
        }
        final Handler[] handlers = root.getHandlers();
        return handlers.length == 1 && handlers[0].getClass() == ConsoleHandler.class
            && handlers[0].getFormatter().getClass() == SimpleFormatter.class ? handlers[0] : null;
    }

    private static java.util.logging.Level translate(Level level) {
        return switch (level) {
            case ALL -> java.util.logging.Level.ALL;
            case TRACE -> java.util.logging.Level.FINER;
            case DEBUG -> java.util.logging.Level.FINE;
            case INFO -> java.util.logging.Level.INFO;
            case WARNING -> java.util.logging.Level.WARNING;
            case ERROR -> java.util.logging.Level.SEVERE;
            case OFF -> java.util.logging.Level.OFF;
        };
    }
}
