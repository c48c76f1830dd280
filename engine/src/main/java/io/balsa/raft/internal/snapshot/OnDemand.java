package io.balsa.raft.internal.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * Times the snapshots of a state on disk, which are written only for a follower or a caller: how long the log behind
 * one is held, how long its file is kept, and when a failed write is repeated. Belongs to the loop.
 */
final class OnDemand {
    /** A caller, such as a backup, has this long to read its file, and ten times the write's duration on top. */
    private static final long CALLER_NS = TimeUnit.MINUTES.toNanos(10);
    /** The pause after a failed write stops doubling at 64 times the write's duration. */
    private static final int MAX_DOUBLINGS = 6;
    private static final long NONE = Long.MAX_VALUE;

    private final long electionTimeoutNs;
    private long nowNs;
    private long frozenNs;
    private boolean isRequested;
    private long heldIndex = NONE;
    private long heldUntilNs;
    private long keptUntilNs;
    private long retryNs;
    /** Counts the writes that have failed in a row. */
    private int doublings;
    private boolean isMissing;

    OnDemand(long electionTimeoutNs) {
        this.electionTimeoutNs = electionTimeoutNs;
    }

    void setTime(long cycleNs) {
        nowNs = cycleNs;
    }

    /** Holds the log from here on: marks would pass this entry long before the file is whole. */
    void onFrozen(long index, boolean byCaller) {
        frozenNs = nowNs;
        isMissing = false;
        isRequested = byCaller;
        heldIndex = index;
        heldUntilNs = NONE;
    }

    /** Leaves the followers time to begin their transfers, which hold the log themselves. */
    void onEnded(boolean hasFile) {
        final long tookNs = nowNs - frozenNs;
        heldUntilNs = hasFile ? nowNs + 2 * electionTimeoutNs : nowNs;
        doublings = hasFile ? 0 : Math.min(doublings + 1, MAX_DOUBLINGS);
        if (!hasFile) {
            retryNs = nowNs + 2 * electionTimeoutNs + (tookNs << doublings);
        } else if (isRequested) {
            keptUntilNs = Math.max(keptUntilNs, nowNs + CALLER_NS + 10 * tookNs);
        }
    }

    /** Records that a live follower needs a snapshot, and that the log continues none of the files. */
    void onMissing() {
        isMissing = true;
    }

    /** Ends a hold that is over, and returns whether a file is to be written now. */
    boolean poll() {
        final boolean isWanted = isMissing && nowNs >= retryNs;
        isMissing = false;
        if (nowNs >= heldUntilNs) {
            endHold();
        }
        return isWanted;
    }

    void endHold() {
        heldIndex = NONE;
    }

    /** Returns the index after which entries are needed, or {@link Long#MAX_VALUE} if none are. */
    long heldIndex() {
        return heldIndex;
    }

    boolean keepsFiles() {
        return heldIndex != NONE || nowNs < keptUntilNs;
    }
}
