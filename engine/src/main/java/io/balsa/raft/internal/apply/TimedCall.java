package io.balsa.raft.internal.apply;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;

/** A call of a state machine that is told the time as well. */
public final class TimedCall<R> extends ApplyCall<R> {
    private final Timed timed;
    final boolean countsLifetimes;
    /** What the machine said after the last call that may have changed it. */
    long now;
    long date;
    long wakeAt;
    /** Counts those calls. */
    long changes;
    /** What the machine was told last; belongs to the loop. */
    private boolean lags;

    TimedCall(StateMachine<R> stateMachine, SnapshotStore snapshots) {
        super(stateMachine, snapshots);
        timed = (Timed) stateMachine;
        countsLifetimes = timed.countsLifetimes();
        seeState();
    }

    /** Tells the machine when the time begins or ceases to lag. */
    void tellLag(boolean lagsNow) {
        if (lags != lagsNow) {
            lags = lagsNow;
            timed.onLag(lagsNow);
        }
    }

    @Override
    boolean isFor(byte entryKind) {
        return entryKind == RaftLog.TIME || super.isFor(entryKind);
    }

    @Override
    void applyOther(CommittedEntries entries) {
        if (entries.kind() == RaftLog.TIME) {
            TimeEntry.apply(timed, index, entries.buffer(), entries.offset(), entries.length());
        }
    }

    @Override
    void seeState() {
        changes++;
        now = timed.now();
        date = timed.date();
        wakeAt = timed.wakeAt();
    }
}
