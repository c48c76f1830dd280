package io.balsa.raft.internal.call;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.shared.call.ReadAges;
import io.balsa.raft.spi.Levels;
import org.agrona.collections.IntArrayQueue;

/**
 * Completes each read once this member's state is as fresh as its {@link Reading} demands. Only the loop thread uses
 * it.
 */
public final class Reads {
    /**
     * A stale read refreshes {@code freshness} once the state's age reaches this, since its caller may ask for the age.
     */
    private static final long NEWS_NS = 1_000_000_000;

    private final RaftCore core;
    private final Configurations configurations;
    private final Callers callers;
    private final Freshness freshness = new Freshness();
    private final LeaderReads atLeader;
    private final LeaseReads leased;
    private final AgedReads aged;
    private final ReadIndexRequests requests;
    private final ReadAnswers answers;
    /** The commit index at the start. Stale reads wait in {@code early} until it is applied. */
    private final long recoveredIndex;
    private final IntArrayQueue early = new IntArrayQueue();
    private LongSupplier leastIndex = () -> 0;
    private BooleanSupplier lacksRoom = () -> false;
    private BooleanSupplier isUnchecked = () -> false;
    private long count;
    private long confirmedRound;
    private long nowNs;
    private long appliedIndex;

    public Reads(RaftCore core, Configurations configurations, Links links, Outbox outbox, Callers callers,
                 long heartbeatNs, long electionTimeoutNs) {
        this.core = core;
        this.configurations = configurations;
        this.callers = callers;
        recoveredIndex = core.commitIndex();
        atLeader = new LeaderReads(core, callers, this::leastIndex);
        leased = new LeaseReads(core, callers, this::leastIndex);
        aged = new AgedReads(freshness, callers);
        requests = new ReadIndexRequests(core, links, outbox, callers, freshness, heartbeatNs, 2 * electionTimeoutNs);
        answers = new ReadAnswers(core, links, outbox);
    }

    /** Grows the queues to hold {@code capacity} reads, which must be a power of two. */
    void widen(int capacity) {
        atLeader.widen(capacity);
        leased.widen(capacity);
        aged.widen(capacity);
        requests.widen(capacity);
        callers.widen(capacity);
    }

    /**
     * Sets the wall clock by which lease reads and bounded reads detect a monotonic clock that stood still. It is
     * called before the first cycle.
     */
    public void compareWith(LongSupplier wallClockMillis) {
        leased.compareWith(wallClockMillis);
        aged.compareWith(wallClockMillis);
    }

    /**
     * Raises each read index that this member gives as a leader to {@code index}. Reads wait while that is
     * {@code Long.MAX_VALUE}. They are refused while {@code isDiskFull} says that an entry which they wait for
     * finds no room. It is called before the first cycle.
     */
    public void raiseIndexesTo(LongSupplier index, BooleanSupplier isDiskFull) {
        leastIndex = index;
        lacksRoom = isDiskFull;
    }

    /** Makes linearizable reads wait while {@code awaitsCheck} holds. It is called before the first cycle. */
    public void holdWhile(BooleanSupplier awaitsCheck) {
        isUnchecked = awaitsCheck;
    }

    /** Returns the index of the state that linearizable reads may see. */
    private long checked(long anAppliedIndex) {
        return isUnchecked.getAsBoolean() ? -1 : anAppliedIndex;
    }

    private long leastIndex() {
        return leastIndex.getAsLong();
    }

    /** Returns {@link RaftCore#leaseEndNs}. */
    public long leaseEndNs() {
        return core.leaseEndNs();
    }

    public RaftMetrics.Leases leaseCounts() {
        return leased.counts();
    }

    /** Sets the time and the applied index of the cycle that begins, and checks the waiting bounded and lease reads. */
    public void beginCycle(long cycleNowNs, long anAppliedIndex) {
        nowNs = cycleNowNs;
        appliedIndex = anAppliedIndex;
        callers.readBudget().beginCycle();
        aged.poll(nowNs, appliedIndex, requests);
        leased.poll(nowNs, checked(appliedIndex), atLeader);
        callers.readBudget().beginStep();
    }

