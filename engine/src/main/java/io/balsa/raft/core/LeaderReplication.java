package io.balsa.raft.core;

/**
 * Implements the leader's half of §5.3: sends entries to followers, and tracks their logs by their answers.
 *
 * <p>The transport repairs the loss of what it holds. Entries go a second time only after a rejection, after a broken
 * connection, or when the transport has let go of them and the answer is overdue.
 */
final class LeaderReplication {
    /** One follower gets at most this many messages of entries in a cycle, which bounds the wait of the others. */
    private static final int MAX_MESSAGES_PER_CYCLE = 32;

    private final RaftState state;
    private final LogTerms log;
    private final Peers peers;
    private final Electorate electorate;
    private final Group group;
    private final Effects effects;
    private final long heartbeatNs;
    /** How long the leader waits, round trip aside, before it probes again or follows up on entries. */
    private final long resendNs;
    private final long silenceNs;
    private long streamLimit = Long.MAX_VALUE;

    LeaderReplication(RaftState state, LogTerms log, Peers peers, Electorate electorate, Group group, Effects effects,
                      Settings settings) {
        this.state = state;
        this.log = log;
        this.peers = peers;
        this.electorate = electorate;
        this.group = group;
        this.effects = effects;
        this.heartbeatNs = settings.heartbeatNs();
        this.resendNs = settings.resendNs();
        this.silenceNs = 2 * settings.heartbeatNs();
    }

    /**
     * Sends each follower what it lacks, and a heartbeat when one is due or {@code roundIsWanted} is set. That flag
     * means that a read or a quorum probe waits for an echo of the {@linkplain Rounds round}: a heartbeat is answered
     * at once, and new entries only when they are durable.
     */
    void replicate(long round, boolean roundIsWanted, long nowNs) {
        for (int row = 0; row < peers.count(); row++) {
            if (!peers.isFollower(row)) {
                continue;
            }
            if (peers.nextIndex[row] == 0) {
                peers.meet(row, log.lastIndex(), nowNs, nowNs - silenceNs);
            }
            if (needsSnapshot(row)) {
                effects.sendSnapshot(peers.id(row), state.currentTerm, peers.nextIndex[row], nowNs);
            } else if (isStalled(row, nowNs)) {
                peers.stalledNs[row] = nowNs;
            } else if (peers.streaming[row]) {
                stream(row, round, nowNs);
            } else {
                probe(row, round, nowNs);
            }
            if (roundIsWanted || nowNs - peers.heartbeatNs[row] >= heartbeatNs) {
                heartbeat(row, round, nowNs);
            }
        }
    }

    /** Returns whether the entries that the follower needs next were compacted away (§7), or are too old for it. */
    private boolean needsSnapshot(int row) {
        return peers.nextIndex[row] <= Math.max(log.baseIndex(), effects.leastSnapshotIndex(peers.id(row)));
    }

    /**
     * Sets the last index that may be streamed to followers; see {@link RaftCore#streamUpTo}. Probes ignore this limit.
     */
    void streamUpTo(long index) {
        streamLimit = index;
    }

    private long lastToStream() {
        return Math.min(log.lastIndex(), streamLimit);
    }

    /** Makes a heartbeat to each follower due. */
    void hastenHeartbeats() {
        for (int row = 0; row < peers.count(); row++) {
            if (peers.isFollower(row)) {
                peers.heartbeatNs[row] -= heartbeatNs;
            }
        }
    }

    /**
     * Returns when {@link #replicate} next has work if no answer arrives, or {@code Long.MAX_VALUE} without followers.
     */
    long dueNs(long nowNs) {
        long dueNs = Long.MAX_VALUE;
        for (int row = 0; row < peers.count(); row++) {
            if (peers.isFollower(row)) {
                dueNs = Math.min(dueNs, Math.min(peers.heartbeatNs[row] + heartbeatNs, entriesDueNs(row, nowNs)));
            }
        }
        return dueNs;
    }

