package io.balsa.raft.internal.apply;

import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.internal.status.HashVersions;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.shared.DeclaredHash;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Asks the state machine for its digest, in the forms that peers and snapshots get. It is used only at the start, by
 * {@link MarkedState}, and within an {@link ApplyCall}.
 */
public final class StateDigests {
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

    /** Returns whether the state machine gives a hash for its present state. */
    public static boolean hasHash(StateMachine<?> machine) {
        return new StateDigests(machine).unmarked() != StateMachine.NO_HASH;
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
     * is false if their versions differ, if {@code stored} covers the sessions alone, or if a digest is missing and not
     * {@linkplain #isLost lost}.
     */
    boolean contradicts(long compared, long stored) {
        return (compared != stored && HashVersions.areComparable(compared, stored) && stored != ofSessionsAlone())
            || isLost(compared, stored);
    }

    /**
     * Returns whether the state was stored with a hash of this version and has come back with 0, although the program's
     * class has {@code stateHash}. A running sum over a lost state looks so.
     */
    private boolean isLost(long compared, long stored) {
        return hasVanished(compared, stored) && HashVersions.versionIn(stored) == version && DeclaredHash.isIn(machine);
    }

    /** Warns, the first time, if the state after entry {@code index} has come back without its hash. */
    void warnIfUnchecked(long compared, long stored, long index, NodeLog log) {
        if (!hasWarned && hasVanished(compared, stored) && !isLost(compared, stored)) {
            hasWarned = true;
            log.warn("the state after entry " + index + " was stored with a hash and has none now, so this node goes on"
                + " with it unchecked; that is harmless if stateHash was removed");
        }
    }

    /** At a low level, {@code compared} also lacks a digest that the state machine has. */
    private boolean hasVanished(long compared, long stored) {
        return stored != StateMachine.NO_HASH && stored != ofSessionsAlone() && compared == StateMachine.NO_HASH
            && unmarked() == StateMachine.NO_HASH;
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
