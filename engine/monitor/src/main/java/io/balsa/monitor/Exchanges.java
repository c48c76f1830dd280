package io.balsa.monitor;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs HTTP exchanges, and abandons the oldest when too many are under way, so that stalled clients cannot keep a probe
 * waiting. Interrupting an exchange closes its connection.
 *
 * <p>Uses platform threads: the server of JDK 21 reads under a monitor, which would pin the carriers of the service's
 * virtual threads.
 */
final class Exchanges implements Executor, AutoCloseable {
    static final int MOST = 32;

    private final ExecutorService threads =
        Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("balsa-http-", 1).factory());
    private final SequencedSet<Thread> running = new LinkedHashSet<>();

    @Override
    public void execute(Runnable exchange) {
        threads.execute(() -> {
            enter();
            try {
                exchange.run();
            } finally {
                leave();
            }
        });
    }

    private synchronized void enter() {
        if (running.size() == MOST) {
            running.removeFirst().interrupt();
        }
        running.add(Thread.currentThread());
    }

    private synchronized void leave() {
        running.remove(Thread.currentThread());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
