package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Figure 2, "Volatile state on leaders", one row per other server, and how each is being replicated to:
 * <em>probing</em> for the last common entry with one message at a time, or <em>streaming</em> without waiting.
 */
final class Peers implements Rows.Table {
    /** {@link #lossIndex}: it has not said yet whether it is a voter. */
    static final long NOT_SAID = Long.MAX_VALUE;

    private final Rows rows;
    /** Whom a leader sends its log: the members, and those that are leaving until they know it. */
    long followerRows;
    final long[] nextIndex = new long[Rows.MAX];
    final long[] matchIndex = new long[Rows.MAX];
    final boolean[] streaming = new boolean[Rows.MAX];
    /** False for a server that said it is no voter: it is replicated to, and counts for nothing. */
    final boolean[] counts = new boolean[Rows.MAX];
    /** Of a server that counts for nothing: where our log ended when we heard so; it may have acknowledged as much. */
    final long[] lossIndex = new long[Rows.MAX];
    /** True for a server that said its disk takes no more entries. */
    final boolean[] full = new boolean[Rows.MAX];
    /** True for a server that said it could lead now, see {@link Readiness}. */
    final boolean[] ready = new boolean[Rows.MAX];
    /** How far it has applied, by its newest answer; {@link Long#MAX_VALUE} where it does not tell. */
    final long[] appliedIndex = new long[Rows.MAX];
    /** While probing: the {@code verifiedIndex} from which on an answer says that the probe was received and taken. */
    final long[] probedIndex = new long[Rows.MAX];
    /** While probing: whether the transport has taken the whole probe, so that another one would be a repeat. */
    final boolean[] probeIsOut = new boolean[Rows.MAX];
    /** Of the path to it, 0 if unknown. */
    final long[] roundTripNs = new long[Rows.MAX];
    /** When it was last found silent while the transport still held entries for it. */
    final long[] stalledNs = new long[Rows.MAX];
    /** When entries, or an empty message in their place, were last sent. */
    final long[] sentNs = new long[Rows.MAX];
    final long[] heartbeatNs = new long[Rows.MAX];
    /** When anything of this term was last heard from it. */
    final long[] heardNs = new long[Rows.MAX];
    /** When it was last heard to have made more of our log durable. */
    final long[] advancedNs = new long[Rows.MAX];
    /** The last entry whose commit its callers wait for, and up to where it needs no word of a commit. */
    final long[] awaitedIndex = new long[Rows.MAX];
    final long[] toldIndex = new long[Rows.MAX];

    Peers(Rows rows) {
        this.rows = rows;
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

    /** The rows up to the last one in use; see {@link #isFollower}. */
    int count() {
        return rows.count();
    }

    boolean isFollower(int row) {
        return (followerRows >>> row & 1) != 0;
    }

    int id(int row) {
        return rows.id(row);
    }

    long longestRoundTripNs() {
        long longestNs = 0;
        for (int row = 0; row < count(); row++) {
            longestNs = Math.max(longestNs, isFollower(row) ? roundTripNs[row] : 0);
        }
        return longestNs;
    }

    /** Figure 2: nextIndex starts just past the leader's log, matchIndex at 0. */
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
    }

    /** Begins with one that has come since this leader was elected, as Figure 2 says. */
    void meet(int row, long leaderLastIndex, long nowNs, long longAgoNs) {
        nextIndex[row] = leaderLastIndex + 1;
        probedIndex[row] = leaderLastIndex + 1;
        sentNs[row] = longAgoNs;
        heartbeatNs[row] = longAgoNs;
        heardNs[row] = nowNs;
        advancedNs[row] = longAgoNs;
    }

    /** Goes back to one message at a time, at once from {@code index}, never to what is already known to match. */
    void probeFrom(int row, long index, long longAgoNs) {
        streaming[row] = false;
        nextIndex[row] = Math.max(index, matchIndex[row] + 1);
        probedIndex[row] = nextIndex[row];
        probeIsOut[row] = false;
        sentNs[row] = longAgoNs;
    }

    /** Notes that a caller over there waits for the commit of this entry, which is the newest. */
    void awaitCommit(int row, long index) {
        if (toldIndex[row] >= awaitedIndex[row]) {
            toldIndex[row] = index - 1;
        }
        awaitedIndex[row] = index;
    }

    /** Whether a message behind the entries sent so far would tell it of a commit that its callers wait for. */
    boolean awaitsWordOf(int row, long commitIndex) {
        return toldIndex[row] < awaitedIndex[row] && toldIndex[row] < Math.min(commitIndex, nextIndex[row] - 1);
    }

    void streamFrom(int row, long index) {
        streaming[row] = true;
        nextIndex[row] = Math.max(index, matchIndex[row] + 1);
    }
}
