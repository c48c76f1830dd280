package io.balsa.raft.internal.apply;

import java.util.Arrays;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.call.AppendCheck;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Brings a group whose {@linkplain StateChecks states differ} to its next check, by appending no-ops. Such a group
 * takes no commands, and a voter that returns from a snapshot has no hash for the last check. Each start of a voter
 * gets one fresh check, once that voter holds the whole log.
 */
public final class FreshCheck implements Rows.Table {
    private static final int NO_OPS_PER_TICK = 1024;

    private final RaftCore core;
    private final RaftLog log;
    private final Links links;
    private final StateChecks checks;
    private final long timeoutNs;
    private final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
    /** The {@linkplain Links incarnation} of each voter that the last fresh check included. */
    private final long[] checkedBoot = new long[Rows.MAX];
    /** When this member was last seen without a disagreement to settle. */
    private long calmNs;
    private boolean isSettling;
    private long goalIndex;

    public FreshCheck(RaftCore core, RaftLog log, Links links, StateChecks checks, long electionTimeoutNs) {
        this.core = core;
        this.log = log;
        this.links = links;
        this.checks = checks;
        timeoutNs = electionTimeoutNs;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        checkedBoot[row] = Links.UNKNOWN;
    }

    /** Appends the no-ops that are due. Called once in a heartbeat interval. */
    public void poll(long nowNs) {
        if (core.role() != Role.LEADER || !checks.statesDiffer()) {
            calmNs = nowNs;
            isSettling = false;
            return;
        }
        if (!isSettling) {
            isSettling = true;
            goalIndex = 0;
            Arrays.fill(checkedBoot, Links.UNKNOWN);
        }
        // Where all voters run, the missing reports arrive within the timeout.
        if (nowNs - calmNs >= timeoutNs && core.lastIndex() >= goalIndex && noteUncheckedVoters(nowNs)) {
            goalIndex = checks.nextAfter(core.lastIndex());
        }
        for (int left = NO_OPS_PER_TICK; left > 0 && mayAppend(); left--) {
            AppendCheck.requireAt(core.propose(), log.append(core.currentTerm(), RaftLog.NO_OP, nothing, 0, 0));
        }
    }

    private boolean noteUncheckedVoters(long nowNs) {
        boolean isOneUnchecked = false;
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            if (checkedBoot[row] != links.boot(row) && !links.isSilent(row, timeoutNs, nowNs)
                && core.matchIndex(row) == core.lastIndex() && core.peerAppliedIndex(row) >= core.lastIndex()) {
                checkedBoot[row] = links.boot(row);
                isOneUnchecked = true;
            }
        }
        return isOneUnchecked;
    }

    private boolean mayAppend() {
        return core.lastIndex() < goalIndex && core.administration().successor() < 0
            && log.roomFor(0) == RaftLog.Room.YES;
    }
}
