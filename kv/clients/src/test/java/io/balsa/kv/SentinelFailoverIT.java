package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills leaders while every library counts through Sentinel, with its defaults and with the documented options. */
@Tag("clients")
@Timeout(900)
class SentinelFailoverIT {
    private static final int KILLS = Integer.getInteger("kills", 3);
    private static final Duration PATIENCE = Poll.PATIENCE.multipliedBy(2);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(Long.getLong("pause.ms", 5));

    private final List<Load> loads = new ArrayList<>();

    @Test
    @SuppressWarnings("try") // the clients are a resource only to be closed before the cluster
    void everyLibraryFindsTheNextLeaderAndLosesNoIncrement(@TempDir Path dir) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(3, dir); Closeable clients = this::closeClients) {
            cluster.startAll();
            cluster.awaitNewestLevel(PATIENCE);
            final List<Integer> ports = IntStream.range(0, cluster.size()).mapToObj(cluster::respPort).toList();
            for (final ClientLibrary library : ClientLibrary.values()) {
                loads.add(new Load(library, new ClientLibrary.Setup(ports, true, false)));
                loads.add(new Load(library, new ClientLibrary.Setup(ports, true, true)));
            }
            loads.forEach(load -> load.thread.start());
            for (int kill = 0; kill < KILLS; kill++) {
                awaitProgress();
                final int leader = cluster.awaitLeader(PATIENCE).node();
                loads.forEach(load -> load.longestGapNs.set(0));
                cluster.kill(leader);
                awaitProgress(); // while the node is away
                loads.forEach(load -> load.gapsMs.add(TimeUnit.NANOSECONDS.toMillis(load.longestGapNs.get())));
                cluster.start(leader);
                cluster.awaitCaughtUp(leader, PATIENCE);
            }
            awaitProgress();
            assertAll(loads.stream().map(load -> load::finish));
        }
    }

    private void closeClients() {
        loads.forEach(load -> load.stopped = true);
        loads.forEach(load -> load.counter.close());
    }

    private void awaitProgress() throws InterruptedException {
        loads.forEach(load -> load.progress.drainPermits());
        for (final Load load : loads) {
            assertTrue(load.progress.tryAcquire(10, PATIENCE.toSeconds(), TimeUnit.SECONDS),
                () -> load.key + " does not go on; its last error: " + load.lastError);
        }
    }

    /** Increments a key of its own, so each sum shows how often the calls since the last one were executed. */
    private static final class Load {
        final String key;
        final boolean once;
        final ClientLibrary.Counter counter;
        final Thread thread = Thread.ofPlatform().daemon().unstarted(this::count);
        final Semaphore progress = new Semaphore(0);
        final AtomicLong longestGapNs = new AtomicLong();
        final List<Long> gapsMs = new ArrayList<>();
        volatile boolean stopped;
        volatile RuntimeException lastError;
        private long sum;
        private long errors;
        private long lost;
        private long repeated;

        Load(ClientLibrary library, ClientLibrary.Setup setup) throws IOException, InterruptedException {
            once = setup.once();
            key = library + (once ? "-once" : "-defaults");
            counter = library.connect(setup);
        }

        private void count() {
            long answeredNs = System.nanoTime();
            long calls = 0;
            while (!stopped) {
                try {
                    calls++;
                    final long executed = counter.increment(key) - sum;
                    lost += Math.max(0, 1 - executed);
                    repeated += Math.max(0, executed - calls);
                    calls = Math.max(0, calls - executed); // a call that timed out may run later
                    sum += executed;
                    longestGapNs.accumulateAndGet(System.nanoTime() - answeredNs, Math::max);
                    answeredNs = System.nanoTime();
                    progress.release();
                } catch (RuntimeException e) {
                    errors++;
                    lastError = e;
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }

        void finish() throws InterruptedException {
            stopped = true;
            thread.join();
            System.out.printf(Locale.ROOT, "%-24s sum %d, repeated %d, gaps in ms %s, errors %d, last: %.120s%n",
                key, sum, repeated, gapsMs.stream().sorted().toList(), errors, lastError);
            assertEquals(0, lost, key + " lost increments");
            assertFalse(once && repeated > 0, key + " repeated increments");
        }
    }
}