    /**
     * Returns when the follower is next due a message other than a heartbeat, or {@code Long.MAX_VALUE} if no timer is
     * needed. The result is at least a quarter of a round trip after {@code nowNs}, which paces retries under back
     * pressure.
     */
    private long entriesDueNs(int row, long nowNs) {
        // Room in the transport or the window comes with a message, which wakes the node sooner than this.
        final long retryNs = nowNs + peers.roundTripNs[row] / 4;
        if (needsSnapshot(row)) {
            // A snapshot paces itself, and needs a timer only while the follower answers.
            return nowNs - peers.heardNs[row] < silenceTimeoutNs(row) ? retryNs : Long.MAX_VALUE;
        }
        if (isStalled(row, nowNs)) {
            return Long.MAX_VALUE;
        }
        if (!peers.streaming[row]) {
            return Math.max(retryNs, probeDueNs(row));
        }
        if (peers.nextIndex[row] <= lastToStream() || peers.awaitsWordOf(row, state.commitIndex)) {
            return retryNs; // the transport took no more
        }
        return peers.nextIndex[row] - 1 > peers.matchIndex[row]
            ? Math.max(retryNs, Math.min(rewindDueNs(row), followUpDueNs(row))) : Long.MAX_VALUE;
    }

    /** Returns for how long a live follower may be silent. */
    private long silenceTimeoutNs(int row) {
        return silenceNs + 2 * peers.roundTripNs[row];
    }

    /**
     * Returns whether the follower is silent while the transport still holds entries for it. The leader then sends no
     * entries until the transport delivers them or gives up the connection.
     */
    private boolean isStalled(int row, long nowNs) {
        return nowNs - peers.heardNs[row] >= silenceTimeoutNs(row) && effects.isDelivering(peers.id(row));
    }

    /** Returns when a silent follower with unacknowledged entries goes back to probing after {@code matchIndex}. */
    private long rewindDueNs(int row) {
        return Math.max(peers.heardNs[row], peers.stalledNs[row]) + silenceTimeoutNs(row);
    }

    /** Returns when an empty message should follow unacknowledged entries, to detect their loss. */
    private long followUpDueNs(int row) {
        return peers.sentNs[row] + resendNs + peers.roundTripNs[row];
    }

    private long probeDueNs(int row) {
        final long waitNs = hasAnswered(row) ? resendNs : silenceNs;
        return peers.probeIsOut[row]
            ? Math.max(peers.sentNs[row], peers.stalledNs[row]) + waitNs + peers.roundTripNs[row]
            : peers.sentNs[row] + waitNs;
    }

    /**
     * Pipelines entries to the follower in {@code row}: {@code nextIndex} advances by what the transport accepts,
     * without waiting for answers (thesis §10.2.1).
     */
    private void stream(int row, long round, long nowNs) {
        for (int i = 0; i < MAX_MESSAGES_PER_CYCLE && peers.nextIndex[row] <= lastToStream(); i++) {
            final long last = send(row, round, lastToStream());
            if (last == Effects.NOT_CONNECTED) {
                peers.probeFrom(row, peers.matchIndex[row] + 1, nowNs - silenceNs);
                return;
            }
            if (last < peers.nextIndex[row]) {
                break;
            }
            peers.nextIndex[row] = last + 1;
            peers.sentNs[row] = nowNs;
        }
        final boolean unacknowledged = peers.nextIndex[row] - 1 > peers.matchIndex[row];
        if (unacknowledged && nowNs >= rewindDueNs(row) && !isStalled(row, nowNs)) {
            peers.probeFrom(row, peers.matchIndex[row] + 1, nowNs);
        } else if (unacknowledged && nowNs >= followUpDueNs(row)) {
            // An empty message finds a tail that was dropped: a gap is answered by a rejection.
            if (send(row, round, peers.nextIndex[row] - 1) >= 0) {
                peers.sentNs[row] = nowNs;
            }
        } else if (peers.awaitsWordOf(row, state.commitIndex)) {
            peers.spared.onNotice(row, round, nowNs);
            // Unlike a heartbeat, an empty message stays behind the entries, so it need not wait for their answer.
            if (send(row, round, peers.nextIndex[row] - 1) == Effects.NOT_CONNECTED) {
                // Heartbeats carry the commit index once the follower is back. Retries would keep an idle leader awake.
                peers.toldIndex[row] = Math.min(state.commitIndex, peers.nextIndex[row] - 1);
            }
        }
    }

