package io.balsa.mapreduce.worker;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the abandoned tasks on virtual threads against the spare carriers of this JVM. The JVM never takes a carrier
 * from a thread that computes, and Java cannot tell whether one that waits is pinned. So each counts until it ends, for
 * all jobs.
 */
public final class Carriers {
    private static final String PARALLELISM = "jdk.virtualThreadScheduler.parallelism";
    private static final String POOL_SIZE = "jdk.virtualThreadScheduler.maxPoolSize";
    /** Carriers start on demand, and each abandoned task may keep a processor busy. */
    private static final int SPARES = 32;

    /** Oldest first. Under the lock of this class. */
    private static final Map<Thread, RunningTask> ABANDONED = new LinkedHashMap<>();

    private Carriers() {
    }

    /** Gives this JVM spare carriers, unless its options set a number. Call it before the first virtual thread. */
    public static void addSpares() {
        System.getProperties().putIfAbsent(PARALLELISM,
            Integer.toString(Runtime.getRuntime().availableProcessors() + SPARES));
    }

    static synchronized void count(RunningTask abandoned) {
        ABANDONED.put(abandoned.thread(), abandoned);
    }

    /** Returns a report that names the oldest abandoned task, once no carrier is spare: a line, then its stack. */
    static synchronized Optional<String> shortage() {
        ABANDONED.keySet().removeIf(thread -> !thread.isAlive());
        if (ABANDONED.isEmpty() || ABANDONED.size() < spares()) {
            return Optional.empty();
        }
        final RunningTask oldest = ABANDONED.values().iterator().next();
        return Optional.of(oldest.name() + ": it does not end, and abandoned tasks (" + ABANDONED.size()
            + ") leave virtual threads no spare carrier; let the job's code end when it is interrupted, or raise -D"
            + PARALLELISM + "\n" + oldest.place());
    }

    private static int spares() {
        final int processors = Runtime.getRuntime().availableProcessors();
        return Math.min(Integer.getInteger(PARALLELISM, processors), Integer.getInteger(POOL_SIZE, Integer.MAX_VALUE))
            - processors;
    }
}
