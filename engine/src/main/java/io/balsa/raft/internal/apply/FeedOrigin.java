package io.balsa.raft.internal.apply;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.shared.Foundings;
import io.balsa.raft.spi.Membership;

/**
 * Decides whether a position of the {@linkplain Feed feed} belongs to this {@linkplain Foundings founding} of the
 * group, and names the founding in new positions. Only a committed id counts. Only the node's loop may use this class.
 */
public final class FeedOrigin {
    private final long clusterId;
    private final RaftCore core;
    private final Configurations configurations;
    private final Supplier<CompletableFuture<? extends LookOutcome<?>>> linearizableRead;
    /** A read that began after {@link #doubted} was presented, or null. */
    private CompletableFuture<? extends LookOutcome<?>> proof;
    /** The id for which the latest {@code proof} was started. */
    private long doubted;
    /** The last id that a linearizable read has proved foreign, because the group still had no id after it. */
    private long disproved;

    /** Says whether a position belongs to this founding. */
    enum Verdict {
        OWN, FOREIGN,
        /** The group may have committed this id without this member. */
        UNDECIDED
    }

    /** Takes as {@code linearizableRead} a read that succeeds once this member has all that was committed before. */
    public FeedOrigin(long clusterId, RaftCore core, Configurations configurations,
                      Supplier<CompletableFuture<? extends LookOutcome<?>>> linearizableRead) {
        this.clusterId = clusterId;
        this.core = core;
        this.configurations = configurations;
        this.linearizableRead = linearizableRead;
    }

    /** Returns the id for new positions: that of the founding once it is committed, and until then the cluster id. */
    long id() {
        final long founding = founding();
        return founding == Membership.NO_FOUNDING ? clusterId : founding;
    }

    /** Returns the founding's id in the committed membership, or {@code Membership.NO_FOUNDING}. */
    private long founding() {
        return membershipAt(configurations.committedIndex(core.commitIndex())).founding();
    }

    /** Returns the membership in force at the log index {@code index}, committed or not. */
    private Membership membershipAt(long index) {
        return ((Members) configurations.at(index)).membership();
    }

    /** Returns whether this member's log holds a founding id that has yet to be committed. */
    boolean expectsId() {
        return founding() != membershipAt(Long.MAX_VALUE).founding();
    }

    /**
     * Decides whether a position with this {@code id} belongs to this founding. It may start a linearizable read to
     * find out, and the caller asks again while the verdict is {@code UNDECIDED}.
     */
    Verdict judge(long id) {
        if (id == 0 || id == clusterId || id == founding()) {
            return Verdict.OWN;
        }
        if (founding() != Membership.NO_FOUNDING || !Foundings.mayBeOf(clusterId, id)) {
            return Verdict.FOREIGN;
        }
        // The position's index proves nothing: entries before the one with the id are handed out under it too.
        if (id != disproved && proof != null && proof.isDone()) {
            if (!proof.isCompletedExceptionally() && proof.join() instanceof LookOutcome.Seen) {
                disproved = doubted;
            }
            proof = null;
        }
        if (id != disproved && proof == null) {
            doubted = id;
            proof = linearizableRead.get();
        }
        return id == disproved ? Verdict.FOREIGN : Verdict.UNDECIDED;
    }

    String describeForeign(long id) {
        return Foundings.mayBeOf(clusterId, id)
            ? "the position is of founding " + Long.toHexString(id) + ", and the group has been founded anew since"
            : "the position is of cluster or founding " + Long.toHexString(id) + ", and this is cluster "
                + Long.toHexString(clusterId) + ", as after a restore";
    }

    /**
     * Returns the index that a backup had in its original group, if the entry at {@code index} is where this group was
     * restored from that backup; otherwise -1. A restore raises the index by {@code Foundings.indexShift}.
     */
    long backupIndexOf(long index) {
        final long shift = Foundings.indexShift(clusterId);
        // A restore writes its members at that index. Leaders go on to name their directories.
        final boolean isRestorePoint = index >= shift && configurations.indexAt(index) == index
            && membershipAt(index).members().stream().allMatch(member -> member.store() == Membership.ANY_STORE);
        return isRestorePoint ? index - shift : -1;
    }

    /** Returns whether the consumer at {@code position} has loaded the backup, and can continue after {@code index}. */
    boolean isAfterBackup(Feed.Position position, long index) {
        return position.clusterId() == 0 && position.term() == 0 && position.index() == backupIndexOf(index);
    }
}