    /**
     * Sends one message from {@code nextIndex} if a probe is due, to find the last common entry. Repeats are paced by a
     * timer, since a follower with a slow disk answers at once without accepting entries. A follower that lacks only
     * disk space needs no repeat: it reports in its answers to heartbeats when it has room again.
     */
    private void probe(int row, long round, long nowNs) {
        final boolean lacksOnlyRoom = peers.full[row] && peers.matchIndex[row] == peers.nextIndex[row] - 1;
        if (peers.probeIsOut[row] && (lacksOnlyRoom || effects.isDelivering(peers.id(row)))) {
            peers.sentNs[row] = nowNs;
        }
        if (nowNs < probeDueNs(row)) {
            return;
        }
        final long last = send(row, round, log.lastIndex());
        peers.probeIsOut[row] = last >= 0;
        if (last != Effects.NOT_NOW) {
            peers.sentNs[row] = nowNs;
        }
        if (last >= 0) {
            peers.probedIndex[row] = Math.min(last, peers.nextIndex[row]);
        }
    }

    /** Returns whether the follower was heard after its {@code sentNs}, even if it only answered a heartbeat. */
    private boolean hasAnswered(int row) {
        return peers.heardNs[row] - peers.sentNs[row] > 0;
    }

    /**
     * Sends one message with entries from {@code nextIndex} up to {@code lastIndex} at most, or an empty one if
     * {@code lastIndex} is lower. Returns as {@link Effects#sendAppendEntries} does. The caller advances
     * {@code nextIndex}.
     */
    private long send(int row, long round, long lastIndex) {
        final long prevLogIndex = peers.nextIndex[row] - 1;
        final long last = effects.sendAppendEntries(peers.id(row), state.currentTerm, round, prevLogIndex,
            log.termAt(prevLogIndex), state.commitIndex, peers.matchIndex[row], lastIndex);
        peers.toldIndex[row] = Math.max(peers.toldIndex[row], Math.min(state.commitIndex, last));
        return last;
    }

    /**
     * Sends a heartbeat, and to a non-voter also its readmission once that is due. The heartbeat's {@code prevLogIndex}
     * is {@code matchIndex}, or 0 if that entry was compacted away, so entries in flight cannot cause a rejection. The
     * readmission is due once a majority without the follower stores all that it may have lost.
     */
    private void heartbeat(int row, long round, long nowNs) {
        final long prevLogIndex = heartbeatIndex(row);
        effects.sendHeartbeat(peers.id(row), state.currentTerm, round, prevLogIndex,
            prevLogIndex == 0 ? 0 : log.termAt(prevLogIndex), state.commitIndex);
        peers.heartbeatNs[row] = nowNs;
        peers.spared.onHeartbeat(row);
        peers.spareNotice(row, Math.min(state.commitIndex, prevLogIndex));
        if (!peers.counts[row]) {
            // The follower needs the newest configuration to know whether its storage id has yet to be listed.
            final long neededIndex = Math.max(peers.lossIndex[row], group.newestIndex());
            if (electorate.reached(peers.matchIndex, peers.counts, log.persistedIndex()) >= neededIndex) {
                effects.sendReadmission(peers.id(row), state.currentTerm, neededIndex);
            }
        }
    }

    /**
     * Lets a commit notice stand for a heartbeat once the follower has answered its {@code round}. That excludes a
     * follower with entries under way, and one that needs the readmission which comes with a heartbeat.
     */
    void onEcho(int row, long round) {
        if (peers.spared.onEcho(row, round) && peers.counts[row] && peers.matchIndex[row] == log.lastIndex()) {
            peers.heartbeatNs[row] = peers.spared.putOff(row, peers.heartbeatNs[row], heartbeatNs);
        }
    }

    private long heartbeatIndex(int row) {
        return peers.matchIndex[row] < log.baseIndex() ? 0 : peers.matchIndex[row];
    }

