package io.balsa.raft.internal.apply;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.status.HashVersions;
import io.balsa.raft.internal.status.StateChecks;

/**
 * Has this member's state compared once after its start, and until then keeps the member unready and holds its
 * linearizable reads.
 *
 * <p>The check must follow the last change of the state that the member has caught up with. Where the log has no such
 * check, the member asks its leader for a {@link FreshCheck}. Only the member knows of its start, so the request
 * survives elections, and an election alone causes none.
 *
 * <p>The member waits an election timeout first, in which a busy group reaches the check by its commands. It then asks
 * by naming the check's index without a hash in its answers to the leader, so the request needs no new level.
 */
public final class StartCheck {
    /** Bounds the unready time, in election timeouts. */
    private static final int MAX_TIMEOUTS = 5;

    private enum Step { FIND_LEADER, CATCH_UP, PROBE, COMPARE, DONE }

    private final RaftCore core;
    private final Applier<?> applier;
    private final StateChecks checks;
    private final Supplier<OptionalLong> leaderCommitIndex;
    private final BooleanSupplier isAlone;
    private final long timeoutNs;
    private final long heartbeatNs;
    private final boolean isWanted;

    private Step step;
    private boolean isAwaited;
    /** The index to apply before the step ends: first the group's commit index, and then that of the check. */
    private long dueIndex;
    private long caughtUpNs;
    /** Whether the check was in the log before this member had caught up. */
    private boolean isOldCheck;

    /** @param leaderCommitIndex is empty while no leader is heard */
    public StartCheck(RaftConfig config, RaftCore core, Applier<?> applier, StateChecks checks,
                      Supplier<OptionalLong> leaderCommitIndex, BooleanSupplier isAlone, long nowNs) {
        this.core = core;
        this.applier = applier;
        this.checks = checks;
        this.leaderCommitIndex = leaderCommitIndex;
        this.isAlone = isAlone;
        timeoutNs = config.electionTimeout().toNanos();
        heartbeatNs = config.heartbeatInterval().toNanos();
        final boolean founds = core.lastIndex() == 0 && core.isVoter() && core.isNamedVoter();
        isWanted = config.stateHashEvery() > 0 && config.noOpPerTerm() && !founds;
        isAwaited = isWanted;
        step = config.stateHashEvery() > 0 ? Step.FIND_LEADER : Step.DONE;
        caughtUpNs = nowNs;
    }

    /** Returns whether the check keeps this member unready, and holds its reads. Once that is false, it stays so. */
    public boolean isAwaited() {
        return isAwaited;
    }

    /** Returns whether this member has applied all that was committed when it first heard a leader. */
    public boolean hasCaughtUp() {
        return step != Step.FIND_LEADER && step != Step.CATCH_UP;
    }

    /**
     * Takes the steps that are due. Returns 1 if it has given the applier work or released reads, and otherwise 0.
     *
     * @param isTick whether this is the cycle of a tick. Only then does the wait run out, so it needs no wake-up
     */
    public int poll(long nowNs, boolean isTick) {
        if (step == Step.DONE) {
            return 0;
        }
        final boolean wasAwaited = isAwaited;
        return advance(nowNs, isTick) > 0 || wasAwaited != isAwaited ? 1 : 0;
    }

    private int advance(long nowNs, boolean isTick) {
        if (step == Step.FIND_LEADER) {
            findLeader(nowNs);
        }
        if (step == Step.CATCH_UP) {
            caughtUpNs = nowNs;
            if (applier.appliedIndex() >= dueIndex) {
                onCaughtUp();
                return step == Step.DONE ? 0 : 1;
            }
        }
        if (step == Step.PROBE) {
            caughtUpNs = nowNs;
            if (!applier.isProbingHash()) {
                awaitNextCheck();
            }
        }
        if (isTick && nowNs - caughtUpNs >= MAX_TIMEOUTS * timeoutNs - heartbeatNs) {
            isAwaited = false;
        }
        if (step == Step.COMPARE) {
            compare(nowNs);
        }
        return 0;
    }

    /**
     * A new leader knows the commit index only once it has committed an entry of its term. It may append none, so the
     * wait also runs out while this member has applied all that it knows of.
     */
    private void findLeader(long nowNs) {
        final OptionalLong commit = leaderCommitIndex.get();
        if (commit.isPresent() && core.termAt(core.commitIndex()) == core.currentTerm()) {
            dueIndex = commit.getAsLong();
            step = Step.CATCH_UP;
        } else if (applier.appliedIndex() < Math.max(commit.orElse(Long.MAX_VALUE), core.lastIndex())) {
            caughtUpNs = nowNs;
        }
    }

    private void onCaughtUp() {
        final long changedIndex = Math.min(applier.changedIndex(), dueIndex);
        checks.onCaughtUp(changedIndex);
        if (!isWanted || changedIndex == 0 || isAlone.getAsBoolean()) {
            end();
        } else if (checks.checkIndex() >= changedIndex) {
            dueIndex = checks.checkIndex();
            isOldCheck = true;
            step = Step.COMPARE;
        } else {
            dueIndex = checks.nextAfter(applier.appliedIndex());
            applier.probeHash();
            step = Step.PROBE;
        }
    }

    private void awaitNextCheck() {
        if (checks.lacksHash() || dueIndex - core.lastIndex() > FreshCheck.MAX_NO_OPS_FOR_START) {
            end();
        } else {
            step = Step.COMPARE;
        }
    }

    private void compare(long nowNs) {
        if (applier.appliedIndex() < dueIndex) {
            // Within the first timeout, a busy group reaches the check by itself.
            checks.ask(nowNs - caughtUpNs >= timeoutNs && core.lastIndex() < dueIndex ? dueIndex : 0);
        } else if (isOldCheck && hasOtherHashVersion()) { // with this member, a majority may now have the new version
            isOldCheck = false;
            dueIndex = checks.nextAfter(applier.appliedIndex());
            awaitNextCheck();
        } else if (!isAwaited || checks.isVerifiedSinceStart() || hasOtherHashVersion() || isSkippedBySnapshot()) {
            end();
        }
    }

    private boolean hasOtherHashVersion() {
        return checks.agreedIndex() >= dueIndex && !HashVersions.areComparable(checks.stateHash(), checks.agreedHash());
    }

    private boolean isSkippedBySnapshot() {
        return checks.checkIndex() < dueIndex;
    }

    private void end() {
        checks.ask(0);
        isAwaited = false;
        step = Step.DONE;
    }
}
