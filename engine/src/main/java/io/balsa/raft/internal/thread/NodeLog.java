package io.balsa.raft.internal.thread;

import io.balsa.raft.shared.GuardedLogger;

/** Logs for one node, under its name. Any thread may call it. */
public final class NodeLog {
    private final System.Logger logger;
    private final String nodeName;

    /**
     * Makes a log for the named node. {@code logger} should be a {@link GuardedLogger}, so that callers never wait for
     * a log handler.
     */
    public NodeLog(System.Logger logger, String nodeName) {
        this.logger = logger;
        this.nodeName = nodeName;
    }

    /** Logs what needs no attention. */
    public void debug(String message) {
        logger.log(System.Logger.Level.DEBUG, nodeName + ": " + message);
    }

    /** Returns whether the backend takes the lines of {@link #debug}. */
    public boolean showsDebug() {
        return logger.isLoggable(System.Logger.Level.DEBUG);
    }

    /** Logs that a trouble is over. */
    public void info(String message) {
        logger.log(System.Logger.Level.INFO, nodeName + ": " + message);
    }

    /** Logs what an operator should know while the node goes on. */
    public void warn(String message) {
        warn(message, null);
    }

    /** Logs a warning with the exception that caused it. */
    public void warn(String message, Throwable trace) {
        logger.log(System.Logger.Level.WARNING, nodeName + ": " + message, trace);
    }

    /**
     * Logs what ends the node. Unlike the other methods it adds no name, so {@code message} must name the node.
     *
     * @param trace null where the message says all
     */
    public void error(String message, Throwable trace) {
        logger.log(System.Logger.Level.ERROR, message, trace);
    }
}
