package io.balsa.cli;

import java.util.Locale;

import io.balsa.node.shared.ShutdownLogging;

/** Sets the JVM's properties for a program. */
public final class ProcessDefaults {
    private ProcessDefaults() {
    }

    /** Runs first in {@code main}: the JDK and the libraries read these properties once. */
    public static void apply(String program) {
        // A log record is one line, like every other message.
        System.setProperty("java.util.logging.SimpleFormatter.format", program + ": %5$s%n");
        System.getProperties().putIfAbsent("java.util.logging.manager", ShutdownLogging.class.getName());
        NameCache.shorten();
        // The log watches its space itself; Chronicle Queue would wake a thread for that every second.
        System.getProperties().putIfAbsent("chronicle.disk.monitor.disable", "true");
        Locale.setDefault(Locale.ROOT); // for the messages of libraries as well
    }
}
