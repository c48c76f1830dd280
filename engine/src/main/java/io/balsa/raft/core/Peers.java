package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Holds what a leader knows of the peer in each {@linkplain Rows row} (Figure 2, "Volatile state on leaders"), and how
 * it replicates to that peer: by <em>probing</em> for the last common entry with one message at a time, or by
 * <em>streaming</em> without waiting.
 */
final class Peers implements Rows.Table {
    /** The value of {@link #lossIndex} until the peer has said whether it is a voter. */
    static final long NOT_SAID = Long.MAX_VALUE;

    private final Rows rows;
    /** The mask of the peers that a leader replicates to: the members, and removed peers until they know of it. */
    long followerRows;
    /** The next entry to send to the peer, or 0 until a leader initializes the row. */
    final long[] nextIndex = new long[Rows.MAX];
    final long[] matchIndex = new long[Rows.MAX];
    final boolean[] streaming = new boolean[Rows.MAX];
    /**
     * False for a server that said it is no voter: it is replicated to, and counts for nothing. It is also false for a
     * peer that got its row after this leader's election, until it answers as a voter.
     */
    final boolean[] counts = new boolean[Rows.MAX];
    /**
     * The least index that a non-voter must reach to count again. It covers the leader's log as of when the leader
     * learned that the peer is no voter.
     */
    final long[] lossIndex = new long[Rows.MAX];
    /** True for a server that said its disk takes no more entries. */
    final boolean[] full = new boolean[Rows.MAX];
    /** True for a server that said it could lead now, see {@link Readiness}. */
    final boolean[] ready = new boolean[Rows.MAX];
    /** True for a server that wants no leadership, since it stops or {@linkplain Stalls#declinesOffers has stalled}. */
    final boolean[] declinesOffers = new boolean[Rows.MAX];
    /** How long the peer said that an entry waits for its force, or 0 if it reports nothing. */
    final long[] diskLagNs = new long[Rows.MAX];
    /** True for a server that counted, answered and had room at the last tick of {@link Stalls}. */
    final boolean[] sound = new boolean[Rows.MAX];
    /** The applied index in the peer's newest answer, or {@link Long#MAX_VALUE} if the peer reports none. */
    final long[] appliedIndex = new long[Rows.MAX];
    /** While probing, an answer whose {@code verifiedIndex} reaches this index shows that the probe was accepted. */
    final long[] probedIndex = new long[Rows.MAX];
    /** While probing: whether the transport has taken the whole probe, so that another one would be a repeat. */
    final boolean[] probeIsOut = new boolean[Rows.MAX];
    /** The round-trip time to the peer, or 0 if it is unknown. */
    final long[] roundTripNs = new long[Rows.MAX];
    /** When the peer was last found silent while the transport still held entries for it. */
    final long[] stalledNs = new long[Rows.MAX];
    /** When entries, or an empty message in their place, were last sent. */
    final long[] sentNs = new long[Rows.MAX];
    /** The time from which the interval to the peer's next heartbeat counts. */
    final long[] heartbeatNs = new long[Rows.MAX];
    /** When the peer last answered in this term; before its first answer, when this server began to lead it. */
    final long[] heardNs = new long[Rows.MAX];
    /** When the peer's {@code matchIndex} last advanced. */
    final long[] advancedNs = new long[Rows.MAX];
    /** The last entry of whose commit the peer is to be told at once. */
    final long[] awaitedIndex = new long[Rows.MAX];
    /** The peer needs no further notice of commits up to this index. */
    final long[] toldIndex = new long[Rows.MAX];
    final SparedHeartbeats spared;

    Peers(Rows rows) {
        this.rows = rows;
        spared = new SparedHeartbeats(rows);
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        followerRows &= ~(1L << row);
        nextIndex[row] = 0;
        matchIndex[row] = 0;
        streaming[row] = false;
        counts[row] = false;
        lossIndex[row] = NOT_SAID;
        full[row] = false;
        ready[row] = false;
        declinesOffers[row] = false;
        diskLagNs[row] = 0;
        sound[row] = false;
        appliedIndex[row] = Long.MAX_VALUE;
        probedIndex[row] = 0;
        probeIsOut[row] = false;
        roundTripNs[row] = 0;
        stalledNs[row] = 0;
        sentNs[row] = 0;
        heartbeatNs[row] = 0;
        heardNs[row] = 0;
        advancedNs[row] = 0;
        awaitedIndex[row] = 0;
        toldIndex[row] = 0;
    }

