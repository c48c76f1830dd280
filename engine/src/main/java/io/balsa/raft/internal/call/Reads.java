package io.balsa.raft.internal.call;

import java.util.function.LongSupplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Levels;
import org.agrona.collections.IntArrayQueue;

/** Lets callers read once the state here is as new as they want it: see {@link Reading}. Belongs to the loop. */
public final class Reads {
    /** Who reads whatever there is may want to know how old it is: then the leader is asked so often at least. */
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
    /** What was known to be committed at the start, and the slots of stale reads that wait until it is applied. */
    private final long recoveredIndex;
    private final IntArrayQueue early = new IntArrayQueue();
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
        atLeader = new LeaderReads(core, callers);
        leased = new LeaseReads(core, callers);
        aged = new AgedReads(freshness, callers);
        requests = new ReadIndexRequests(core, links, outbox, callers, freshness, heartbeatNs, 2 * electionTimeoutNs);
        answers = new ReadAnswers(core, links, outbox);
    }

    /** Makes room for so many reads, a power of two. */
    void widen(int capacity) {
        atLeader.widen(capacity);
        leased.widen(capacity);
        aged.widen(capacity);
        requests.widen(capacity);
    }

    /** Lets leases and ages notice when this wall clock and the clock of the cycles part. Before the first cycle. */
    public void compareWith(LongSupplier wallClockMillis) {
        leased.compareWith(wallClockMillis);
        aged.compareWith(wallClockMillis);
    }

    /** As {@link RaftCore#leaseEndNs}. */
    public long leaseEndNs() {
        return core.leaseEndNs();
    }

    public RaftMetrics.Leases leaseCounts() {
        return leased.counts();
    }

    /** A cycle begins. */
    public void at(long cycleNowNs, long anAppliedIndex) {
        nowNs = cycleNowNs;
        appliedIndex = anAppliedIndex;
        aged.poll(nowNs, appliedIndex, requests);
        leased.poll(nowNs, appliedIndex, atLeader);
    }

    /**
     * At level 1 the leader may be an older program, which answers no questions: there only the leader knows.
     *
     * @param maxAgeNs see {@link Reading}
     */
    void ask(int slot, long maxAgeNs) {
        count++;
        callers.meters().readAsked(slot, maxAgeNs);
        if (core.belonging().isOut()) {
            atLeader.ask(slot); // which refuses: this state falls behind for good, or never was the group's
        } else if (maxAgeNs == Reading.STALE.maxAgeNs()) {
            if (freshness.ageNs(nowNs) >= NEWS_NS && othersAnswer()) {
                requests.refresh();
            }
            if (appliedIndex < recoveredIndex) {
                early.addInt(slot);
            } else {
                callers.readable(slot, appliedIndex);
            }
        } else if (maxAgeNs == Reading.LEASE.maxAgeNs() && core.leaseNs() > 0) {
            leased.ask(slot);
        } else if (maxAgeNs < 0 || !othersAnswer()) {
            atLeader.ask(slot);
        } else if (maxAgeNs > 0) {
            aged.ask(slot, maxAgeNs);
        } else {
            requests.ask(slot, nowNs);
        }
    }

    private boolean othersAnswer() {
        return ((Members) configurations.newest()).level() >= Levels.MEMBERS;
    }

    /** Returns a number that grows with each read that is asked for here, and each round that confirms some. */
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

    /** A majority has answered this round of the leader that this node is: it led when that began. */
    public void confirm(long round) {
        count++;
        confirmedRound = round;
        freshness.learn(core.readIndex(), round);
        atLeader.confirm(round);
        requests.confirm(round);
        answers.confirm(round);
    }

    /** Whether a majority has confirmed this leader since it drew this ticket of {@link RaftCore#requestRead}. */
    boolean isConfirmed(long ticket) {
        return ticket <= confirmedRound;
    }

    /** Called in every cycle before {@link RaftCore#onTime}, which sends what is asked for here. */
    public void poll() {
        requests.poll(nowNs);
    }

    /** Called in every cycle after {@link RaftCore#onTime}: answers go out with what it sent. */
    public void tell() {
        requests.tell();
        answers.tell();
    }

    /** Returns how many reads were let go. */
    public int serve(long anAppliedIndex) {
        freshness.applied(anAppliedIndex);
        int served = 0;
        for (; anAppliedIndex >= recoveredIndex && !early.isEmpty(); served++) {
            callers.readable(early.pollInt(), anAppliedIndex);
        }
        served += leased.serve(anAppliedIndex);
        return served + atLeader.serve(anAppliedIndex) + requests.serve(anAppliedIndex);
    }

    public void leadershipLost(int leaderId) {
        atLeader.leadershipLost(leaderId);
        leased.leadershipLost(leaderId);
        requests.leadershipLost();
        answers.leadershipLost();
    }

    void stop() {
        while (!early.isEmpty()) {
            callers.notReadable(early.pollInt(), Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        atLeader.stop();
        leased.stop();
        aged.stop();
        requests.stop();
    }

    /** When {@link #poll} has something to do although nothing has come. */
    public long dueNs() {
        return requests.dueNs();
    }
}
