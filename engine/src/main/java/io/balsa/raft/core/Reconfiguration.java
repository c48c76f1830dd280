package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Changes the set of voters, as leader (thesis §4). Every change passes a joint phase, in which the old and the new
 * voters must agree, and appends one entry at a time. The newest configuration holds the remaining steps, so the next
 * leader continues them.
 *
 * <pre>
 *  learning   newcomers are sent the log and do not count             until they are close
 *  joint      a majority of the old voters and one of the new decide  until that is committed
 *  settled    the new voters decide, the others are told and go
 * </pre>
 *
 * {@link CatchUp} says who is close. A server that lost its promises, that is, its vote or acknowledged entries, is
 * never close, since it could not vote. {@link QuorumProbe} says whether both majorities are there.
 */
final class Reconfiguration implements Rows.Table {
    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Peers peers;
    private final Electorate electorate;
    private final Group group;
    private final Rounds rounds;
    private final CatchUp catchUp;
    private final HandOver handOver;
    private final QuorumProbe quorumProbe;
    private final Effects effects;
    private final long timeoutNs;

    /**
     * The storage id of each peer whose handshake says that it is a newcomer that has never voted, by
     * {@linkplain Rows row}; else 0.
     */
    private final long[] newStore = new long[Rows.MAX];
    /**
     * A removed server that echoes a later round than this one has been told that it is removed. The value is
     * {@code Long.MAX_VALUE} until that server holds the committed configuration.
     */
    private final long[] toldAfterRound = new long[Rows.MAX];
    private long firstIndexOfTerm;
    /** Whether the last call of {@code append} found no room in the log. */
    private boolean hadNoRoom;

    Reconfiguration(RaftState state, LogTerms log, Rows rows, Peers peers, Electorate electorate, Group group,
                    Rounds rounds, CatchUp catchUp, HandOver handOver, Effects effects, Settings settings) {
        this.state = state;
        this.log = log;
        this.rows = rows;
        this.peers = peers;
        this.electorate = electorate;
        this.group = group;
        this.rounds = rounds;
        this.catchUp = catchUp;
        this.handOver = handOver;
        this.effects = effects;
        timeoutNs = settings.electionTimeoutNs();
        quorumProbe = new QuorumProbe(state, log, rows, peers, rounds, settings);
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        newStore[row] = 0;
        toldAfterRound[row] = Long.MAX_VALUE;
    }

    /** Records the storage id of a peer that joins with a new directory and has never voted; 0 for any other peer. */
    void onNewcomer(int row, long storeId) {
        newStore[row] = storeId;
    }

    /**
     * Stops telling this peer of its removal: it now has other storage, whose log may be from a separate bootstrap of
     * the group.
     */
    void onOtherDirectory(int row) {
        if (!group.isMember(row)) {
            stopReplicatingTo(row);
        }
    }

    /**
     * Resets the state after an election. {@code firstIndex} is the index of the term's first entry. Only present
     * members stay followers, so servers that were removed earlier are no longer sent the log.
     */
    void begin(long firstIndex) {
        firstIndexOfTerm = firstIndex;
        quorumProbe.reset();
        peers.followerRows = group.memberRows();
        Arrays.fill(toldAfterRound, Long.MAX_VALUE);
    }

    /** Returns whether the next step waits for room in the log. The leader must poll, since new room wakes nobody. */
    boolean waitsForRoom() {
        return hadNoRoom && !group.isSettled();
    }

    boolean isPossible() {
        return isNextPossible() && group.newest().outgoing().length == 0 && !handOver.isCalling();
    }

    private boolean isNextPossible() {
        return group.isCommitted() && state.commitIndex >= firstIndexOfTerm;
    }

    /**
     * Appends {@code wanted}, or at once its joint phase if it only removes voters. A change of the voters is given as
     * {@link Configuration#next}, and must pass a {@link QuorumProbe} first, unless the same change is under way. While
     * that probe is open, the caller must repeat the call in every cycle.
     *
     * @return the index of the entry, or {@link Administration#NOT_NOW} or {@link Administration#AT_RISK}
     */
    long change(Configuration wanted, long nowNs) {
        if (!isPossible()) {
            return Administration.NOT_NOW;
        }
        final Configuration newest = group.newest();
        if (!Arrays.equals(wanted.voters(), newest.voters()) || wanted.outgoing().length > 0) {
            throw new SafetyViolation("other servers would decide without a joint phase (thesis §4.3): "
                + Arrays.toString(newest.voters()) + " to " + Arrays.toString(wanted.voters()));
        }
        if (wanted.next().length == 0 || Arrays.equals(wanted.next(), newest.next())) {
            return append(wanted); // it relies on no other servers than before
        }
        return switch (quorumProbe.take(wanted, false, nowNs)) {
            case OPEN -> Administration.NOT_NOW;
            case ABSENT -> Administration.AT_RISK;
            case PRESENT -> append(bringsNewcomers(wanted) ? wanted : wanted.joint());
        };
    }

