package io.balsa.raft;

import java.io.InputStream;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;

/**
 * One call of the state machine, with a command, for a view of its state, with a snapshot to take its state from, or
 * for a caller's function of its state, and what came of it. While it runs it belongs to the thread that makes it, and
 * is all that this thread may touch; before and after it belongs to the owner of the loop. See {@link Baton}.
 */
class ApplyCall<R> {
    enum Kind { APPLY, FREEZE, RESTORE, LOOK }

    private final StateMachine<R> stateMachine;
    private final SnapshotStore snapshots;
    private final LongSupplier clock;

    Kind kind = Kind.APPLY;
    long index;
    long term;
    boolean appliesCommand;
    boolean digestsState;
    long startedNs;
    SnapshotStore.Snapshot snapshot;
    Look<?> look;

    R reply;
    /** Null unless the entry was a session's. */
    SessionMachine.Answer answer;
    long stateHash;
    Optional<StateMachine.View> view = Optional.empty();
    Throwable failure;
    long endedNs;

    ApplyCall(StateMachine<R> stateMachine, SnapshotStore snapshots, LongSupplier clock) {
        this.stateMachine = stateMachine;
        this.snapshots = snapshots;
        this.clock = clock;
    }

    void prepare(long entryIndex, CommittedEntries entries, boolean digestIsDue) {
        kind = Kind.APPLY;
        index = entryIndex;
        term = entries.term();
        appliesCommand = entries.isCommand();
        digestsState = digestIsDue;
        reply = null;
        answer = null;
        failure = null;
        startedNs = clock.getAsLong();
    }

    void prepareFreeze(long appliedIndex, long appliedTerm) {
        kind = Kind.FREEZE;
        index = appliedIndex;
        term = appliedTerm;
        failure = null;
        startedNs = clock.getAsLong();
    }

    void prepareRestore(SnapshotStore.Snapshot from) {
        kind = Kind.RESTORE;
        index = from.index();
        term = from.term();
        snapshot = from;
        failure = null;
        startedNs = clock.getAsLong();
    }

    void prepareLook(Look<?> atState, long appliedIndex, long appliedTerm) {
        kind = Kind.LOOK;
        index = appliedIndex;
        term = appliedTerm;
        look = atState;
        failure = null;
        startedNs = clock.getAsLong();
    }

    /** What the snapshot's state should be digested to. */
    long expectedHash() {
        return snapshot.stateHash();
    }

    /** Whatever is thrown is kept: only the owner of the loop can act upon it. */
    void run(CommittedEntries entries) {
        NodeThread.enterUserCode();
        try {
            switch (kind) {
                case APPLY -> {
                    apply(entries);
                    seeState();
                }
                case FREEZE -> {
                    stateHash = stateMachine.stateHash();
                    view = stateMachine.freeze();
                }
                case RESTORE -> {
                    try (InputStream state = snapshots.open(snapshot)) {
                        stateMachine.restore(StateStreams.reading(state));
                    }
                    stateHash = stateMachine.stateHash();
                    seeState();
                }
                case LOOK -> look.run();
            }
        } catch (Throwable e) {
            failure = e;
        }
        NodeThread.leaveUserCode();
        endedNs = clock.getAsLong();
    }

    /** Whether the state machine is to be shown entries of this kind, commands apart. */
    boolean isFor(byte entryKind) {
        return entryKind == RaftLog.SESSION;
    }

    /** Shows the machine an entry that is no command. */
    void applyOther(CommittedEntries entries) {
        // it concerns the engine alone
    }

    /** The state may have changed. */
    void seeState() {
        // nobody asks
    }

    private void applyInSession(SessionEntry entry) {
        if (!entry.isWellFormed()) {
            return; // on all members alike
        }
        if (!(stateMachine instanceof SessionMachine<R> sessions)) {
            throw new IllegalStateException("the group uses sessions and this state machine has none: wrap it in"
                + " ExactlyOnce.of, as the other members do");
        }
        answer = sessions.apply(index, term, entry);
    }

    private void apply(CommittedEntries entries) {
        if (appliesCommand) {
            reply = stateMachine.apply(index, term, entries.buffer(), entries.offset(), entries.length());
        } else if (entries.kind() == RaftLog.SESSION) {
            applyInSession(new SessionEntry(entries.buffer(), entries.offset(), entries.length()));
        } else {
            applyOther(entries);
        }
        if (digestsState) {
            stateHash = stateMachine instanceof SessionMachine<R> sessions ? sessions.comparedHash()
                : stateMachine.stateHash();
        }
    }
}
