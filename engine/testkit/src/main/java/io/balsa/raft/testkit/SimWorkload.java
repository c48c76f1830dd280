package io.balsa.raft.testkit;

import java.util.List;
import java.util.function.Supplier;

/** Clients of one feature with their checks, which {@link SimCluster} runs beside all others. */
interface SimWorkload<R> {
    /** Schedules the clients. */
    void start();

    /** The faults have ended, and the clients begin nothing new. */
    void stop();

    /** Checks that the recovered group serves them. */
    void requireService(Supplier<List<SimNode<R>>> members);

    /** A command with this digest was applied for the first time in the group. */
    default void onFirstApplied(SimNode<R> node, long index, long content) {
    }
}
