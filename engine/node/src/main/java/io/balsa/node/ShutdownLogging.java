package io.balsa.node;

import java.util.logging.LogManager;

import org.jspecify.annotations.NullMarked;

/**
 * Keeps the log open after SIGTERM, while a node hands over and closes. Public because the JDK creates it.
 *
 * @hidden
 */
@NullMarked
public final class ShutdownLogging extends LogManager {
    /** Does nothing, whoever calls it, so that all handlers stay open. */
    @Override
    public void reset() {
        // The JDK calls this in a shutdown hook of its own, to remove all handlers.
    }
}
