package io.balsa.kv;

import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.Poll;
import io.balsa.kv.server.RespSocket;

/**
 * Increments a key of its own, one call at a time and at most 500 a second, and records how long each call took. Every
 * call must succeed and return the number of calls so far, so a write that is lost or executed twice shows at once.
 */
final class CountingWriter implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** A long series of calls may outlast the patience of one wait. */
    private static final int CALLS_PER_WAIT = 200;

    private record Call(long startedNs, long endedNs) {
    }

    private final String key;
    private final ConcurrentLinkedDeque<Call> calls = new ConcurrentLinkedDeque<>();
    private final AtomicLong count = new AtomicLong();
    private final FutureTask<Void> task;
    private volatile boolean stop;

    private CountingWriter(String key, AutoCloseable connection, Callable<Object> increment) {
        this.key = key;
        this.task = new FutureTask<>(() -> {
            try (connection) {
                run(increment);
            }
            return null;
        });
        Thread.ofPlatform().daemon().name(key).start(task);
    }

    /** Starts a writer that looks for the leader itself. */
    static CountingWriter throughClient(String key, List<String> addresses, Duration timeout) {
        final KvClient client = KvClient.connect(addresses, timeout);
        return new CountingWriter(key, client, () -> client.increment(bytes(key), 1));
    }

    /** Starts a writer that stays at one node, like {@code redis-cli}. */
    static CountingWriter throughPlainConnection(String key, int port) throws IOException {
        final RespSocket socket = new RespSocket(port);
        return new CountingWriter(key, socket, () -> socket.ask("INCR", key));
    }

    private void run(Callable<Object> increment) throws Exception {
        while (!stop) {
            final long startedNs = System.nanoTime();
            assertEquals(count.get() + 1, increment.call(), key);
            calls.add(new Call(startedNs, System.nanoTime()));
            count.incrementAndGet();
            LockSupport.parkNanos(startedNs + INTERVAL_NS - System.nanoTime());
        }
    }

    /** Waits until each writer has made so many more calls. */
    static void awaitCalls(List<CountingWriter> writers, int more) {
        final long[] goals = writers.stream().mapToLong(writer -> writer.count.get() + more).toArray();
        for (int i = 0; i < goals.length; i++) {
            final CountingWriter writer = writers.get(i);
            while (writer.count.get() < goals[i]) {
                writer.awaitCount(Math.min(goals[i], writer.count.get() + CALLS_PER_WAIT));
            }
        }
    }

    private void awaitCount(long goal) {
        Poll.await(key + " has made " + goal + " calls", () -> {
            if (task.isDone()) {
                throw new AssertionError(key + " failed", task.exceptionNow());
            }
            return count.get() >= goal;
        });
    }

    /** Returns how many milliseconds the calls took that overlap a period, in ascending order. */
    static double[] waitsMs(List<CountingWriter> writers, long fromNs, long toNs) {
        return writers.stream().flatMap(writer -> writer.calls.stream())
            .filter(call -> call.endedNs - fromNs >= 0 && call.startedNs - toNs < 0)
            .mapToDouble(call -> (call.endedNs - call.startedNs) / 1e6).sorted().toArray();
    }

    /** Compares the store with what was acknowledged; after {@link #close}. */
    void check(KvClient client) {
        assertArrayEquals(bytes(Long.toString(count.get())), client.get(bytes(key)).orElseThrow(), key);
    }

    /** Ends after the call under way, and throws what a call has thrown. */
    @Override
    public void close() {
        stop = true;
        assertDoesNotThrow(() -> task.get(), key);
    }
}
