package io.balsa.raft.shared;

import java.util.ResourceBundle;

import org.jspecify.annotations.Nullable;

/**
 * Logs for threads that must go on whatever the program's log handlers do. All these loggers share one queue, whose
 * thread calls the handlers. Behind a handler that blocks, 1,000 lines wait; further ones are dropped and counted. Only
 * if there is no memory to queue a line does the caller's thread run the handlers. What a handler throws goes to
 * standard error, with the message, and an interrupt flag that it leaves is cleared.
 */
public final class GuardedLogger implements System.Logger {
    private static final LogQueue QUEUE = new LogQueue(GuardedLogger::warnOfDroppedLines);

    private final System.Logger logger;

    private GuardedLogger(System.Logger logger) {
        this.logger = logger;
    }

    /** Returns a guarded logger with the name of {@code type}. */
    public static System.Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Returns the logger of this name, for a class whose package differs from the name that operators configure. */
    public static System.Logger of(String name) {
        return new GuardedLogger(backend(name));
    }

    private static System.Logger backend(String name) {
        final Module finder = System.LoggerFinder.getLoggerFinder().getClass().getModule();
        return "java.logging".equals(finder.getName()) ? new JdkLogger(name) : System.getLogger(name);
    }

    /** Waits until the handlers have received all queued lines, but at most for a second. A node's close calls it. */
    public static void flush() {
        QUEUE.flush();
    }

    @Override
    public String getName() {
        return logger.getName();
    }

    /** Asks the backend on the calling thread, without the queue or the guard. */
    @Override
    public boolean isLoggable(Level level) {
        return logger.isLoggable(level);
    }

    /** Queues the line whatever its level. The backend checks the level later, so a disabled line takes room too. */
    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, @Nullable String message,
                    @Nullable Throwable thrown) {
        queue(message, thrown, () -> logger.log(level, bundle, message, thrown));
    }

    /** Queues the line whatever its level. The {@code values} are formatted later, so they must not change. */
    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, @Nullable String format,
                    @Nullable Object @Nullable... values) {
        queue(format, null, () -> logger.log(level, bundle, format, values));
    }

    /** {@code message} and {@code trace} are printed only if {@code logging} throws. */
    private static void queue(@Nullable String message, @Nullable Throwable trace, Runnable logging) {
        QUEUE.add(() -> guard(message, trace, logging));
    }

    /** Bypasses the queue. */
    private static void warnOfDroppedLines(long lines) {
        try {
            final String message = lines + " log lines were dropped while a log handler blocked; check what reads "
                + "this process's log";
            guard(message, null, () -> backend(GuardedLogger.class.getName()).log(Level.WARNING, message));
        } catch (OutOfMemoryError e) {
            // The notice is dropped, since the lines that follow matter more.
        }
    }

    private static void guard(@Nullable String message, @Nullable Throwable trace, Runnable logging) {
        final boolean wasInterrupted = Thread.currentThread().isInterrupted();
        try {
            logging.run();
        } catch (Throwable e) { // the program's
            printInstead(message, trace, e);
        }
        if (!wasInterrupted) {
            Thread.interrupted();
        }
    }

    /**
     * Never throws. {@code thrown} is the failure of the log handler, and {@code trace} the exception that was to be
     * logged.
     */
    private static void printInstead(@Nullable String message, @Nullable Throwable trace, Throwable thrown) {
        try {
            System.err.println(message + " (printed here, since a log handler threw " + thrown + ")");
            if (trace != null) {
                trace.printStackTrace();
            }
        } catch (Throwable e) {
            // Nothing more can be done: memory is exhausted, or the exception cannot be printed.
        }
    }
}