    /**
     * Records a follower's acknowledgement, and starts streaming if it answers the probe. Returns whether the
     * follower's stored {@code matchIndex} has advanced. The follower's log matches up to {@code verifiedIndex},
     * whether durable or not.
     */
    boolean onSuccess(int row, long matchIndex, long verifiedIndex, long nowNs) {
        if (matchIndex > verifiedIndex || verifiedIndex > log.lastIndex()) {
            throw SafetyViolation.ofPeer("server " + peers.id(row) + " says it matches up to " + matchIndex + " and "
                + verifiedIndex + " of our " + log.lastIndex() + " entries in term " + state.currentTerm);
        }
        peers.heardNs[row] = nowNs;
        final boolean advanced = matchIndex > peers.matchIndex[row];
        if (advanced) {
            peers.matchIndex[row] = matchIndex;
            peers.advancedNs[row] = nowNs;
        }
        if (peers.streaming[row]) {
            peers.nextIndex[row] = Math.max(peers.nextIndex[row], verifiedIndex + 1);
        } else if (verifiedIndex >= peers.probedIndex[row]) {
            peers.streamFrom(row, verifiedIndex + 1);
        } else if (advanced && matchIndex == peers.nextIndex[row] - 1) {
            peers.sentNs[row] = nowNs - resendNs; // its disk has caught up: it has room for a probe that it dropped
        }
        return advanced;
    }

    /**
     * Goes back to probing after the last common entry, unless the rejection is stale. The {@code runs} of equal terms
     * in the follower's log locate that entry at once, where the paper steps back one by one. A voter's rejection is
     * only a hint: it leaves {@code matchIndex} unchanged, and {@code nextIndex} above it.
     */
    void onRejection(int row, long prevLogIndex, long lastLogIndex, TermRuns runs, long nowNs) {
        peers.heardNs[row] = nowNs;
        final boolean hasLost = !peers.counts[row] && prevLogIndex <= peers.matchIndex[row]
            && refusesTheIndex(lastLogIndex, runs);
        final boolean expected = peers.streaming[row]
            ? prevLogIndex < peers.nextIndex[row]
            : prevLogIndex == peers.nextIndex[row] - 1;
        if (hasLost || (expected && prevLogIndex > peers.matchIndex[row])) {
            if (hasLost) {
                peers.matchIndex[row] = 0;
            }
            final long common = log.lastCommonIndex(runs, Math.min(prevLogIndex, lastLogIndex));
            peers.probeFrom(row, Math.min(common, prevLogIndex - 1) + 1, nowNs - silenceNs);
        }
    }

    /**
     * Returns whether a rejection counts as a log mismatch: it carries runs, which one for a stale term does not, or
     * comes from an empty log.
     */
    private static boolean refusesTheIndex(long lastLogIndex, TermRuns runs) {
        return runs.count() > 0 || lastLogIndex == 0;
    }

    /**
     * Stops counting a follower that answers as a non-voter. It may have lost acknowledged entries, so its
     * {@code matchIndex} is reset if {@code lastLogIndex} is lower. {@link #onRejection} does the same for a log that
     * differs.
     */
    void onNonVoter(int row, long lastLogIndex, long firstIndexOfTerm, long nowNs) {
        countNoMore(row, firstIndexOfTerm);
        if (lastLogIndex < peers.matchIndex[row]) {
            fallBack(row, lastLogIndex, nowNs);
        }
    }

    /** Stops counting a follower that has lost data, and resets its {@code matchIndex} however long its log is. */
    void onLoss(int row, long lastLogIndex, long firstIndexOfTerm, long nowNs) {
        countNoMore(row, firstIndexOfTerm);
        fallBack(row, Math.min(lastLogIndex, log.lastIndex()), nowNs);
    }

    /** Excludes the follower from majorities, and records once the {@code lossIndex} that it must reach to return. */
    private void countNoMore(int row, long firstIndexOfTerm) {
        if (peers.counts[row] || peers.lossIndex[row] == Peers.NOT_SAID) {
            peers.counts[row] = false;
            peers.lossIndex[row] = Math.max(log.lastIndex(), firstIndexOfTerm);
        }
    }

    private void fallBack(int row, long lastLogIndex, long nowNs) {
        peers.matchIndex[row] = 0;
        peers.probeFrom(row, lastLogIndex + 1, nowNs - silenceNs);
    }

    /** Counts a follower that answers as a voter; see {@link Readmission}. Returns true if it did not count before. */
    boolean onVoter(int row) {
        final boolean isNews = !peers.counts[row];
        peers.counts[row] = true;
        return isNews;
    }
}
