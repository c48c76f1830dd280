package io.balsa.raft.core;

/** Ignores the effects of the core, so that a test overrides only those that it looks at. */
abstract class IgnoredEffects implements Effects {
    @Override
    public void persistVote(long currentTerm, int votedFor) {
    }

    @Override
    public void promote(long currentTerm, int votedFor) {
    }

    @Override
    public void sendReadmission(int to, long term, long confirmedIndex) {
    }

    @Override
    public void append(long index, EntryBatch entries, int from) {
    }

    @Override
    public void appendNoOp(long index, long term) {
    }

    @Override
    public void truncateFrom(long index) {
    }

    @Override
    public void resetLog(long index, long term) {
    }

    @Override
    public void sendRequestVote(int to, long term, long lastLogIndex, long lastLogTerm, boolean preVote,
                                boolean handOver) {
    }

    @Override
    public void sendVote(int to, long term, boolean granted, boolean preVote) {
    }

    @Override
    public void sendSnapshot(int to, long term, long nextIndex, long atNs) {
    }

    @Override
    public void sendHeartbeat(int to, long term, long round, long prevLogIndex, long prevLogTerm, long leaderCommit) {
    }

    @Override
    public void sendAppendSuccess(int to, long term, long round, long matchIndex, long verifiedIndex) {
    }

    @Override
    public void sendAppendRejection(int to, long term, long round, long prevLogIndex, long lastLogIndex,
                                    TermRuns runs) {
    }

    @Override
    public void commitTo(long index) {
    }

    @Override
    public void readsConfirmed(long round) {
    }

    @Override
    public void roleChanged(Role role, long term, int leaderId) {
    }
}
