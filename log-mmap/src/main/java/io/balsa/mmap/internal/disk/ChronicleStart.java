package io.balsa.mmap.internal.disk;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.raft.shared.Threads;

/** Initialises Chronicle's shared classes once, on a thread that inherits nothing from the caller. */
public final class ChronicleStart {
    /** The classes whose initialisation touches the whole JVM. */
    private static final List<String> SHARED_CLASSES = List.of(
        "net.openhft.chronicle.core.Jvm",
        "net.openhft.chronicle.core.OS", // keeps an exception, and with it the classes on the stack
        "net.openhft.chronicle.core.internal.announcer.InternalAnnouncer",
        "net.openhft.chronicle.core.io.BackgroundResourceReleaser",
        "net.openhft.chronicle.queue.internal.AnalyticsHolder",
        "net.openhft.chronicle.threads.DiskSpaceMonitor");
    private static final String SLF4J_VERBOSITY = "slf4j.internal.verbosity";
    /**
     * The system properties that Chronicle's classes or SLF4J read once. They are set only during the initialisation,
     * and only if the embedder has not set them.
     */
    private static final Map<String, String> SETTINGS = Map.of(
        // Otherwise a file of this name in the class path, the working folder or its parent becomes system properties.
        "system.properties", "/dev/null",
        "chronicle.announcer.disable", "true",
        // The build excludes the library that reports each queue to a third party, but a user's may bring it back.
        "chronicle.analytics.disable", "true",
        // A program that has no use for SLF4J would get three lines about a missing provider, because of Chronicle.
        SLF4J_VERBOSITY, "ERROR");
    /** What the jar of a provider holds, for SLF4J 2 and for SLF4J 1. */
    private static final List<String> SLF4J_PROVIDERS =
        List.of("META-INF/services/org.slf4j.spi.SLF4JServiceProvider", "org/slf4j/impl/StaticLoggerBinder.class");

    private static boolean isStarted;

    private ChronicleStart() {
    }

    /** Ends Chronicle's threads, if a log has started them. */
    public static synchronized void stop() {
        if (isStarted) {
            Threads.uninterrupted(ChronicleLibrary::stopThreads);
        }
    }

    /** Returns when the classes are initialised, and throws the {@link Error} of one that fails. */
    public static synchronized void start() {
        if (isStarted) {
            return;
        }
        final AtomicReference<Throwable> failure = new AtomicReference<>();
        final Thread thread = new Thread(topGroup(), ChronicleStart::initialise, "balsa-chronicle-start", 0, false);
        thread.setContextClassLoader(ChronicleStart.class.getClassLoader());
        thread.setUncaughtExceptionHandler((ended, thrown) -> failure.set(thrown));
        thread.start();
        Threads.join(thread);
        if (failure.get() != null) {
            throw failure.get() instanceof Error error ? error : new ExceptionInInitializerError(failure.get());
        }
        isStarted = true;
    }

    private static ThreadGroup topGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }

    /** Leaves {@code SLF4J_VERBOSITY} alone if there is a provider, so that its warnings still appear. */
    private static void initialise() {
        final List<String> ours = SETTINGS.keySet().stream().filter(name -> System.getProperty(name) == null)
            .filter(name -> !name.equals(SLF4J_VERBOSITY) || !hasSlf4jProvider()).toList();
        ours.forEach(name -> System.setProperty(name, SETTINGS.get(name)));
        try {
            SHARED_CLASSES.forEach(ChronicleStart::initialise);
        } finally {
            ours.forEach(System::clearProperty);
        }
    }

    private static boolean hasSlf4jProvider() {
        return System.getProperty("slf4j.provider") != null
            || SLF4J_PROVIDERS.stream().map(ChronicleStart.class.getClassLoader()::getResource)
                .anyMatch(Objects::nonNull);
    }

    private static void initialise(String className) {
        try {
            Class.forName(className);
        } catch (ClassNotFoundException otherVersion) {
            // a release without the class has nothing of it to start
        }
    }
}
