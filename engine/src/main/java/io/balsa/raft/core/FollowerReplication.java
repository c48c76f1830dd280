package io.balsa.raft.core;

/**
 * Implements the follower's half of log replication (§5.3). {@link #accept} runs the receiver's steps 2 to 4 of the
 * AppendEntries RPC in Figure 2.
 */
final class FollowerReplication {
    /**
     * A rejection carries at most this many {@linkplain LogTerms runs} of terms. A log has more only after many
     * elections.
     */
    static final int RUNS_SHOWN = 64;

    private final RaftState state;
    private final LogTerms log;
    private final Group group;
    private final Effects effects;

    /** This log is known to equal the present leader's up to this index. */
    private long verifiedIndex;
    private long acknowledgedIndex;
    /**
     * The highest {@linkplain Rounds round} received from the present leader. Answers echo it, so that the leader can
     * confirm reads.
     */
    private long newestRound;
    /** Whether a snapshot, or an accepted message without new entries, has yet to be answered. */
    private boolean answerIsOwed;

    FollowerReplication(RaftState state, LogTerms log, Group group, Effects effects) {
        this.state = state;
        this.log = log;
        this.group = group;
        this.effects = effects;
    }

    /** Forgets what held only for the previous leader. */
    void resetForNewLeader() {
        verifiedIndex = 0;
        acknowledgedIndex = 0;
        newestRound = 0;
        answerIsOwed = false;
    }

    /**
     * Appends those of {@code entries} that the log lacks, after truncating any conflicting suffix. The answer leaves
     * later, in {@link #acknowledge}. A {@code prevLogIndex} before the log's {@linkplain LogTerms base} counts as a
     * match. The caller sends the rejection, or advances the commit index.
     *
     * @return false if the log lacks the entry {@code (prevLogIndex, prevLogTerm)}; the log is then unchanged
     */
    boolean accept(long prevLogIndex, long prevLogTerm, EntryBatch entries, long round) {
        newestRound = Math.max(newestRound, round);
        int held = 0;
        if (prevLogIndex < log.baseIndex()) {
            held = countCompacted(prevLogIndex, entries);
        } else if (!log.holds(prevLogIndex, prevLogTerm)) {
            return false; // step 2
        }
        while (held < entries.count() && log.holds(prevLogIndex + 1 + held, entries.termAt(held))) {
            held++;
        }
        if (held < entries.count()) {
            // Only a conflict cuts the log (step 3): a message that is merely shorter, or late, leaves it as it is.
            if (prevLogIndex + 1 + held <= log.lastIndex()) {
                truncateFrom(prevLogIndex + 1 + held);
            }
            for (int i = held; i < entries.count(); i++) {
                log.append(entries.termAt(i), 1); // step 4
            }
            for (int i = entries.nextConfiguration(held); i >= 0; i = entries.nextConfiguration(i + 1)) {
                group.append(prevLogIndex + 1 + i, entries.configurationAt(i));
            }
            effects.append(prevLogIndex + 1 + held, entries, held);
        }
        verifiedIndex = Math.max(verifiedIndex, prevLogIndex + entries.count());
        // New entries are acknowledged once they are durable. Any other message is answered in this cycle.
        answerIsOwed |= held == entries.count();
        return true;
    }

    /**
     * Returns how many of {@code entries} lie at or before the log's base. They were committed, so every leader has
     * them (Leader Completeness, §5.4.3). Only the term of the base is left to compare.
     */
    private int countCompacted(long prevLogIndex, EntryBatch entries) {
        final long base = log.baseIndex();
        final int covered = (int) Math.min(base - prevLogIndex, entries.count());
        if (prevLogIndex + covered == base && entries.termAt(covered - 1) != log.termAt(base)) {
            throw SafetyViolation.ofPeer("the leader of term " + state.currentTerm + " has term "
                + entries.termAt(covered - 1) + " at index " + base + ", our snapshot has term " + log.termAt(base)
                + " there (Leader Completeness, §5.4.3)");
        }
        return covered;
    }

    /**
     * Adopts a complete, durable snapshot (Figure 13, receiver steps 6 to 8). If the log holds the snapshot's last
     * entry, the log and its configurations stay as they are. Otherwise the log is discarded, and {@code configuration}
     * is adopted. The caller advances the commit index.
     *
     * @param configuration the snapshot's configuration, from the entry at {@code configurationIndex}
     * @return false if the snapshot ends at or before the commit index; the log is then unchanged
     */
    boolean install(long lastIncludedIndex, long lastIncludedTerm, long configurationIndex,
                    Configuration configuration) {
        // A snapshot holds only committed entries, so it matches the present leader's log.
        verifiedIndex = Math.max(verifiedIndex, lastIncludedIndex);
        answerIsOwed = true;
        if (lastIncludedIndex <= state.commitIndex) {
            return false;
        }
        if (!log.holds(lastIncludedIndex, lastIncludedTerm)) { // else step 6: what follows it here stays
            if (state.is(Role.LEADER)) {
                throw new SafetyViolation("the leader of term " + state.currentTerm + " does not hold entry "
                    + lastIncludedIndex + " of term " + lastIncludedTerm + ", which was committed (§5.4.3)");
            }
            log.resetTo(lastIncludedIndex, lastIncludedTerm);
            group.resetTo(configurationIndex, configuration);
            effects.resetLog(lastIncludedIndex, lastIncludedTerm);
        }
        return true;
    }

    private void truncateFrom(long index) {
        if (index <= state.commitIndex) {
            throw SafetyViolation.ofPeer("term " + state.currentTerm + " conflicts at index " + index
                + ", committed up to " + state.commitIndex + " (State Machine Safety, §5.4.3)");
        }
        log.truncateFrom(index);
        group.truncateFrom(index);
        effects.truncateFrom(index);
    }

    long verifiedIndex() {
        return verifiedIndex;
    }

    /**
     * Acknowledges what is both durable here and known to equal the leader's log, never more (thesis §3.8). Called once
     * per cycle, so that one answer stands for all messages received in it.
     */
    void acknowledge() {
        final long matchIndex = Math.min(verifiedIndex, log.persistedIndex());
        if (answerIsOwed || matchIndex > acknowledgedIndex) {
            answerIsOwed = false;
            acknowledgedIndex = matchIndex;
            effects.sendAppendSuccess(state.leaderId, state.currentTerm, newestRound, matchIndex, verifiedIndex);
        }
    }

    /**
     * Sends the leader a rejection of {@code prevLogIndex}, with the runs of terms that locate the last common entry.
     */
    void reject(long prevLogIndex, long round) {
        effects.sendAppendRejection(state.leaderId, state.currentTerm, round, prevLogIndex, log.lastIndex(),
            log.newestRuns(prevLogIndex, RUNS_SHOWN));
    }
}
