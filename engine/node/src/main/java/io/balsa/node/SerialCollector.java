package io.balsa.node;

import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.raft.shared.GuardedLogger;

/** Warns of a large heap under the serial collector, which the JVM chooses by itself in a small container. */
final class SerialCollector {
    private static final System.Logger LOGGER = GuardedLogger.of(SerialCollector.class);
    /** A full collection of a larger heap can outlast an election timeout of a second. */
    private static final long MAX_HEAP_BYTES = 512 << 20;
    /** The name under which HotSpot lists the serial collector of the old generation. */
    private static final String OLD_COLLECTOR = "MarkSweepCompact";
    private static final AtomicBoolean CHECKED = new AtomicBoolean();

    private SerialCollector() {
    }

    /** Checks the JVM at the first call only, since all its members share the heap. */
    static void warnOnce(String member) {
        final long heap = Runtime.getRuntime().maxMemory();
        if (heap > MAX_HEAP_BYTES && !CHECKED.getAndSet(true) && isInUse()) {
            LOGGER.log(System.Logger.Level.WARNING, member + ": the JVM uses the serial collector for a heap of "
                + (heap >> 20) + " MiB: its pauses can take seconds, and depose a leader; choose -XX:+UseG1GC, and "
                + "with values of 512 KiB or more also -XX:G1HeapRegionSize=8m");
        }
    }

    private static boolean isInUse() {
        try {
            return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().equals(OLD_COLLECTOR));
        } catch (LinkageError withoutJavaManagement) {
            return false;
        }
    }
}
