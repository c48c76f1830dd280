package io.balsa.raft.internal;

import java.util.concurrent.TimeUnit;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.VersionHistory;

/**
 * Decides when a state that this process has replayed may go into a snapshot that nobody asked for. A faulty release
 * replays to a wrong state. The former release cures that, but only until a snapshot holds the state. So a replay is
 * <i>in doubt</i> until other voters have agreed with its hash, or the process has run for an hour.
 */
final class ReplayTrust {
    private static final long DOUBT_NS = TimeUnit.HOURS.toNanos(1);

    /** Says how this process came by the group's first version. */
    private enum Founding {
        UNDECIDED, WITNESSED, REPLAYED
    }

    private final RaftCore core;
    private final PeerParts peers;
    private final VersionHistory history;
    private final long startNs;
    /** Whether this process began as a founder, so that no former release has applied any of its log. */
    private final boolean isFounder;
    private Founding founding;

    ReplayTrust(RaftCore core, PeerParts peers, Startup startup, long nowNs) {
        this.core = core;
        this.peers = peers;
        history = startup.history;
        startNs = nowNs;
        final boolean isLatecomer = startup.settings.rebuilt() || ((Members) startup.configurations.newest()).isEmpty();
        isFounder = core.lastIndex() == 0 && core.isVoter() && core.isNamedVoter();
        founding = isLatecomer || history.logged() > 0 ? Founding.REPLAYED : Founding.UNDECIDED;
    }

    /**
     * Notes whether this process took part in the founding. A founder did if it heard its leader before that had a
     * version. Called once in a heartbeat interval.
     */
    void poll() {
        if (founding != Founding.UNDECIDED || history.logged() == 0) {
            return;
        }
        if (core.role() == Role.LEADER) {
            founding = Founding.WITNESSED;
        } else if (core.leaderId() >= 0) {
            final int row = peers.links.rowOf(core.leaderId());
            founding = row >= 0 && peers.credentials.versions().wasHeardAtVersionZero(row) ? Founding.WITNESSED
                : Founding.REPLAYED;
        }
    }

    /**
     * Returns whether a snapshot may be taken in order to store {@code version}. A raised version never waits for the
     * doubt to end: no rollback is left, and a member without the old rules needs that snapshot to catch up.
     */
    boolean mayStore(int version, long nowNs) {
        return !peers.checks.statesDiffer()
            && (version > history.first() || founding == Founding.WITNESSED || !isInDoubt(nowNs));
    }

    /**
     * Returns whether a graceful stop may write a snapshot. An agreed hash does not shorten the hour: all members may
     * run the faulty release, and a stop is the first step of a repair by replay.
     */
    boolean mayStoreAtStop(long nowNs) {
        return isFounder || nowNs - startNs >= DOUBT_NS;
    }

    /** A lone voter agrees with any hash of its own. */
    private boolean isInDoubt(long nowNs) {
        final boolean isConfirmed = core.voterRows() != 0 && peers.checks.isVerifiedSinceStart();
        return !isConfirmed && nowNs - startNs < DOUBT_NS;
    }
}
