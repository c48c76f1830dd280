package io.balsa.raft.internal;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peer.Links;

/**
 * Tells the followers of a commit that no further entry will carry soon. The notice is an empty AppendEntries, and
 * the next heartbeat makes up for a lost one. Only the loop thread uses this class.
 *
 * <p>A <i>pause</i> lasts from when the leader has applied its whole log until its next entry. The notice leaves some
 * way into a pause, so a caller that returns at once causes none. An earlier notice would also have the followers
 * apply just as that caller's next command arrives, which would then wait for two applies; see {@link ForceOrder}.
 */
final class CommitNotices {
    /** A caller that sends one command after another returns within this time, also from a nearby host. */
    private static final long DELAY_NS = 2_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final RaftCore core;
    private final Links links;
    /** The entry to which the next three times belong. Each is {@code NEVER} until the entry has come so far. */
    private long lastIndex;
    private long committedNs = NEVER;
    private long appliedNs = NEVER;
    private long noticeNs = NEVER;
    private long lastPauseNs = NEVER;
    private boolean isPostponed;

    CommitNotices(RaftCore core, Links links) {
        this.core = core;
        this.links = links;
    }

    /**
     * Asks the core for the notices if they are due. It is called in each cycle, before the core sends.
     *
     * @param commandsWait whether commands have yet to enter the log, as on a busy host; they will carry the commit
     */
    void poll(long appliedIndex, boolean commandsWait, long nowNs) {
        if (core.role() != Role.LEADER || links.rows().count() == 0) {
            noticeNs = NEVER;
            return;
        }
        if (core.lastIndex() != lastIndex) {
            lastIndex = core.lastIndex();
            lastPauseNs = appliedNs == NEVER ? 0 : nowNs - appliedNs;
            committedNs = NEVER;
            appliedNs = NEVER;
            noticeNs = NEVER;
        }
        if (committedNs == NEVER && core.commitIndex() == lastIndex) {
            committedNs = nowNs;
        }
        if (appliedNs == NEVER && appliedIndex == lastIndex) {
            appliedNs = nowNs;
            noticeNs = nowNs + delayNs(appliedNs - committedNs);
        }
        isPostponed = commandsWait;
        if (nowNs >= dueNs()) {
            noticeNs = NEVER;
            announce();
        }
    }

    /**
     * Returns how far into this pause the notice leaves. If the pause is as long as the last one, a follower that
     * takes up to twice the leader's {@code applyNs} must be free when it ends. Otherwise the notice waits beyond it.
     */
    private long delayNs(long applyNs) {
        return lastPauseNs < DELAY_NS + 2 * applyNs ? Math.max(DELAY_NS, lastPauseNs + applyNs) : DELAY_NS;
    }

    private void announce() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row)) {
                core.announceCommitTo(links.id(row));
            }
        }
    }

    /** Returns when the notices are due, or {@code Long.MAX_VALUE} if none is. */
    long dueNs() {
        return isPostponed ? NEVER : noticeNs;
    }
}
