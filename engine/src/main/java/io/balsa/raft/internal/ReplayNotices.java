package io.balsa.raft.internal;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.apply.Applier;

/** Makes two log lines about a long replay: how many entries wait, and when the member serves. */
public final class ReplayNotices {
    /** A replay of few entries counts as long once it has lasted this long. */
    private static final long SLOW_NS = 2_000_000_000L;
    /** A member serves once it applies what is committed within this time. */
    private static final long MAX_LAG_NS = 1_000_000_000;
    private static final long NONE = -1;

    private final RaftCore core;
    private final Applier<?> applier;
    private final BooleanSupplier isInStep;
    private final long startNs;
    private final long lastIndex;
    private final long entries;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private boolean isAnnounced;
    private boolean isOver;
    /** When no committed entry of the replay was last seen waiting. */
    private long idleNs;
    /** The commit index as of {@code targetNs}. */
    private long targetIndex = NONE;
    private long targetNs;

    /** {@code isInStep} tells whether the member knows the leader's commit index, and of no states that differ. */
    ReplayNotices(RaftCore core, StateParts<?> state, BooleanSupplier isInStep, long nowNs) {
        this.core = core;
        this.isInStep = isInStep;
        applier = state.applier;
        startNs = nowNs;
        idleNs = nowNs;
        lastIndex = state.replay.lastIndex();
        entries = lastIndex - state.snapshots.coveredIndex();
        isOver = entries <= 0;
        if (entries >= StopSnapshot.LONG_ENTRIES) {
            announce();
        }
    }

    private void announce() {
        isAnnounced = true;
        lines.add("replays its log: up to " + entries + " entries wait to be applied before it serves");
    }

    /** Follows the replay. Called once in a heartbeat interval. */
    void poll(long nowNs) {
        if (isOver) {
            return;
        }
        if (isAnnounced) {
            pollEnd(nowNs);
        } else if (isRestoring() || applier.appliedIndex() >= Math.min(lastIndex, core.commitIndex())) {
            idleNs = nowNs;
            isOver = applier.appliedIndex() >= lastIndex;
        } else if (nowNs - idleNs >= SLOW_NS) {
            announce();
        }
    }

    private boolean isRestoring() {
        return applier.appliedIndex() < lastIndex - entries;
    }

    private void pollEnd(long nowNs) {
        if (!isInStep.getAsBoolean() || applier.appliedIndex() < targetIndex) {
            return;
        }
        if (applier.appliedIndex() >= core.commitIndex() || (targetIndex != NONE && nowNs - targetNs <= MAX_LAG_NS)) {
            isOver = true;
            lines.add("has replayed its log, and serves " + (nowNs - startNs) / 1_000_000 + " ms after its start");
        }
        targetIndex = core.commitIndex();
        targetNs = nowNs;
    }

    /** Returns the next line to log, or null. Any thread may call it. */
    public String takeLine() {
        return lines.poll();
    }
}
