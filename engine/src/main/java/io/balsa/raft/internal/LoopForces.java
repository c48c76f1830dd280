package io.balsa.raft.internal;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.spi.RaftLog;
import org.agrona.LangUtil;

/**
 * Lets the loop force a short batch itself while it has nothing else to do, which saves waking the log thread and being
 * woken by it. The watcher takes the loop from a force that stalls, as from a slow call of the state machine. Belongs
 * to the loop, except for {@link #underWay} and {@link #take}.
 */
final class LoopForces {
    /** In place of the number of a force. */
    static final long NONE = 0;

    /** After a read, the loop stays free for the next ones for so long. */
    private static final long QUIET_NS = 20_000_000;
    /** The state machine runs before the force. Where it takes longer, the two overlap again for so many batches. */
    private static final long MAX_DELAY_NS = 100_000;
    private static final int BATCHES_OF_OVERLAP = 32;

    private final RaftLog log;
    private final LoopOwner loopOwner;
    private final long heartbeatNs;
    /** The number of the force that the loop is in; its negative while a former loop is still in it. */
    private final AtomicLong underWay = new AtomicLong(NONE);
    private final Runnable begin = this::begin;
    private final LongSupplier clock;
    /** What a force threw on a thread that had lost the loop. */
    private volatile Throwable failure;
    private boolean isAllowed;
    private boolean isPlanned;
    private long plannedNs;
    private long count;
    private int overlapsLeft;
    private long busyUntilNs;
    private long reads;
    private long heartbeats;
    private long nextHeartbeatNs;

    LoopForces(RaftLog log, LoopOwner loopOwner, long heartbeatNs, LongSupplier clock) {
        this.log = log;
        this.loopOwner = loopOwner;
        this.heartbeatNs = heartbeatNs;
        this.clock = clock;
    }

    /** Promises that a thread watches, and that {@link #force} follows each cycle that has planned one. */
    void allow() {
        isAllowed = true;
    }

    /**
     * Notices reads, which need no disk and which a force would delay.
     *
     * @param readsSoFar      grows with each read that this member is asked for or confirms
     * @param heartbeatsSoFar of the leader; those beyond its usual pace confirm its reads
     */
    void noteReads(long readsSoFar, long heartbeatsSoFar, long nowNs) {
        if (readsSoFar != reads || (heartbeatsSoFar != heartbeats && nowNs < nextHeartbeatNs)) {
            reads = readsSoFar;
            busyUntilNs = nowNs + QUIET_NS;
        }
        if (heartbeatsSoFar != heartbeats) {
            heartbeats = heartbeatsSoFar;
            nextHeartbeatNs = nowNs + heartbeatNs / 2;
        }
    }

    /**
     * Decides whether the log's batch stays open for {@link #force}.
     *
     * @param isIdle whether the member has little to apply, and expects nothing before the force ends
     */
    boolean plan(boolean isIdle, long nowNs) {
        if (failure != null) {
            LangUtil.rethrowUnchecked(failure);
        }
        isPlanned = isAllowed && isIdle && nowNs >= busyUntilNs && !loopOwner.isAway() && underWay.get() == NONE
            && log.isBatchQuick();
        if (isPlanned && overlapsLeft > 0) {
            overlapsLeft--;
            isPlanned = false;
        } else if (isPlanned) {
            plannedNs = clock.getAsLong();
        }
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
    boolean force() {
        isPlanned = false;
        if (clock.getAsLong() - plannedNs > MAX_DELAY_NS) {
            overlapsLeft = BATCHES_OF_OVERLAP;
        }
        loopOwner.beginBatch(); // keeps the watcher awake
        try {
            log.forceBatch(begin);
        } catch (Throwable e) {
            failure = e; // ends the node in the next cycle, whichever thread runs that
        }
        if (underWay.getAndSet(NONE) < NONE) {
            return false;
        }
        loopOwner.endBatch();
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
