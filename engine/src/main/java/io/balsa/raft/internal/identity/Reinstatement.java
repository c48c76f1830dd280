package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Standing;

/**
 * Finds out whether this member's directory is {@linkplain Stranding stranded}, and cures it if the start asked for a
 * rebuild. The cure durably sets the standing to {@link Standing#VOTE_LOST}, and keeps term, log and storage id.
 *
 * <p>A newcomer under a reused id replays memberships that list its predecessor as a voter. So a joining directory is
 * judged only by a membership that is <i>confirmed</i>: it was committed, and the newest, when this member had caught
 * up with a leader. A directory that has yet to catch up is cured while it runs.
 *
 * <h2>Safety</h2>
 * The cure itself grants no vote. A {@code FOLLOWER} or {@code JOINING} directory has never voted, since a newcomer's
 * first vote makes it a voter in the same write, and none of its acknowledgements has counted. It therefore equals a
 * wiped directory that was rebuilt at once, has followed leaders since, and has missed every readmission. Only the
 * promises of its predecessors are at stake, and the core's {@code Readmission} keeps those:
 *
 * <ul>
 * <li><b>No term gets two votes of one id.</b> A candidate that got a predecessor's vote has stored that term. After
 * the cure this member asks all other voters for their terms, reaches the highest, and spends its vote in that term on
 * itself without campaigning. A predecessor that returns counts no more once this storage id is listed.
 * <li><b>No committed entry is lost.</b> A predecessor's acknowledgements end within the leader's log as of when the
 * leader learns of the loss. This member votes only when both it and a majority without it hold that log, and the entry
 * that lists its storage id. The log that it keeps came from leaders, so Log Matching holds for it.
 * </ul>
 *
 * <p>Neither argument rests on the membership by which the directory was judged. The conditions in {@link Stranding#of}
 * only keep a replaced directory from taking its id back, and spare learners and newcomers the wait for all voters.
 */
public final class Reinstatement {
    /** Handshake flag: the sender's standing is {@link Standing#FOLLOWER}. */
    static final long ONLY_FOLLOWS = 1 << 17;
    /** Handshake flag: the sender was started with a rebuild, so it cures itself if it can. */
    static final long REBUILDS = 1 << 18;

    private final Storage storage;
    private final Storage.Identity identity;
    private final Configurations configurations;
    private final boolean rebuilds;
    private Standing standing;
    /** The commit index when this member had last caught up with a leader, in any run; 0 if unknown. */
    private long confirmedIndex;
    /** Whether this directory is stranded under the newest membership, which may be unconfirmed. */
    private Stranding stranding = Stranding.NONE;

    /** Judges the recovered directory, and cures it if {@code rebuilds}. It may wait for the disk. */
    public Reinstatement(Storage storage, Configurations configurations, long commitIndex, boolean rebuilds) {
        this.storage = storage;
        this.configurations = configurations;
        this.rebuilds = rebuilds;
        identity = storage.identity();
        standing = identity.standing();
        confirmedIndex = Math.min(commitIndex, storage.committed().map(Storage.Committed::index).orElse(0L));
        judge(configurations.nameStore(identity.nodeId(), identity.storeId()), storage.isSecondFounding());
        if (rebuilds && stranding == Stranding.CURABLE && isProven()) {
            cure();
        }
    }

    /** Returns the identity with which the core starts. */
    public Storage.Identity identity() {
        return identity.with(standing);
    }

    /** Judges the directory anew, and cures it if that is due. Called at intervals. */
    public void poll(RaftCore core, Links links, boolean isCaughtUp) {
        if (isCaughtUp) {
            confirmedIndex = core.commitIndex();
        }
        judge(core);
        if (rebuilds && stranding == Stranding.CURABLE && isConfirmed()) {
            NodeThread.awaitForce(this::cure);
            core.belonging().onVoteLost();
            links.repeatHandshake();
        }
    }

    /** Returns whether a stop may store the commit index, which the next start takes as {@code confirmedIndex}. */
    public boolean mayKeepCommitted(RaftCore core) {
        judge(core);
        return stranding == Stranding.NONE || isProven();
    }

    private void judge(RaftCore core) {
        if (core.isVoter()) {
            standing = Standing.VOTER;
        }
        judge(core.belonging().wasNamed(), core.belonging().isOut());
    }

    private void judge(boolean wasNamed, boolean isOut) {
        final Members newest = (Members) configurations.newest();
        if (isOut) {
            stranding = Stranding.NONE;
        } else if (standing == Standing.JOINING && newest.isEmpty()) {
            stranding = Stranding.FINAL; // a log without a membership is sent only to founders, who are all voters
        } else {
            stranding = Stranding.of(standing, identity.nodeId(), identity.storeId(), wasNamed, newest);
        }
    }

    /** A directory of the standing {@code FOLLOWER} never votes under any membership, so it needs no confirmation. */
    private boolean isProven() {
        return standing == Standing.FOLLOWER || isConfirmed();
    }

    private boolean isConfirmed() {
        return confirmedIndex > 0 && configurations.newestIndex() <= confirmedIndex;
    }

    private void cure() {
        final long bootCounter = storage.boot() >>> Integer.SIZE; // the low half of an incarnation number is random
        Threads.uninterrupted(() -> storage.votes().demote(bootCounter));
        standing = Standing.VOTE_LOST;
        stranding = Stranding.NONE;
    }

    /** Returns the stranding to report to the operator; {@code NONE} if it is unproven, or this run will cure it. */
    Stranding stranding() {
        return isProven() ? stranding.after(rebuilds) : Stranding.NONE;
    }

    /** Returns what this directory, which lacks a vote, needs to take part in an unsafe recovery. */
    RecoveryAdvice.Need need() {
        return standing == Standing.FOLLOWER || standing == Standing.JOINING
            ? RecoveryAdvice.Need.of(stranding, rebuilds) : RecoveryAdvice.Need.OPTION;
    }

    /** Returns the handshake flags by which the peers judge this directory. */
    long flags() {
        return (standing == Standing.FOLLOWER ? ONLY_FOLLOWS : 0) | (rebuilds ? REBUILDS : 0);
    }
}
