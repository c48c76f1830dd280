package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Whether this leader is still heard, and since when. Every message of a leader carries a round, every answer echoes
 * it. A round is named by the leader's own clock at its start and is strictly increasing, so an echo tells both the
 * order and the send time: a late answer of the same term proves nothing about a later round.
 *
 * <p>Two rules live on it. CheckQuorum (thesis §6.2): a leader that no majority has echoed for an election timeout
 * steps down. ReadIndex (thesis §6.4): a read is confirmed by a majority's echo of a round that began after the read
 * was asked; one round confirms every read that came before it.
 */
final class Rounds implements Rows.Table {
    private final Peers peers;
    private final long electionTimeoutNs;
    private final Electorate electorate;
    private final long[] echoed = new long[Rows.MAX];

    private long current;
    private long lastTicket;
    private long confirmed;
    private long graceEndNs;

    Rounds(Rows rows, Peers peers, Electorate electorate, long electionTimeoutNs) {
        this.peers = peers;
        this.electionTimeoutNs = electionTimeoutNs;
        this.electorate = electorate;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        echoed[row] = 0;
    }

    /** A new leader was just elected by a majority: that is worth one timeout. No ticket is confirmed by it. */
    void resetForNewTerm(long nowNs) {
        current = Math.max(current + 1, nowNs);
        Arrays.fill(echoed, current);
        lastTicket = current;
        confirmed = current;
    }

    void begin(long nowNs) {
        current = Math.max(current + 1, nowNs);
    }

    long current() {
        return current;
    }

    /** For a read asked now: any round up to the present one began too early to vouch for it. */
    long ticket() {
        lastTicket = current + 1;
        return lastTicket;
    }

    /** Whether a read waits that no round has been started for. Ask before {@link #begin}. */
    boolean isWanted() {
        return lastTicket > current;
    }

    void onEcho(int row, long round) {
        if (round <= current) {
            echoed[row] = Math.max(echoed[row], round);
        }
    }

    /** The newest round that this peer has answered. */
    long echoed(int row) {
        return echoed[row];
    }

    /** Returns true if tickets up to {@link #confirmed()} are newly confirmed. */
    boolean advance() {
        if (confirmed >= lastTicket) {
            return false;
        }
        final long reached = electorate.reached(echoed, peers.counts, current);
        if (reached <= confirmed) {
            return false;
        }
        confirmed = reached;
        return true;
    }

    long confirmed() {
        return confirmed;
    }

    /**
     * Gives the new voters of a joint phase one timeout to be heard. A newcomer answers as a voter only once it has the
     * entry that begins the phase.
     */
    void awaitNewVoters(long nowNs) {
        graceEndNs = nowNs + electionTimeoutNs;
    }

    /** Returns whether a majority has echoed a round that began at most one round trip before {@code sinceNs}. */
    boolean isEchoedSince(long sinceNs) {
        return electorate.reached(echoed, peers.counts, current) >= sinceNs - peers.longestRoundTripNs();
    }

    boolean quorumIsLost(long nowNs) {
        if (nowNs < graceEndNs) {
            return false;
        }
        // An echo is a round trip old when it arrives, and the repair of a lost one takes another.
        final long oldestNs = nowNs - electionTimeoutNs - Math.min(2 * peers.longestRoundTripNs(), electionTimeoutNs);
        // Compared, not subtracted: where most servers do not count, what a majority has reached is Long.MIN_VALUE.
        return electorate.reached(echoed, peers.counts, nowNs) < oldestNs;
    }
}
