package io.balsa.raft.testkit;

import java.util.List;
import java.util.function.Supplier;

import io.balsa.raft.spi.Codec;

/** Clients of one feature with their checks, which {@link SimCluster} runs beside all others. */
interface SimWorkload<R> {
    /** Commands that bring further clients of streams. The tests of a module that the kit cannot use plug in here. */
    interface Source extends Commands {
        <R> SimWorkload<R> open(SimCluster<R> cluster, SimStreams<R> streams, Codec<R> replies);

        /** Returns the plan to play, given the one that the seed has drawn. */
        default Plan adapt(Plan drawn) {
            return drawn;
        }
    }

    /** Schedules the clients. */
    void start();

    /** The faults have ended, and the clients begin nothing new. */
    void stop();

    /** Checks that the recovered group serves them. */
    void requireService(Supplier<List<SimNode<R>>> members);

    /** A process is about to open {@code disk} under this node's id. */
    default void beforeStart(SimNode<R> node, SimDisk disk) {
    }

    /** A command with this digest was applied for the first time in the group. */
    default void onFirstApplied(SimNode<R> node, long index, long content) {
    }
}