    private boolean bringsNewcomers(Configuration wanted) {
        for (final int server : wanted.next()) {
            if (server != state.selfId && !Configurations.contains(wanted.voters(), server)) {
                return true;
            }
        }
        return false;
    }

    /** Appends {@code next} and returns its index, or {@link Administration#NOT_NOW} if the log lacks room. */
    private long append(Configuration next) {
        hadNoRoom = !effects.mayAppend(next);
        if (hadNoRoom) {
            return Administration.NOT_NOW;
        }
        log.append(state.currentTerm, 1);
        effects.appendConfiguration(log.lastIndex(), state.currentTerm, next);
        group.append(log.lastIndex(), next);
        Arrays.fill(toldAfterRound, Long.MAX_VALUE); // a server is out only once its newest configuration is committed
        return log.lastIndex();
    }

    /** Ends a cycle: releases removed servers, and appends the next step of a change if it is due. */
    void onTime(long nowNs) {
        final long leaving = peers.followerRows & ~group.memberRows();
        if (leaving != 0) {
            releaseRemoved(leaving, nowNs);
        }
        if (!group.isSettled() && !handOver.isCalling()) {
            appendNextStep(group.newest(), nowNs);
        }
        quorumProbe.onTime();
    }

    private void appendNextStep(Configuration newest, long nowNs) {
        if (newest.next().length > 0) {
            final long newcomers = newcomers(newest);
            for (long rest = newcomers; rest != 0; rest &= rest - 1) {
                catchUp.follow(Long.numberOfTrailingZeros(rest), nowNs);
            }
            if (isNextPossible() && areClose(newcomers, newest, nowNs)
                && quorumProbe.take(newest, true, nowNs) == QuorumProbe.Result.PRESENT) {
                beginJointPhase(newest, nowNs);
            }
        } else if (isNextPossible()) {
            append(newest.settled());
        }
    }

    private void beginJointPhase(Configuration learning, long nowNs) {
        if (append(learning.joint()) != Administration.NOT_NOW) {
            rounds.awaitNewVoters(nowNs);
        }
    }

    /** Returns the mask of the peers that are future voters of {@code configuration} and no present ones. */
    private long newcomers(Configuration configuration) {
        long those = 0;
        for (final int server : configuration.next()) {
            if (server != state.selfId && !Configurations.contains(configuration.voters(), server)) {
                those |= 1L << rows.rowOf(server);
            }
        }
        return those;
    }

    /**
     * Returns whether all {@code newcomers} could vote, hold the newest configuration and keep pace with the leader.
     */
    private boolean areClose(long newcomers, Configuration configuration, long nowNs) {
        for (long rest = newcomers; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            final boolean isNamed = configuration.knowsStoreOf(rows.id(row))
                && (newStore[row] == 0 || configuration.isStoreOf(rows.id(row), newStore[row]));
            final boolean mayVote = isNamed && (peers.counts[row] || newStore[row] != 0);
            if (!mayVote || peers.matchIndex[row] < group.newestIndex()
                || !catchUp.isClose(row, nowNs)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Stops replicating to each peer in the mask {@code leaving} that knows its removal to be committed, or has been
     * silent for an election timeout. It needs no message of its own, since later {@linkplain Rounds rounds} carry the
     * commit index.
     */
    private void releaseRemoved(long leaving, long nowNs) {
        for (long rest = leaving; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            if (toldAfterRound[row] == Long.MAX_VALUE && group.isCommitted()
                && peers.matchIndex[row] >= group.newestIndex()) {
                toldAfterRound[row] = rounds.current();
            }
            if (rounds.echoed(row) > toldAfterRound[row] || nowNs - peers.heardNs[row] >= timeoutNs) {
                stopReplicatingTo(row);
            }
        }
    }

    private void stopReplicatingTo(int row) {
        peers.followerRows &= ~(1L << row);
        toldAfterRound[row] = Long.MAX_VALUE; // it may be added and removed again
    }

    /** Returns whether this leader's removal from the voters is committed. */
    boolean isRemoved() {
        return !electorate.namesSelf() && isNextPossible();
    }
}
