package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Commands;

/** Drives and checks the clients of one feature. {@link SimCluster} runs all workloads at the same time. */
interface SimWorkload<R> {
    /**
     * Generates commands, and adds its own workload to a run with streams. Tests implement it to bring in clients from
     * a module on which the test kit cannot depend.
     */
    interface Source extends Commands {
        <R> SimWorkload<R> open(SimCluster<R> cluster, SimStreams<R> streams, Codec<R> replies);

        /** Returns the plan to play, given the one that the seed has drawn. */
        default Plan adapt(Plan drawn) {
            return drawn;
        }
    }

    /** Schedules the clients. */
    void start();

    /** Stops the clients from making new calls. Called when the faults end. */
    void stop();

    /** Checks that the recovered group serves this workload's clients. */
    void requireService(Supplier<List<SimNode<R>>> members);

    /** Returns whether {@link #takeCommandNs} may ever be above 0. */
    default boolean slowsCommands() {
        return false;
    }

    /** Returns how long the command takes that {@code node} applies now. */
    default long takeCommandNs(SimNode<R> node) {
        return 0;
    }

    /** Lets {@code node} take part in rounds; see {@link SimWorld.Story#contentsOf}. */
    default Optional<StateContents> contentsOf(SimNode<R> node, StateMachine<R> machine) {
        return Optional.empty();
    }

    /** Returns whether this workload makes the members' states differ, so that their views must go unchecked. */
    default boolean splitsStates() {
        return false;
    }

    default void afterEvent() {
    }

    /** Called for each frame that a member sends. */
    default void onSend(FrameView frame) {
    }

    /** Called before a process opens {@code disk} under this node's id. */
    default void beforeStart(SimNode<R> node, SimDisk disk) {
    }

    /** Called when the first node of the group has applied the command whose digest is {@code content}. */
    default void onFirstApplied(SimNode<R> node, long index, long content) {
    }
}
