package io.balsa.raft.internal.apply;

import java.util.Optional;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.identity.FirstStateClaim;
import io.balsa.raft.internal.identity.FirstStates;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.wire.FirstStateStage;

/**
 * Decides when a leader may append its group's first command. A command is worth no more than the {@link FirstState}
 * under it, so a majority must have stored that or have none. The leader gives the other founders an election timeout
 * more, since one that is overtaken may need a copy of the whole state.
 */
final class FirstCommand {
    private static final long SELF = 1L << Rows.MAX;

    private final RaftCore core;
    private final Links links;
    private final FirstStates claims;
    private final long timeoutNs;
    private boolean isAdmitted;
    private long waitingInTerm;
    private FirstStateStage waitingAt = FirstStateStage.NONE;
    private long waitingSinceNs;

    FirstCommand(RaftCore core, Links links, FirstStates claims, long timeoutNs) {
        this.core = core;
        this.links = links;
        this.claims = claims;
        this.timeoutNs = timeoutNs;
    }

    /** Returns whether {@link #admit} has returned true, as it does from then on. */
    boolean isAdmitted() {
        return isAdmitted;
    }

    /** Returns whether this leader may append commands. */
    boolean admit(long nowNs) {
        final FirstStateClaim own = claims.own();
        isAdmitted |= !own.isPending() && (own.stage() != FirstStateStage.STORED
            || (core.isMajority(SELF | readyVoters()) && (findUnready() < 0 || hasWaited(nowNs))));
        return isAdmitted;
    }

    private boolean isReady(int row) {
        final FirstStateClaim claim = claims.of(row);
        return claim != null && !claim.isPending();
    }

    private long readyVoters() {
        long rows = 0;
        for (int row = 0; row < links.rows().count(); row++) {
            rows |= isReady(row) ? 1L << row : 0;
        }
        return rows & core.voterRows();
    }

    /** Returns the row of a member that is not known to have stored its first state, or -1. */
    private int findUnready() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (claims.isMember(row) && !isReady(row)) {
                return row;
            }
        }
        return -1;
    }

    /** Returns whether this member has led for an election timeout, at the present stage of its own first state. */
    boolean hasWaited(long nowNs) {
        return isWaitUnchanged() && nowNs - waitingSinceNs >= timeoutNs;
    }

    private boolean isWaitUnchanged() {
        return waitingInTerm == core.currentTerm() && waitingAt == claims.own().stage();
    }

    void onTick(long nowNs) {
        if (core.role() == Role.LEADER && !isWaitUnchanged()) {
            waitingInTerm = core.currentTerm();
            waitingAt = claims.own().stage();
            waitingSinceNs = nowNs;
        }
    }

    /** Names a founder for which this leader's commands have long waited. */
    Optional<String> describeWait(long nowNs) {
        if (core.role() != Role.LEADER || !hasWaited(nowNs) || admit(nowNs)) {
            return Optional.empty();
        }
        final boolean isStored = claims.own().isStored();
        final int row = isStored ? findUnready() : claims.findUnmeasured();
        return row < 0 ? Optional.empty() : Optional.of("this new group takes no command yet, since node "
            + links.id(row) + " has not " + (isStored ? "stored" : "shown") + " its first state: start that node, or"
            + " see its warnings");
    }
}
