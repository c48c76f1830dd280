package io.balsa.benchmarks.rig.load;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.raft.RaftStatus;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * What is measured: a small replicated map on three nodes, driven by one caller. Operations under way are told apart by
 * slots, small numbers that the caller hands out and gets back in {@link Answers}.
 *
 * <p>One thread calls every method of a subject.
 */
public interface Subject extends AutoCloseable {
    /** Members of every group here. */
    int NODES = 3;

    /** Starts the nodes, which may not have a leader yet; says {@code answers} what becomes of operations. */
    void start(Answers answers) throws Exception;

    /** Hands over a write; false when the subject takes no more just now, or has no leader that is known. */
    boolean propose(int slot, Command command) throws Exception;

    /** Returns the write of a system whose callers block, which any thread may call. Closed loops prefer it. */
    default Optional<Consumer<Command>> blockingWrite() {
        return Optional.empty();
    }

    /** Returns a load that the leader's own process runs and times, one write at a time, to compare a client with. */
    default Optional<Load> writesAtLeader(int bytes) {
        return Optional.empty();
    }

    /** Hands over a linearizable read of one value; false as for a write. */
    default boolean read(int slot) throws Exception {
        throw new UnsupportedOperationException("no linearizable reads here");
    }

    /** Hands over a question that the server answers by itself; false as for a write. */
    default boolean ping(int slot) throws Exception {
        throw new UnsupportedOperationException("nothing to ask for here");
    }

    /** How many answers the caller waits for once {@code width} operations are under way. */
    default int answersAwaited(int width) {
        return Math.max(1, width / 2);
    }

    /** Whether answers come only while the caller calls {@link #poll()}; else the caller may sleep. */
    default boolean isPolled() {
        return false;
    }

    /** How the caller waits between polls that find nothing. */
    default IdleStrategy polling() {
        return new BackoffIdleStrategy(100, 10, 1_000, 50_000);
    }

    /** Sends what was handed over, takes what answers there are; returns how much was done. */
    default int poll() {
        return 0;
    }

    /** Is called a few times a second while other systems have the turn. */
    default void rest() {
    }

    /** Asks each server for its applied index; empty where the nodes run the rig's machines, which count themselves. */
    default Optional<long[]> appliedIndexes() {
        return Optional.empty();
    }

    /** The node that took the last write that was answered. */
    default int leader() throws Exception {
        throw new UnsupportedOperationException("this system does not tell its leader");
    }

    /** Begins anew to count how long the stages of an operation take, where the system tells. */
    default void restartStages() {
    }

    /** How long the stages of an operation took, where the system tells; else empty. */
    default List<RaftStatus.Stage> stages() {
        return List.of();
    }

    /** CPU time so far of processes other than this one that belong to the subject, in nanoseconds. */
    default long otherCpuNs() {
        return 0;
    }

    @Override
    void close() throws IOException;
}
