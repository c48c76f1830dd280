package io.balsa.mmap;

import java.security.PrivilegedAction;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.raft.spi.Threads;
import org.jspecify.annotations.NullMarked;

/**
 * Starts and stops the part of Chronicle Queue that all logs and queues of a class loader share.
 *
 * <p>Chronicle starts two threads and registers a shutdown hook when its classes are initialised, and cannot start them
 * a second time. An embedder's own queues use them too, so the close of a log leaves them running. The first log
 * initialises those classes on a thread that inherits nothing from its caller, so they keep only the class loader that
 * has Balsa. Classes that the embedder has initialised stay as they are.
 */
@NullMarked
public final class ChronicleRuntime {
    /** Read once by Chronicle's classes, and set for so long only. A value of the embedder's is kept. */
    private static final Map<String, String> SETTINGS = Map.of(
        // Otherwise a file of this name in the class path, the working folder or its parent becomes system properties.
        "system.properties", "/dev/null",
        "chronicle.announcer.disable", "true");

    private static boolean isStarted;

    private ChronicleRuntime() {
    }

    /**
     * Ends Chronicle's threads and removes its shutdown hook, so that an application that bundles Balsa can be
     * unloaded. Call it last, when all members and all queues of your own are closed. Logs and queues that are opened
     * afterwards work, but unmap their files on the writing thread, and Chronicle no longer watches their disks.
     */
    public static synchronized void stop() {
        if (isStarted) {
            Threads.uninterrupted(Journal.Library::stopThreads);
        }
    }

    /** Returns when the classes are initialised, and throws the {@link Error} of one that fails. */
    static synchronized void start() {
        if (isStarted) {
            return;
        }
        final AtomicReference<Throwable> failure = new AtomicReference<>();
        final Thread thread = detached(ChronicleRuntime::initialise);
        thread.setUncaughtExceptionHandler((ended, thrown) -> failure.set(thrown));
        thread.start();
        Threads.join(thread);
        if (failure.get() != null) {
            throw failure.get() instanceof Error error ? error : new ExceptionInInitializerError(failure.get());
        }
        isStarted = true;
    }

    /** Makes a thread that inherits nothing from the caller. */
    @SuppressWarnings("removal") // up to JDK 23, only this call keeps the callers' class loaders out of a new thread
    private static Thread detached(Runnable task) {
        final PrivilegedAction<Thread> making = () -> new Thread(topGroup(), task, "balsa-chronicle-start", 0, false);
        final Thread thread = java.security.AccessController.doPrivileged(making);
        thread.setContextClassLoader(ChronicleRuntime.class.getClassLoader());
        return thread;
    }

    private static ThreadGroup topGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }

    private static void initialise() {
        final List<String> ours = SETTINGS.keySet().stream().filter(name -> System.getProperty(name) == null).toList();
        ours.forEach(name -> System.setProperty(name, SETTINGS.get(name)));
        try {
            Journal.Library.SHARED_CLASSES.forEach(ChronicleRuntime::initialise);
        } finally {
            ours.forEach(System::clearProperty);
        }
    }

    private static void initialise(String className) {
        try {
            Class.forName(className);
        } catch (ClassNotFoundException otherVersion) {
            // a release without the class has nothing of it to start
        }
    }
}
