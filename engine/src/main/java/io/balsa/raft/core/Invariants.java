package io.balsa.raft.core;

/** Asserts the invariants of one server after each input. The simulator checks those of a whole group. */
final class Invariants {
    private final RaftState state;
    private final LogTerms log;
    private final Peers peers;

    private long lastTerm;
    private int lastVote = RaftState.NOBODY;
    private long lastCommit;
    private boolean handling;

    Invariants(RaftState state, LogTerms log, Peers peers) {
        this.state = state;
        this.log = log;
        this.peers = peers;
    }

    void beginInput() {
        if (handling) {
            throw new IllegalStateException("Effects must not call back into the core");
        }
        handling = true;
    }

    void endInput() {
        handling = false;
        assert hold();
    }

    /** Returns true or throws, so that the checks run only where assertions are enabled. */
    private boolean hold() {
        assert state.commitIndex <= log.lastIndex() : "what is committed is in the log";
        assert log.baseIndex() <= state.commitIndex : "a snapshot stands for nothing but what is committed";
        assert log.lastTerm() <= state.currentTerm : "the log holds no entry of a future term";
        assert log.persistedIndex() <= log.lastIndex() : "what is durable is in the log";
        assert !state.is(Role.LEADER) || state.leaderId == state.selfId : "a leader follows itself";
        assert !state.is(Role.LEADER) || state.votedFor == state.selfId : "a leader voted for itself";
        assert !state.is(Role.CANDIDATE) || state.votedFor == state.selfId : "a candidate voted for itself";
        assert state.currentTerm >= lastTerm : "terms never fall";
        assert state.currentTerm > lastTerm || lastVote == RaftState.NOBODY || state.votedFor == lastVote
            : "one vote per term";
        assert state.commitIndex >= lastCommit : "commitIndex never falls";
        assert !state.is(Role.LEADER) || rowsHold();
        lastTerm = state.currentTerm;
        lastVote = state.votedFor;
        lastCommit = state.commitIndex;
        return true;
    }

    private boolean rowsHold() {
        for (int row = 0; row < peers.count(); row++) {
            assert peers.nextIndex[row] == 0 || peers.matchIndex[row] < peers.nextIndex[row]
                : "nextIndex is above matchIndex";
            assert peers.nextIndex[row] <= log.lastIndex() + 1 : "nextIndex is at most one past the log";
        }
        return true;
    }
}
