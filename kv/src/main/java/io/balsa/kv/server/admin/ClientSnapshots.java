package io.balsa.kv.server.admin;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.client.shared.Downloads;

/** Limits how often all clients of a node together have a snapshot taken, and how many they fetch. Any thread. */
public final class ClientSnapshots {
    /** The least time between two snapshots for clients: each writes the whole state. */
    static final long APART_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Downloads.Protocol RESP = new Downloads.Protocol(1 << 20,
        "too many clients fetch a snapshot of this node; try again when one is done",
        "the snapshot was closed after the client was silent for " + Downloads.IDLE.toSeconds() + " s; begin again",
        cause -> "the snapshot cannot be read: " + cause + "; check this node's disk");

    private final LongSupplier clockNs;
    private final AtomicLong lastTurnNs;
    private final Downloads<Object> downloads = new Downloads<>(new VirtualThreads(), RESP);

    private static final class VirtualThreads implements Downloads.Scheduler {
        @Override
        public <T> CompletableFuture<T> aside(Supplier<T> work) {
            return CompletableFuture.supplyAsync(work, Thread.ofVirtual().name("resp-snapshot")::start);
        }

        @Override
        public void after(Duration delay, Runnable task) {
            Thread.ofVirtual().name("resp-snapshot").start(() -> {
                LockSupport.parkNanos(delay.toNanos());
                task.run();
            });
        }
    }

    /** Takes a clock like {@link System#nanoTime()}. */
    public ClientSnapshots(LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.lastTurnNs = new AtomicLong(clockNs.getAsLong() - APART_NS);
    }

    Downloads<Object> downloads() {
        return downloads;
    }

    /**
     * Waits until a snapshot may be taken because a client asks.
     *
     * @return false when it may not be by the deadline, or this thread is interrupted
     */
    boolean awaitTurn(long deadlineNs) {
        while (true) {
            final long last = lastTurnNs.get();
            final long nowNs = clockNs.getAsLong();
            final long leftNs = APART_NS - (nowNs - last);
            if (leftNs <= 0) {
                if (lastTurnNs.compareAndSet(last, nowNs)) {
                    return true;
                }
            } else if (nowNs + leftNs - deadlineNs > 0 || Thread.currentThread().isInterrupted()) {
                return false;
            } else {
                LockSupport.parkNanos(this, leftNs);
            }
        }
    }
}
