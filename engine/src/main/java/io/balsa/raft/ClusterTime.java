package io.balsa.raft;

import java.nio.ByteOrder;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Timed;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the time that all members agree on into the leader's log, before commands and for timers: see {@link Timed}.
 * It is that of {@link Clocks}, if that is later than what was written before, so it never falls.
 *
 * <p>A new leader writes none before the entry that opens its term is applied: only then it has seen all times that its
 * predecessors wrote. Commands wait for that, since the last time in the log of an idle group may be days old.
 */
final class ClusterTime {
    private final RaftCore core;
    private final Configurations configurations;
    private final Registrar registrar;
    private final RaftLog log;
    private final Applier<?> applier;
    private final TimedCall<?> call;
    private final Clocks clocks;
    private final long patienceNs;
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[Long.BYTES]);
    private long writtenMs;
    private long writtenIndex;
    private long writtenTerm;
    /** The term in which commands began to wait for other members, and when; 0 while the time is known. */
    private long waitTerm;
    private long waitNs;

    ClusterTime(RaftCore core, Configurations configurations, Registrar registrar, RaftLog log, Applier<?> applier,
                TimedCall<?> call, Clocks clocks, RaftConfig config) {
        this.core = core;
        this.configurations = configurations;
        this.registrar = registrar;
        this.log = log;
        this.applier = applier;
        this.call = call;
        this.clocks = clocks;
        patienceNs = config.electionTimeout().toNanos();
    }

    /** A follower tells what its clock shows. */
    void onClock(int row, long millis) {
        clocks.onClock(row, millis);
    }

    /**
     * Writes the time if a timer is due. Called in every cycle before commands are taken.
     *
     * @return how many entries were written
     */
    int look() {
        if (core.role() != Role.LEADER) {
            clocks.tellLeader();
            return 0;
        }
        if (!hasTimer() || !core.takesCommands() || isOfLevel1() || !knowsLastTime()) {
            return 0;
        }
        final long agreedMs = clocks.agreedMs();
        return call.wakeAt <= agreedMs && agreedMs > writtenMs && write(agreedMs) ? 1 : 0;
    }

    /**
     * Writes the time for the commands that the leader is about to append, if it has moved.
     *
     * @return false if they are to wait
     */
    boolean precedeCommands() {
        if (isOfLevel1()) {
            return hasWaitedEnough() || !registrar.raisesByItself();
        }
        if (!knowsLastTime()) {
            return core.lastTerm() != core.currentTerm(); // without no-ops, a command has to open the term
        }
        final long agreedMs = clocks.agreedMs();
        if (!clocks.mayLag(agreedMs)) {
            waitTerm = 0;
        } else if (!hasWaitedEnough()) {
            return false;
        }
        return agreedMs <= writtenMs || write(agreedMs);
    }

    /** Bounds the wait for other members: those whose state machine wants no time never tell their clocks. */
    private boolean hasWaitedEnough() {
        if (waitTerm != core.currentTerm()) {
            waitTerm = core.currentTerm();
            waitNs = clocks.nowNs();
        }
        return clocks.nowNs() - waitNs >= patienceNs;
    }

    private boolean isOfLevel1() {
        return ((Members) configurations.newest()).level() == 1;
    }

    private boolean knowsLastTime() {
        if (writtenTerm != core.currentTerm()) {
            if (applier.isAway() || applier.appliedTerm() != core.currentTerm()) {
                return false;
            }
            writtenTerm = core.currentTerm();
            writtenMs = call.now;
            writtenIndex = 0;
        }
        return true;
    }

    /** Returns false if the log has no room now. */
    private boolean write(long millis) {
        if (log.roomFor(Long.BYTES) != RaftLog.Room.YES) {
            return false;
        }
        writtenMs = millis;
        writtenIndex = core.propose();
        entry.putLong(0, millis, ByteOrder.LITTLE_ENDIAN);
        AppendCheck.requireAt(writtenIndex, log.append(core.currentTerm(), RaftLog.TIME, entry, 0, Long.BYTES));
        return true;
    }

    /** A timer whose time was written down, but is not applied yet, still stands in the machine's state. */
    private boolean hasTimer() {
        return !applier.isAway() && call.wakeAt != Timed.NEVER
            && (writtenTerm != core.currentTerm() || writtenIndex <= applier.appliedIndex());
    }

    /** When {@link #look} has something to do although nothing has come. */
    long dueNs() {
        if (core.role() != Role.LEADER) {
            return clocks.readingDueNs();
        }
        return hasTimer() && !isOfLevel1() ? clocks.dueNs(call.wakeAt) : Long.MAX_VALUE;
    }
}
