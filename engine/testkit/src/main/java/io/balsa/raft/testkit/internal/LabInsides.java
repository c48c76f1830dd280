package io.balsa.raft.testkit.internal;

import io.balsa.raft.testkit.SimLab;

/**
 * Gives Balsa's own tests the simulated parts of a {@link SimLab}.
 *
 * @param <R> the state machine's result
 */
public interface LabInsides<R> {
    SimWorld<R> world();

    /** Returns the network, for tests that send their own messages. */
    LabNetwork network();

    /** Returns the snapshots on this server's disk. */
    SimSnapshots snapshots(int server);

    /** Copies the durable contents of this server's disk, which must have no snapshots. */
    SimDisk.Copy copyOfDisk(int server);

    /**
     * Replaces a server's disk by an older copy, and starts the server with its links cut. The server is then allowed
     * to stop if it detects the rollback.
     */
    void putBack(int server, SimDisk.Copy copy);
}
