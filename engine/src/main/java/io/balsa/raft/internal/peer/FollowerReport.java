package io.balsa.raft.internal.peer;

import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.AppendResultEncoder;
import io.balsa.raft.wire.BooleanType;

/**
 * Packs what a follower reports of itself into its AppendResults, and unpacks it at the leader. An instance holds this
 * member's report, and the static methods read a peer's. Three fields have a second meaning, which {@code raft.xml}
 * describes: {@code reserved}, {@code prevLogIndex} and {@code checkIndex}. A new fact gets a field of its own, with a
 * {@code sinceVersion}.
 */
public final class FollowerReport {
    /** The highest bit of the envelope's {@code reserved}. The other bits hold the backlog plus 1. */
    private static final long READY_TO_LEAD = 1L << 31;
    /** The lowest bit of a success's {@code prevLogIndex}. The other bits are those of the disk's lag. */
    private static final long DECLINES_OFFERS = 1;

    private final StateChecks checks;
    private long appliedIndex;
    private boolean readyToLead;
    private boolean declinesOffers;
    private boolean diskFull;
    private long diskLagNs;
    /** Whether the last answer carried the request for a check, if any, in place of a hash. */
    private boolean asksForCheck;

    FollowerReport(StateChecks checks) {
        this.checks = checks;
    }

    public void setAppliedIndex(long index) {
        appliedIndex = index;
    }

    /** Sets whether this member has a priority and could lead now. */
    public void setReadyToLead(boolean ready) {
        readyToLead = ready;
    }

    /** Sets whether this member declines offers of the leadership. */
    public void setDeclinesOffers(boolean declines) {
        declinesOffers = declines;
    }

    public void setDiskFull(boolean full) {
        diskFull = full;
    }

    public void setDiskLag(long lagNs) {
        diskLagNs = lagNs;
    }

    /** Writes the whole report into a success, whose envelope is addressed. */
    void writeToSuccess(AppendResultEncoder result, long matchIndex) {
        result.prevLogIndex((diskLagNs & ~DECLINES_OFFERS) | (declinesOffers ? DECLINES_OFFERS : 0));
        writeCommonPart(result, matchIndex);
    }

    /** Writes the part of the report that fits a rejection, which needs {@code prevLogIndex} for an index. */
    void writeToRejection(AppendResultEncoder result, long lastLogIndex) {
        writeCommonPart(result, lastLogIndex);
    }

    private void writeCommonPart(AppendResultEncoder result, long heldIndex) {
        // The field has 32 bits, too few for the applied index itself.
        final long backlog = Math.clamp(heldIndex - appliedIndex, 0, READY_TO_LEAD - 2);
        result.envelope().reserved(backlog + 1 + (readyToLead ? READY_TO_LEAD : 0));
        result.diskFull(diskFull ? BooleanType.YES : BooleanType.NO);

        // A member that has a hash and a request takes turns, since its older hash may decide a disagreement.
        final boolean hasReport = checks.checkIndex() > 0 && !checks.lacksHash();
        asksForCheck = !hasReport || (checks.askedIndex() > 0 && !asksForCheck);
        result.checkIndex(asksForCheck ? checks.askedIndex() : checks.checkIndex())
            .stateHash(asksForCheck ? StateMachine.NO_HASH : checks.stateHash());
    }

    /** Returns the sender's applied index, or the end of what its answer covers if that is lower. */
    public static long appliedIndex(AppendResultDecoder result) {
        final long backlog = (result.envelope().reserved() & ~READY_TO_LEAD) - 1;
        return Math.max(result.matchIndex(), result.lastLogIndex()) - backlog;
    }

    public static boolean isReadyToLead(AppendResultDecoder result) {
        return (result.envelope().reserved() & READY_TO_LEAD) != 0;
    }

    /** Returns whether {@code checkIndex} names a check that the sender asks for, and not one that it has made. */
    public static boolean asksForCheck(AppendResultDecoder result) {
        return result.stateHash() == StateMachine.NO_HASH && result.checkIndex() > 0;
    }

    public static boolean declinesOffers(AppendResultDecoder success) {
        return (success.prevLogIndex() & DECLINES_OFFERS) != 0;
    }

    /** Returns the lag of the sender's disk, rounded down to an even number of nanoseconds. */
    public static long diskLagNs(AppendResultDecoder success) {
        return success.prevLogIndex() & ~DECLINES_OFFERS;
    }
}