    /**
     * Starts the read in {@code slot}, in the way that {@code maxAgeNs} selects: it is the {@link ReadAges#of age} of
     * the requested kind of read. At {@linkplain Levels level} 1 followers serve only stale reads, since ReadIndex
     * requests are not part of that level.
     */
    void ask(int slot, long maxAgeNs) {
        count++;
        callers.meters().readAsked(slot, maxAgeNs);
        if (core.statesDiffer()) {
            callers.notReadable(slot, Outcome.Reason.NOT_LEADER, Outcome.Rejected.NO_LEADER);
        } else if (core.belonging().isOut()) {
            atLeader.ask(slot); // only a leader serves it: this state falls behind, or never was the group's
        } else if (maxAgeNs == ReadAges.STALE) {
            if (freshness.ageNs(nowNs) >= NEWS_NS && othersAnswer()) {
                requests.refresh();
            }
            if (appliedIndex < recoveredIndex) {
                early.addInt(slot);
            } else {
                callers.readable(slot, appliedIndex);
            }
        } else if (maxAgeNs == ReadAges.LEASE && core.leaseNs() > 0) {
            leased.ask(slot);
        } else if (maxAgeNs < 0 || !othersAnswer()) {
            atLeader.ask(slot);
        } else if (maxAgeNs > 0) {
            aged.ask(slot, maxAgeNs);
        } else {
            requests.ask(slot, nowNs);
        }
    }

    /** Returns whether the group's level lets followers ask the leader for a read index. */
    private boolean othersAnswer() {
        return ((Members) configurations.newest()).level() >= Levels.MEMBERS;
    }

    /**
     * Returns a number that grows with each read that is asked for here, and each round (see {@code Rounds}) that
     * confirms some.
     */
    public long count() {
        return count;
    }

    public ReadIndexRequests requests() {
        return requests;
    }

    public ReadAnswers answers() {
        return answers;
    }

    public Freshness freshness() {
        return freshness;
    }

    /**
     * Confirms the reads that waited for heartbeat {@code round}. A majority has answered it, so this node led when the
     * round began.
     */
    public void confirm(long round) {
        count++;
        confirmedRound = round;
        if (leastIndex() != Long.MAX_VALUE) {
            freshness.learn(Math.max(core.readIndex(), leastIndex()), round);
        }
        atLeader.confirm(round);
        requests.confirm(round);
        answers.confirm(round);
    }

    /**
     * Returns whether a majority has confirmed this leader since {@link RaftCore#requestRead} returned {@code ticket}.
     */
    boolean isConfirmed(long ticket) {
        return ticket <= confirmedRound;
    }

    /**
     * Requests a read index for the reads that need one, and refuses those that have waited too long for a leader. It
     * is called in every cycle before {@link RaftCore#onTime}.
     */
    public void poll() {
        requests.poll(nowNs);
    }

    /**
     * Answers the ReadIndex requests that a majority has confirmed. It is called in every cycle after
     * {@link RaftCore#onTime}, so that the answers leave with the core's messages.
     */
    public void tell() {
        if (lacksRoom.getAsBoolean()) {
            atLeader.refuse(Outcome.Reason.DISK_FULL, core.leaderId());
            leased.refuseConfirmed(Outcome.Reason.DISK_FULL, core.leaderId());
            requests.refuseForFullDisk();
            answers.refuseForFullDisk();
        }
        requests.tell(leastIndex());
        if (core.statesDiffer()) {
            answers.leadershipLost();
        } else {
            answers.tell(leastIndex());
        }
    }

    /**
     * Completes the reads that earlier cycles have left and those that {@code anAppliedIndex} satisfies, as far as the
     * {@link ReadBudget} allows. Returns the work count, which is positive while reads are left for the next cycle.
     */
    public int serve(long anAppliedIndex) {
        freshness.applied(anAppliedIndex);
        callers.readBudget().beginStep();
        int served = callers.serveDueReads();
        for (; anAppliedIndex >= recoveredIndex && !early.isEmpty(); served++) {
            callers.readable(early.pollInt(), anAppliedIndex);
        }
        final long checkedIndex = checked(anAppliedIndex);
        served += leased.serve(checkedIndex);
        served += atLeader.serve(checkedIndex) + requests.serve(checkedIndex);
        return callers.areReadsDue() ? served + 1 : served;
    }

    /**
     * Refuses the reads that only a leader serves as {@code NOT_LEADER}, with the hint {@code leaderId}, and forgets
     * the followers' ReadIndex requests. Reads that any member can serve go on waiting.
     */
    public void leadershipLost(int leaderId) {
        atLeader.refuse(Outcome.Reason.NOT_LEADER, leaderId);
        leased.refuseConfirmed(Outcome.Reason.NOT_LEADER, leaderId);
        requests.leadershipLost();
        answers.leadershipLost();
    }

    void stop() {
        callers.stopQueuedReads();
        while (!early.isEmpty()) {
            callers.notReadable(early.pollInt(), Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        atLeader.stop();
        leased.stop();
        aged.stop();
        requests.stop();
    }

    /**
     * Returns the time at which {@link #poll} repeats its ReadIndex request, or {@code Long.MAX_VALUE} if none is open.
     */
    public long dueNs() {
        return requests.dueNs();
    }
}
