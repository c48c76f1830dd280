package io.balsa.raft.internal;

import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.internal.thread.Baton;
import io.balsa.raft.spi.RaftLog;

/**
 * Lets the loop force a short batch itself while it has nothing else to do, which saves waking the log thread and being
 * woken by it. The thread that watches takes the loop from a force that stalls, as from a slow call of the state
 * machine. Belongs to the loop, except for {@link #underWay} and {@link #take}.
 */
final class LoopForces {
    /** In place of the number of a force. */
    static final long NONE = 0;

    /** After other work, the loop stays free for more of it for so long. */
    private static final long QUIET_NS = 20_000_000;
    /** The state machine runs before the force. After a cycle of this length, the two overlap again for a while. */
    private static final long LONG_CYCLE_NS = 250_000;
    private static final int CYCLES_OF_OVERLAP = 8;

    private final RaftLog log;
    private final Baton baton;
    private final long heartbeatNs;
    /** The number of the force that the loop is in; its negative while a former loop is still in it. */
    private final AtomicLong underWay = new AtomicLong(NONE);
    private final Runnable begin = this::begin;
    private boolean isAllowed;
    private boolean isPlanned;
    private long count;
    private long busyUntilNs;
    private long questions;
    private long nextHeartbeatNs;

    LoopForces(RaftLog log, Baton baton, long heartbeatNs) {
        this.log = log;
        this.baton = baton;
        this.heartbeatNs = heartbeatNs;
    }

    /** Promises that a thread watches, and that {@link #force} follows each cycle that has planned one. */
    void allow() {
        isAllowed = true;
    }

    /** A caller was served who needs no disk, and whose next request a force would delay. */
    void onRead(long nowNs) {
        busyUntilNs = nowNs + QUIET_NS;
    }

    /** Takes the number of the leader's messages without entries. Beyond its heartbeats, they confirm reads. */
    void onQuestions(long soFar, long nowNs) {
        if (soFar != questions) {
            if (nowNs < nextHeartbeatNs) {
                onRead(nowNs);
            }
            questions = soFar;
            nextHeartbeatNs = nowNs + heartbeatNs / 2;
        }
    }

    /**
     * Decides whether the log's batch stays open for {@link #force}.
     *
     * @param isIdle whether the member expects nothing before the force ends
     */
    boolean plan(boolean isIdle, long nowNs) {
        isPlanned = isAllowed && isIdle && nowNs >= busyUntilNs && !baton.isAway() && underWay.get() == NONE
            && log.isBatchQuick();
        return isPlanned;
    }

    boolean isPlanned() {
        return isPlanned;
    }

    /**
     * Forces the batch at the end of a cycle.
     *
     * @return false when the loop was taken meanwhile: the calling thread must not touch the node any more
     */
    boolean force(long cycleBeganNs, long nowNs) {
        isPlanned = false;
        if (nowNs - cycleBeganNs > LONG_CYCLE_NS) {
            busyUntilNs = Math.max(busyUntilNs, nowNs + CYCLES_OF_OVERLAP * LONG_CYCLE_NS);
        }
        baton.beginBatch(); // keeps the thread that watches up
        log.forceBatch(begin);
        if (underWay.getAndSet(NONE) < NONE) {
            return false;
        }
        baton.endBatch();
        return true;
    }

    private void begin() {
        underWay.set(++count);
    }

    /** Returns the number of the force that the loop is in, or {@link #NONE}. */
    long underWay() {
        return Math.max(underWay.get(), NONE);
    }

    /** Takes the loop from this force. Returns false when it has ended just now. */
    boolean take(long force) {
        return underWay.compareAndSet(force, -force);
    }
}