    /** Returns one more than the highest row in use. {@link #isFollower} tells which rows are replicated to. */
    int count() {
        return rows.count();
    }

    boolean isFollower(int row) {
        return (followerRows >>> row & 1) != 0;
    }

    int id(int row) {
        return rows.id(row);
    }

    /** Returns the longest round-trip time among {@code followerRows}, or 0 if none is known. */
    long longestRoundTripNs() {
        long longestNs = 0;
        for (int row = 0; row < count(); row++) {
            longestNs = Math.max(longestNs, isFollower(row) ? roundTripNs[row] : 0);
        }
        return longestNs;
    }

    /**
     * Resets the peers' progress after an election (Figure 2). Every peer counts as a voter until it answers otherwise.
     *
     * @param longAgoNs a time so far back that the first probes are due at once
     */
    void resetForNewTerm(long leaderLastIndex, long nowNs, long longAgoNs) {
        Arrays.fill(nextIndex, leaderLastIndex + 1);
        Arrays.fill(matchIndex, 0);
        Arrays.fill(streaming, false);
        Arrays.fill(counts, true);
        Arrays.fill(full, false);
        Arrays.fill(probedIndex, leaderLastIndex + 1);
        Arrays.fill(probeIsOut, false);
        Arrays.fill(sentNs, longAgoNs);
        Arrays.fill(heartbeatNs, nowNs);
        Arrays.fill(heardNs, nowNs);
        Arrays.fill(advancedNs, longAgoNs);
        Arrays.fill(awaitedIndex, 0);
        Arrays.fill(toldIndex, 0);
        spared.resetForNewTerm();
    }

    /**
     * Initializes the row of a follower that was added after this leader's election. {@code longAgoNs} is so far back
     * that its probe and heartbeat are due at once.
     */
    void meet(int row, long leaderLastIndex, long nowNs, long longAgoNs) {
        nextIndex[row] = leaderLastIndex + 1;
        probedIndex[row] = leaderLastIndex + 1;
        sentNs[row] = longAgoNs;
        heartbeatNs[row] = longAgoNs;
        heardNs[row] = nowNs;
        advancedNs[row] = longAgoNs;
    }

    /**
     * Switches to probing from {@code index}, or after {@code matchIndex} if that is later. {@code longAgoNs} counts as
     * the time of the last send, and so decides when the probe is due.
     */
    void probeFrom(int row, long index, long longAgoNs) {
        streaming[row] = false;
        nextIndex[row] = Math.max(index, matchIndex[row] + 1);
        probedIndex[row] = nextIndex[row];
        probeIsOut[row] = false;
        sentNs[row] = longAgoNs;
    }

    /** Notes that the peer in {@code row} is to be told of the commit of {@code index}, which is the newest entry. */
    void awaitCommit(int row, long index) {
        spareNotice(row, index - 1);
        awaitedIndex[row] = index;
    }

    /** Notes that the peer needs no notice of commits up to {@code index}, unless it awaits one already. */
    void spareNotice(int row, long index) {
        if (toldIndex[row] >= awaitedIndex[row]) {
            toldIndex[row] = Math.max(toldIndex[row], index);
        }
    }

    /**
     * Returns whether an empty message, after the entries sent so far, would tell the peer of a commit that it awaits.
     */
    boolean awaitsWordOf(int row, long commitIndex) {
        return toldIndex[row] < awaitedIndex[row] && toldIndex[row] < Math.min(commitIndex, nextIndex[row] - 1);
    }

    /** Switches to streaming from {@code index}, or after {@code matchIndex} if that is later. */
    void streamFrom(int row, long index) {
        streaming[row] = true;
        nextIndex[row] = Math.max(index, matchIndex[row] + 1);
    }
}
