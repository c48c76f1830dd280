package io.balsa.raft.internal.session;

import java.util.function.BooleanSupplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.peer.Credentials;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.spi.Transport;

/** Carries session entries to the leader: over the network, or directly where this member leads. */
public final class LeaderRoute {
    private static final int NONE = Outcome.Rejected.NO_LEADER;

    private final RaftCore core;
    private final Links links;
    private final Credentials credentials;
    private final Outbox outbox;
    private final ForwardedEntries own;
    private final BooleanSupplier isCaughtUp;
    private int leader = NONE;
    private long term;
    private long forwardedBytes;
    private volatile SubmitOutcome.Reason obstacle = SubmitOutcome.Reason.NO_LEADER;
    private volatile boolean hasCaughtUp;

    public LeaderRoute(RaftCore core, Links links, Credentials credentials, Outbox outbox, ForwardedEntries own,
                       BooleanSupplier isCaughtUp) {
        this.core = core;
        this.links = links;
        this.credentials = credentials;
        this.outbox = outbox;
        this.own = own;
        this.isCaughtUp = isCaughtUp;
    }

    /** Notes whether this member has once reached its leader's commit index. Called in every cycle. */
    void look() {
        if (!hasCaughtUp && isCaughtUp.getAsBoolean()) {
            hasCaughtUp = true;
        }
    }

    /** Why an entry waits for a level. A member that has never caught up may know too low a one. Any thread. */
    SubmitOutcome.Reason lackOfLevel() {
        return hasCaughtUp ? SubmitOutcome.Reason.NOT_UPGRADED : SubmitOutcome.Reason.NO_LEADER;
    }

    /** Looks for the leader. Returns whether the route has changed, so that all that was sent may be lost. */
    boolean update() {
        final int before = leader;
        final long termBefore = term;
        term = core.currentTerm();
        leader = NONE;
        if (isOut()) {
            obstacle = SubmitOutcome.Reason.NO_LEADER;
        } else if (core.leaderId() != NONE && !own.groupAllowsSessions()) {
            obstacle = lackOfLevel();
        } else if (core.takesCommands() && own.diskIsFull()) {
            obstacle = SubmitOutcome.Reason.DISK_FULL;
        } else {
            obstacle = SubmitOutcome.Reason.NO_LEADER;
            leader = core.takesCommands() || isReachable(core.leaderId()) ? core.leaderId() : NONE;
        }
        return leader != before || term != termBefore;
    }

    private boolean isReachable(int peer) {
        final int row = peer == NONE ? -1 : links.rowOf(peer);
        return row >= 0 && links.isKnown(row) && credentials.knowsLevel(row);
    }

    /** Whether this member is out of its group, so that it would never see its entries applied. */
    boolean isOut() {
        return core.belonging().isOut();
    }

    boolean isOpen() {
        return leader != NONE;
    }

    /** Why an entry that is still unsent has had to wait. Any thread. */
    SubmitOutcome.Reason obstacle() {
        return obstacle;
    }

    /** Sends an entry from this offset on. Returns the offset that it has reached. */
    int send(long ticket, byte[] entry, int offset) {
        if (core.takesCommands()) {
            return own.offerOwn(entry) ? entry.length : 0;
        }
        final int reached = outbox.forward(links.rowOf(leader), ticket, entry, offset);
        forwardedBytes += reached - offset;
        return reached;
    }

    /** How many bytes of entries the transport has taken so far. */
    long forwardedBytes() {
        return forwardedBytes;
    }

    /** How many of {@link #forwardedBytes} the transport has delivered or given up, at least. */
    long settledBytes() {
        final int row = leaderRow();
        return forwardedBytes - (row < 0 ? 0 : outbox.undeliveredBytes(row, Transport.APPEND));
    }

    long roundTripNs() {
        final int row = leaderRow();
        return row < 0 ? 0 : links.roundTripNs(row);
    }

    /** How far the leader's log is known to reach. Its heartbeats tell that ahead of the entries. */
    long leaderIndex() {
        final int row = leaderRow();
        return Math.max(core.lastIndex(), row < 0 ? 0 : links.promisedIndex(row, term));
    }

    /** Negative unless another member leads. */
    private int leaderRow() {
        return leader == NONE ? -1 : links.rowOf(leader);
    }
}
