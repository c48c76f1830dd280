package io.balsa.raft.internal.apply;

import io.balsa.raft.shared.ApplyWatcher;
import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;

/** Extends the calls of a {@link Timed} state machine: applies time entries, and caches its times for the loop. */
public final class TimedCall<R> extends ApplyCall<R> {
    private final Timed timed;
    private final StuckTimer stuckTimer = new StuckTimer();
    final boolean countsLifetimes;
    final boolean countsGaps;
    /** The state machine's time after the last entry or restore; {@code date} and {@code wakeAt} are read with it. */
    long now;
    long date;
    /** The state's {@link CountsGaps#latestDate}, which is read with {@code now}. */
    long latestDate = CountsGaps.UNBOUNDED;
    /** The term of the last time entry that this process applied, or -1. */
    long timeTerm = -1;
    /** The deadline of the state machine's next timer, on the scale of {@code now}, or {@code Timed.NEVER}. */
    long wakeAt;
    /** Counts how often {@code now}, {@code date} and {@code wakeAt} were read. */
    long changes;
    /** The last value passed to {@link Timed#onLag}. It belongs to the loop. */
    private boolean lags;
    /** Whether the next {@link #cacheTimes} follows a new time entry. */
    private boolean isAfterTime;

    TimedCall(StateMachine<R> stateMachine, SnapshotStore snapshots) {
        super(stateMachine, snapshots);
        timed = (Timed) stateMachine;
        countsLifetimes = timed.countsLifetimes();
        countsGaps = CountsGaps.is(timed);
        cacheTimes();
    }

    /** Reports a change of lag. The time lags while a new timer could fire over an election timeout early. */
    void tellLag(boolean lagsNow) {
        if (lags != lagsNow) {
            lags = lagsNow;
            timed.onLag(lagsNow);
        }
    }

    void tellGapCounted() {
        if (countsGaps) {
            ((CountsGaps) timed).onGapCounted();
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
            timeTerm = entries.term();
            isAfterTime = index > replay().lastIndex(); // a replay shows what is over, or goes on after it
        }
    }

    @Override
    void report(ApplyWatcher<R> watcher, CommittedEntries entries, R reply, boolean hasRisen) {
        if (entries.kind() == RaftLog.TIME) {
            watcher.onTime(index, now);
        } else {
            super.report(watcher, entries, reply, hasRisen);
        }
    }

    @Override
    void cacheTimes() {
        changes++;
        now = timed.now();
        date = timed.date();
        wakeAt = timed.wakeAt();
        if (countsGaps) {
            latestDate = ((CountsGaps) timed).latestDate();
        }
        if (isAfterTime) {
            isAfterTime = false;
            if (stuckTimer.onTime(now, wakeAt)) {
                warn(StuckTimer.describe(now, wakeAt));
            }
        }
    }
}
