package io.balsa.raft.core;

/**
 * Decides whether a leader's disk holds callers up although it makes progress. The followers hide a slow disk until
 * unforced entries use up the log's memory. The log then refuses commands, but has room again after each force. So a
 * <i>spell</i> begins with a refusal, and lasts while refusals recur and the disk stays much slower than a majority's.
 */
final class SlowDisk {
    /** An entry waits for one or two forces, so the lags of equal disks can differ by a factor of two. */
    private static final int MUCH_SLOWER = 3;
    private static final long NO_SPELL = -1;

    private final LogTerms log;
    private final long stallNs;
    /** The least lag of a slow disk. */
    private final long slowNs;
    /** The same while a snapshot shares the disk. A full exemption would last long just where the disk is slow. */
    private final long slowBesideSnapshotNs;
    private final Lag own;
    private final Lag others;
    private long othersNs;
    private long spellNs = NO_SPELL;
    private long sinceRefusalNs;
    /** How much longer a stall of all disks excuses this one. Such a stall does not end everywhere at once. */
    private long excusedNs;

    SlowDisk(LogTerms log, long stallNs, long electionTimeoutNs) {
        this.log = log;
        this.stallNs = stallNs;
        slowBesideSnapshotNs = stallNs / 4;
        slowNs = Math.min(electionTimeoutNs, slowBesideSnapshotNs);
        own = new Lag(stallNs);
        others = new Lag(stallNs);
    }

    /** Forgets what an earlier leadership has found. */
    void lead() {
        others.reset();
        othersNs = 0;
        excusedNs = 0;
        spellNs = NO_SPELL;
    }

    /** Measures this server's disk, in every role. */
    void measureOwn(long forcedIndex, long elapsedNs) {
        own.advance(forcedIndex, log.lastIndex(), elapsedNs);
        excusedNs = Math.max(0, excusedNs - elapsedNs);
    }

    /** Measures a majority without this leader, which holds {@code matchIndex} and reports {@code reportedLagNs}. */
    void measureOthers(long matchIndex, long reportedLagNs, long elapsedNs) {
        others.advance(matchIndex, log.lastIndex(), elapsedNs);
        othersNs = Math.max(others.ns(), reportedLagNs);
        if (othersNs >= stallNs / 2 && !isMuchSlower()) {
            excusedNs = stallNs / 2;
        }
    }

    /** Begins, prolongs or ends the spell. {@code hasRefused} says whether the log has kept a command waiting. */
    void judge(boolean hasRefused, boolean isInSnapshot, long elapsedNs) {
        sinceRefusalNs = hasRefused ? 0 : sinceRefusalNs + elapsedNs;
        if (own.ns() < (isInSnapshot ? slowBesideSnapshotNs : slowNs) || !isMuchSlower() || sinceRefusalNs >= stallNs) {
            spellNs = NO_SPELL;
        } else if (spellNs != NO_SPELL) {
            spellNs += elapsedNs;
        } else if (hasRefused) {
            spellNs = 0;
        }
    }

    private boolean isMuchSlower() {
        return own.ns() / MUCH_SLOWER >= othersNs;
    }

    /** Returns whether a disk with {@code lagNs} is slow, and much slower than one with {@code otherNs}. */
    boolean isMuchSlower(long lagNs, long otherNs) {
        return lagNs >= slowNs && lagNs / MUCH_SLOWER >= otherNs;
    }

    boolean holdsCallersUp() {
        return spellNs >= stallNs && sinceRefusalNs == 0;
    }

    boolean isSlow() {
        return own.ns() >= slowNs;
    }

    /** Returns whether the other disks are, or just were, so slow that they would soon seem to hang as well. */
    boolean isSlowForAll() {
        return excusedNs > 0;
    }

    /** Returns the lag of this server's disk, or 0 if it is too short to change a leader's verdict. */
    long notableLagNs() {
        return own.ns() > slowNs / MUCH_SLOWER ? own.ns() : 0;
    }
}
