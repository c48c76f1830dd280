package io.balsa.raft.testkit;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.StateMachine;

/**
 * Creates the state machines that run on the servers of a lab.
 *
 * @param <R> the state machine's result
 */
@FunctionalInterface
public interface LabService<R> {
    /** Makes the state machine of a process that starts on this server. */
    StateMachine<R> start(int server, Snapshots snapshots);

    /** Gives a service access to its server's snapshots. */
    interface Snapshots {
        /** Returns the state in the server's newest snapshot, or empty without a snapshot. */
        Optional<byte[]> newest();

        /**
         * Requests a snapshot of the applied state, as the labs' {@code Snapshot(index)} does. If it is called while an
         * entry is applied, the snapshot holds the state right after that entry, unless an earlier snapshot is still
         * being written.
         *
         * @return a future that completes when the snapshot is durable
         */
        CompletableFuture<Long> take();
    }
}
