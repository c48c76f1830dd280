package io.balsa.benchmarks.rig.watch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.benchmarks.FloorFile;
import io.balsa.benchmarks.rig.watch.Incident.Cause;
import io.balsa.harness.Launch;

/**
 * Watches the computer during an open loop. It runs in the rig's own process, which the pauses of a measured JVM do not
 * stop.
 */
public final class Watch {
    /** The line by which a measuring process asks for a watch. It lasts until the next cell. */
    public static final String REQUEST = "WATCH";

    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LATE_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long SLOW_FORCE_NS = TimeUnit.MILLISECONDS.toNanos(3);
    private static final int PROBE_FILE_BYTES = 64 << 10;
    private static final int PROBE_BYTES = 64;

    private final Queue<Incident> incidents = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final List<Future<?>> meters = new ArrayList<>();
    private volatile boolean privileged = true;
    private volatile boolean stopped;

    /**
     * Holds what a watch saw.
     *
     * @param privileged whether the hiccup meters had a core each and real-time priority; else they also count the
     *                   time for which the measured threads kept them waiting
     */
    public record Seen(List<Incident> incidents, boolean privileged) {}

    /** Begins to watch the cores, the disk of {@code dir} and the files under it. */
    public Watch(Path dir) {
        for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
            final int own = core;
            start(() -> hiccups(own));
        }
        start(this::stolenTime);
        start(() -> forces(dir.resolve("probe")));
        start(() -> files(dir));
    }

    private void start(Callable<Void> meter) {
        meters.add(threads.submit(meter));
    }

    private Void hiccups(int core) throws InterruptedException {
        if (!takePrecedence(core)) {
            privileged = false;
        }
        for (long before = System.nanoTime(); !stopped;) {
            LockSupport.parkNanos(SLEEP_NS);
            final long now = System.nanoTime();
            if (now - before - SLEEP_NS > LATE_NS) {
                incidents.add(Incident.ended(Cause.MACHINE, now, now - before - SLEEP_NS));
            }
            before = now;
        }
        return null;
    }

    /** Pins the calling thread and gives it real-time priority, for which the JDK has no calls. */
    private static boolean takePrecedence(int core) throws InterruptedException {
        try {
            final String thread = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString();
            return Launch.of("taskset", "-cp", core, thread).succeeds()
                && Launch.of("chrt", "-f", "-p", 1, thread).succeeds();
        } catch (IOException missing) {
            return false;
        }
    }

    private Void stolenTime() {
        for (long before = Machine.stolenNs(); !stopped;) {
            LockSupport.parkNanos(POLL_NS);
            final long stolen = Machine.stolenNs();
            if (stolen > before) {
                incidents.add(Incident.ended(Cause.STOLEN, System.nanoTime(), stolen - before));
            }
            before = stolen;
        }
        return null;
    }

    private Void forces(Path probe) throws IOException {
        try (FloorFile file = new FloorFile(probe, PROBE_FILE_BYTES, PROBE_BYTES, false)) {
            while (!stopped) {
                LockSupport.parkNanos(POLL_NS);
                final long before = System.nanoTime();
                file.append(PROBE_BYTES);
                final long now = System.nanoTime();
                if (now - before > SLOW_FORCE_NS) {
                    incidents.add(Incident.ended(Cause.DISK, now, now - before));
                }
            }
        }
        return null;
    }

    private Void files(Path dir) throws IOException, InterruptedException {
        try (FileChanges changes = new FileChanges(dir)) {
            while (!stopped) {
                changes.poll(incidents::add);
            }
        }
        return null;
    }

    /** Ends the watch. A meter that has failed is an error, since its silence would look like calm. */
    public Seen stop() throws IOException, InterruptedException {
        stopped = true;
        threads.shutdown();
        for (Future<?> meter : meters) {
            try {
                meter.get();
            } catch (ExecutionException e) {
                throw new IOException("the machine could not be watched: " + e.getCause(), e);
            }
        }
        return new Seen(List.copyOf(incidents), privileged);
    }
}
