package io.balsa.raft;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.internal.SingleRunner;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.ThreadOptions;
import io.balsa.raft.spi.Transport;

/**
 * Gives nodes the real time without the pauses of the JVM, so that only a silent leader loses its term. Running nodes
 * read the clock for each heartbeat at least, and a longer gap between two readings is cut short.
 */
final class PauselessClock {
    private long maxStepNs = TimeUnit.MILLISECONDS.toNanos(100);
    private long lastRealNs = System.nanoTime();
    private long nowNs;

    <R> RaftNode<R> start(RaftConfig config, Storage storage, Transport transport, StateMachine<R> machine) {
        return SingleRunner.start(config, storage, transport, machine, ThreadOptions.defaults(),
            GuardedLogger.of(RaftNode.class), this::nowNs, RaftNode::new);
    }

    synchronized void skip(Duration length) {
        nowNs += length.toNanos();
    }

    /** Stops the time for good. */
    synchronized void stop() {
        maxStepNs = 0;
    }

    private synchronized long nowNs() {
        final long realNs = System.nanoTime();
        nowNs += Math.min(realNs - lastRealNs, maxStepNs);
        lastRealNs = realNs;
        return nowNs;
    }
}
