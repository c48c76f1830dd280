package io.balsa.raft.internal.apply;

import java.util.Arrays;
import java.util.function.LongPredicate;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.call.AppendCheck;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Brings a group to its next check, by appending no-ops at the leader. It does so for a member that
 * {@linkplain StartCheck has started} and asks, and while the {@linkplain StateChecks states differ}. In that case the
 * group takes no commands, and a voter that returns from a snapshot has no hash for the last check. So each start of a
 * voter gets one fresh check, however far away, once that voter holds the whole log.
 */
public final class FreshCheck implements Rows.Table {
    /** A member that starts further than this from the next check stays unchecked until commands reach it. */
    static final int MAX_NO_OPS_FOR_START = 4096;

    private static final int NO_OPS_PER_TICK = 1024;

    private final RaftCore core;
    private final RaftLog log;
    private final Links links;
    private final StateChecks checks;
    private final long timeoutNs;
    private final boolean checksStarts;
    private final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
    /** The {@linkplain Links incarnation} of each voter that the last fresh check included. */
    private final long[] checkedBoot = new long[Rows.MAX];
    /** When this member was last seen without a disagreement to settle. */
    private long calmNs;
    private boolean isSettling;
    private long goalIndex;
    private LongPredicate budget = noOps -> true;

    public FreshCheck(RaftConfig config, RaftCore core, RaftLog log, Links links, StateChecks checks) {
        this.core = core;
        this.log = log;
        this.links = links;
        this.checks = checks;
        timeoutNs = config.electionTimeout().toNanos();
        checksStarts = config.noOpPerTerm();
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        checkedBoot[row] = Links.UNKNOWN;
    }

    /** Makes each check after a start wait until {@code hostBudget} grants its number of no-ops. */
    public void admitBy(LongPredicate hostBudget) {
        budget = hostBudget;
    }

    /** Appends the no-ops that are due. Called once in a heartbeat interval. */
    public void poll(long nowNs) {
        final long askedIndex = checks.takeRequest();
        final boolean leads = core.role() == Role.LEADER;
        if (leads && checks.statesDiffer() && !checks.awaitsRound()) {
            settle(nowNs);
        } else {
            if (!leads || isSettling) {
                goalIndex = 0;
            }
            calmNs = nowNs;
            isSettling = false;
            if (leads && askedIndex > goalIndex && grants(askedIndex)) {
                goalIndex = askedIndex;
            }
        }
        for (int left = NO_OPS_PER_TICK; left > 0 && mayAppend(); left--) {
            AppendCheck.requireAt(core.propose(), log.append(core.currentTerm(), RaftLog.NO_OP, nothing, 0, 0));
        }
    }

    private boolean grants(long askedIndex) {
        final long noOps = askedIndex - core.lastIndex();
        return checksStarts && askedIndex == checks.nextAfter(core.lastIndex()) && noOps <= MAX_NO_OPS_FOR_START
            && budget.test(noOps);
    }

    private void settle(long nowNs) {
        if (!isSettling) {
            isSettling = true;
            goalIndex = 0;
            Arrays.fill(checkedBoot, Links.UNKNOWN);
        }
        if (nowNs - calmNs < timeoutNs) { // where all voters run, the missing reports arrive within the timeout
            return;
        }
        if (checks.lacksHash()) {
            checks.reviewWithoutHash(row -> links.isSilent(row, timeoutNs, nowNs));
        }
        if (checks.statesDiffer() && core.lastIndex() >= goalIndex && noteUncheckedVoters(nowNs)) {
            goalIndex = checks.nextAfter(core.lastIndex());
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
