package io.balsa.mmap;

import io.balsa.mmap.internal.disk.ChronicleStart;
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
    private ChronicleRuntime() {
    }

    /**
     * Ends Chronicle's threads and removes its shutdown hook, so that an application that bundles Balsa can be
     * unloaded. Call it last, when all members and all queues of your own are closed. Logs and queues that are opened
     * afterwards work, but unmap their files on the writing thread, and Chronicle no longer watches their disks.
     */
    public static void stop() {
        ChronicleStart.stop();
    }
}
