package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Computes the end of the leader's read lease. Until then no later term can have a leader, so this leader may read
 * without a {@linkplain Rounds round} (thesis §6.4.1). A follower that echoes a round has made a {@link VotePromise}
 * after that round began. The lease ends nine tenths of the promised length after the start of the newest round that a
 * majority has echoed; the last tenth is for clocks of different rates.
 */
final class Lease implements Rows.Table {
    /** Stands for no lease as a result of {@code endNs}, and for no echo in {@code promised}. */
    static final long NONE = Long.MIN_VALUE;

    private final RaftState state;
    private final LogTerms log;
    private final Peers peers;
    private final Electorate electorate;
    private final Group group;
    private final Rounds rounds;
    private final Effects effects;
    /**
     * The newest round that each follower has echoed with a promise. Unlike in {@link Rounds}, an election counts as no
     * echo.
     */
    private final long[] promised = new long[Rows.MAX];
    /** The index of the configuration under which {@code promised} was filled. */
    private long configurationIndex;
    private long firstIndexOfTerm;
    /** Where the log ended at the last TimeoutNow of this term; 0 before the first. */
    private long lastIndexAtTimeoutNow;
    /** Rounds up to this one give no lease. */
    private long droppedRound;

    Lease(RaftState state, LogTerms log, Rows rows, Peers peers, Electorate electorate, Group group, Rounds rounds,
          Effects effects) {
        this.state = state;
        this.log = log;
        this.peers = peers;
        this.electorate = electorate;
        this.group = group;
        this.rounds = rounds;
        this.effects = effects;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        promised[row] = NONE;
    }

    /** Starts a term without a lease. {@code firstIndex} is the index of the term's first entry. */
    void begin(long firstIndex) {
        firstIndexOfTerm = firstIndex;
        lastIndexAtTimeoutNow = 0;
        Arrays.fill(promised, NONE);
    }

    /**
     * Counts a follower's echo of {@code round} toward the lease, if the follower knows the lease's length. For that,
     * {@code matchIndex} must cover the newest configuration and an entry of this term: until then the follower's log
     * may end with a configuration of a deposed leader.
     */
    void onSuccess(int row, long round, long matchIndex) {
        if (group.leaseNs() == 0) {
            return;
        }
        if (configurationIndex != group.newestIndex()) {
            configurationIndex = group.newestIndex();
            Arrays.fill(promised, NONE);
        }
        if (matchIndex >= Math.max(configurationIndex, firstIndexOfTerm) && round <= rounds.current()) {
            promised[row] = Math.max(promised[row], round);
        }
    }

    /**
     * Suspends the lease until an entry beyond the log's present end is committed. Call it before sending a TimeoutNow,
     * which overrides the promises however late it arrives. Unlike {@link #drop}, it discards no echo.
     */
    void onTimeoutNow() {
        lastIndexAtTimeoutNow = log.lastIndex();
    }

    /**
     * Appends a no-op after a failed hand-over, unless another entry has followed. The server that was sent TimeoutNow
     * campaigns only with the log of that moment, so it cannot win once a later entry is committed.
     */
    void recover() {
        if (lastIndexAtTimeoutNow == log.lastIndex() && group.leaseNs() > 0 && effects.mayAppendNoOp()) {
            log.append(state.currentTerm, 1);
            effects.appendNoOp(log.lastIndex(), state.currentTerm);
        }
    }

    /** Ends the lease until a round that begins after this call is echoed. */
    void drop() {
        droppedRound = rounds.current();
    }

    /** Returns when the lease ends, which may be in the past, or {@code NONE} if no majority's promises count. */
    long endNs() {
        final boolean isCurrent = configurationIndex == group.newestIndex() || electorate.others() == 0;
        if (group.leaseNs() == 0 || !isCurrent || state.commitIndex <= lastIndexAtTimeoutNow) {
            return NONE;
        }
        final long round = electorate.reached(promised, peers.counts, rounds.current());
        return round <= droppedRound ? NONE : round + group.leaseNs() / 10 * 9;
    }
}
