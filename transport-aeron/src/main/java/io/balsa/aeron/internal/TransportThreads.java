package io.balsa.aeron.internal;

import io.balsa.raft.shared.GuardedLogger;

/** Starts a transport's short-lived threads, and logs its warnings, under the name of its member. */
public record TransportThreads(String name) {
    public static final TransportThreads UNNAMED = new TransportThreads("balsa");
    /** Operators configure the logger of the published class. */
    private static final String LOGGER_NAME = "io.balsa.aeron.AeronTransport";

    /** Runs {@code task} on a new daemon thread, whose name is {@code name}, a hyphen and {@code job}. */
    public void start(String job, Runnable task) {
        Thread.ofPlatform().daemon().name(name + "-" + job).start(task);
    }

    /** Logs {@code message} as a warning, prefixed with {@code name} unless this equals {@link #UNNAMED}. */
    public void warn(String message) {
        GuardedLogger.of(LOGGER_NAME)
            .log(System.Logger.Level.WARNING, equals(UNNAMED) ? message : name + ": " + message);
    }
}
