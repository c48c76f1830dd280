package io.balsa.raft.spi;

import java.io.IOException;
import java.util.Optional;

import org.jspecify.annotations.NullMarked;

/**
 * Lets a state machine keep its state on a disk of its own: implement it beside {@link StateMachine}. Commands write
 * into an open transaction, which only {@link #checkpoint} commits, together with the engine's
 * <i>mark</i>. A restart applies the entries after the mark, and snapshots are written only on demand.
 *
 * <p><b>After a crash the state must be exactly that of the mark which {@link #open} returns, and that mark must be no
 * older than that of the last {@link Force} that has returned.</b> The state includes what
 * {@link StateMachine#stateHash}, {@link Timed#now}, {@link Timed#date} and {@link Timed#wakeAt} return.
 *
 * <p>The state machine must implement {@link StateMachine#freeze}, which is called with all changes committed, and
 * {@link StateMachine#restore}, which follows {@link #clear} and may commit its parts without a mark.
 *
 * <p>These methods are called as those of the state machine are, one at a time. Whatever they throw stops the node.
 * Close the database after the node, and drop the open transaction then. Closing a node waits only for a limited time,
 * so on a stalled disk a call, a force or a {@linkplain StateMachine#freeze view} may outlast it: let the database's
 * close wait for those, and refuse later ones.
 */
@NullMarked
public interface OnDisk {
    /**
     * Drops the open transaction, loads the committed state and returns its mark. The node calls it before its first
     * command, perhaps several times, and again if another node is started with this state machine.
     *
     * @return what the last surviving {@link #checkpoint} was given; empty if there is none since {@link #clear}. A
     *     state without a mark is replaced, except at a founder's first start, so throw if the mark cannot be read
     */
    Optional<byte[]> open() throws IOException;

    /**
     * Commits all changes since the last checkpoint together with this mark, atomically. Commands wait for this call,
     * so it should leave waiting for the disk to the returned {@link Force}. Earlier checkpoints and the parts of a
     * restore may still be unforced: where the database could keep this mark and lose those in a power failure, force
     * them first.
     *
     * @param mark replaces the former one; the state machine may keep the array
     */
    Force checkpoint(byte[] mark) throws IOException;

    /**
     * Removes the whole state and the open transaction, durably. The mark must go first, so that a crash leaves it only
     * with its whole state. No force runs and no view is being written meanwhile.
     */
    void clear() throws IOException;

    /** Makes a checkpoint survive a power failure. */
    @FunctionalInterface
    interface Force {
        /**
         * Returns once the mark and all of its state are durable, also what earlier checkpoints or an earlier process
         * wrote. It may run on another thread, beside later commands and checkpoints. One force runs at a time, and
         * that of a later checkpoint may take its place.
         */
        void run() throws IOException;
    }
}
