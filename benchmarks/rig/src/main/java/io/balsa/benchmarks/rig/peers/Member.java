package io.balsa.benchmarks.rig.peers;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.raft.RaftStatus;

/** One node in this process that takes operations itself, and tells the {@link Answers} it was made with. */
public interface Member extends AutoCloseable {
    boolean leads();

    /** See {@link Subject#propose}. */
    boolean propose(int slot, Command command) throws Exception;

    /** See {@link Subject#blockingWrite}. */
    default Optional<Consumer<Command>> blockingWrite() {
        return Optional.empty();
    }

    /** See {@link Subject#read}. */
    default boolean read(int slot) throws Exception {
        throw new UnsupportedOperationException("no linearizable reads here");
    }

    /** See {@link Subject#restartStages}. */
    default void restartStages() {
    }

    /** See {@link Subject#stages}. */
    default List<RaftStatus.Stage> stages() {
        return List.of();
    }

    /** Tells how far this member has come; needed between hosts only. */
    default Progress progress() {
        throw new UnsupportedOperationException("not measured between hosts");
    }

    /** Takes a snapshot under load, see {@link SnapshotRequests}; where {@link Setting#trims}, also drops the log. */
    default void snapshot() throws Exception {
    }

    /** Takes a snapshot at an idle leader and drops the log before it; needs {@link Setting#snapshots}. */
    default void compact() throws Exception {
        throw new UnsupportedOperationException("no snapshots here");
    }

    /** Says on stderr if the group has had more than its first election. */
    default void reportNewTerms() {
    }

    @Override
    void close();
}
