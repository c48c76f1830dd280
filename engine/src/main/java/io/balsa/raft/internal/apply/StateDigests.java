package io.balsa.raft.internal.apply;

import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.internal.status.HashVersions;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;

/**
 * Asks the state machine for its digest, in the forms that peers and snapshots get. It is used only at the start, by
 * {@link MarkedState}, and within an {@link ApplyCall}.
 */
final class StateDigests {
    private final StateMachine<?> machine;
    /** The version of the state machine's hash function. Only digests of one version are comparable. */
    private final int version;

    StateDigests(StateMachine<?> machine) {
        this.machine = machine;
        version = HashVersions.of(machine);
    }

    /**
     * Returns the digest that peers compare, marked with {@code version}. Returns {@code StateMachine.NO_HASH} if the
     * state machine has no digest, or if {@code version} is positive and the {@linkplain Levels level} is below
     * {@code Levels.HASH_VERSIONS}.
     */
    long compared(int level) {
        if (version > 0 && level < Levels.HASH_VERSIONS) {
            return StateMachine.NO_HASH; // an older member would take it for one of version 0
        }
        final long hash = machine instanceof SessionMachine<?> sessions ? sessions.comparedHash() : machine.stateHash();
        return hash == StateMachine.NO_HASH ? hash : HashVersions.mark(hash, version);
    }

    /** Returns the digest for the header of a snapshot. */
    long stored(int level) {
        final long hash = compared(level);
        return hash == StateMachine.NO_HASH ? ofSessionsAlone() : hash;
    }

    /**
     * Returns whether the restored state, whose digest is {@code compared}, contradicts the header of its snapshot. It
     * is false if a digest is missing, if their versions differ, or if {@code stored} covers the sessions alone.
     */
    boolean contradicts(long compared, long stored) {
        return compared != stored && HashVersions.areComparable(compared, stored) && stored != ofSessionsAlone();
    }

    /**
     * Returns the digest of the sessions alone, which older members expect in the snapshot of a state machine without a
     * digest; {@link StateMachine#NO_HASH} unless the state machine is a {@code SessionMachine}.
     */
    private long ofSessionsAlone() {
        return machine instanceof SessionMachine<?> sessions ? sessions.withSessions(StateMachine.NO_HASH)
            : StateMachine.NO_HASH;
    }
}
