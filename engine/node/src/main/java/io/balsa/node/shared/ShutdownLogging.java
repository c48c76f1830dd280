package io.balsa.node.shared;

import java.util.logging.LogManager;

/**
 * Keeps the handlers of {@code java.util.logging} open after SIGTERM, while a node hands over and closes. The class is
 * public because the JDK creates it.
 */
public final class ShutdownLogging extends LogManager {
    /** Does nothing, whoever calls it, so that all handlers stay open. */
    @Override
    public void reset() {
        // The JDK calls this in a shutdown hook of its own, to remove all handlers.
    }
}
