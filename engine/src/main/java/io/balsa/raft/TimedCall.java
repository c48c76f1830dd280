package io.balsa.raft;

import java.nio.ByteOrder;
import java.util.function.LongSupplier;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;

/** A call of a state machine that is told the time as well. */
final class TimedCall<R> extends ApplyCall<R> {
    private final Timed timed;
    /** What the machine said after the last call that may have changed it. */
    long now;
    long wakeAt;

    TimedCall(StateMachine<R> stateMachine, SnapshotStore snapshots, LongSupplier clock) {
        super(stateMachine, snapshots, clock);
        timed = (Timed) stateMachine;
        now = timed.now();
        wakeAt = timed.wakeAt();
    }

    @Override
    boolean isFor(byte entryKind) {
        return entryKind == RaftLog.TIME || super.isFor(entryKind);
    }

    @Override
    void applyOther(CommittedEntries entries) {
        if (entries.kind() == RaftLog.TIME) {
            timed.onTime(index, entries.buffer().getLong(entries.offset(), ByteOrder.LITTLE_ENDIAN));
        }
    }

    @Override
    void seeState() {
        now = timed.now();
        wakeAt = timed.wakeAt();
    }
}
