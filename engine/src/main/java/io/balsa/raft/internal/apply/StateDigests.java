package io.balsa.raft.internal.apply;

import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.internal.status.HashVersions;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Asks the state machine for its digest, in the forms that peers and snapshots get. It is used only at the start, by
 * {@link MarkedState}, and within an {@link ApplyCall}.
 */
final class StateDigests {
    private final StateMachine<?> machine;
    /** The version of the state machine's hash function. Only digests of one version are comparable. */
    private final int version;
    private boolean hasWarned;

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
        final long hash = unmarked();
        return hash == StateMachine.NO_HASH ? hash : HashVersions.mark(hash, version);
    }

    private long unmarked() {
        return machine instanceof SessionMachine<?> sessions ? sessions.comparedHash() : machine.stateHash();
    }

    /** Takes the state of a machine that has {@link StateContents}, or returns null if it has a hash. */
    StateContents.@Nullable Frozen freezeContents() {
        return unmarked() == StateMachine.NO_HASH ? StateContents.of(machine).orElseThrow().freeze() : null;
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
     * Warns, the first time, if the state after entry {@code index} was stored with a digest and has come back without
     * one. The member goes on, since a release may remove its hash. But a running sum over a lost state looks the same.
     */
    void warnIfLost(long compared, long stored, long index, NodeLog log) {
        final boolean hadHash = stored != StateMachine.NO_HASH && stored != ofSessionsAlone();
        // At a low level, compared also lacks a digest that the state machine has.
        if (hadHash && !hasWarned && compared == StateMachine.NO_HASH && unmarked() == StateMachine.NO_HASH) {
            hasWarned = true;
            log.warn("the state after entry " + index + " was stored with a hash and has none now, so this node goes on"
                + " with it unchecked; that is harmless if stateHash was removed; if stateHash is a sum of 0, the state"
                + " may be lost: restart no other member, check the state, and return 1 in place of 0");
        }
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
