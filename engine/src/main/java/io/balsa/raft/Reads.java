package io.balsa.raft;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;

/** Lets callers read once the state here is as new as they want it: see {@link Reading}. Belongs to the loop. */
final class Reads {
    /** Who reads whatever there is may want to know how old it is: then the leader is asked so often at least. */
    private static final long NEWS_NS = 1_000_000_000;

    private final RaftCore core;
    private final Configurations configurations;
    private final Callers callers;
    private final Freshness freshness = new Freshness();
    private final LeaderReads atLeader;
    private final AgedReads aged;
    private final Questions questions;
    private final ReadAnswers answers;
    private long nowNs;
    private long appliedIndex;

    Reads(RaftCore core, Configurations configurations, Links links, Outbox outbox, Callers callers, int maxPending,
          long heartbeatNs, long electionTimeoutNs) {
        this.core = core;
        this.configurations = configurations;
        this.callers = callers;
        atLeader = new LeaderReads(core, callers, maxPending);
        aged = new AgedReads(freshness, callers, maxPending);
        questions = new Questions(core, links, outbox, callers, freshness, maxPending, heartbeatNs,
            2 * electionTimeoutNs);
        answers = new ReadAnswers(core, links, outbox);
    }

    /** A cycle begins. */
    void at(long cycleNowNs, long anAppliedIndex) {
        nowNs = cycleNowNs;
        appliedIndex = anAppliedIndex;
        aged.look(nowNs, appliedIndex, questions);
    }

    /**
     * At level 1 the leader may be an older program, which answers no questions: there only the leader knows.
     *
     * @param maxAgeNs see {@link Reading}
     */
    void ask(int slot, long maxAgeNs) {
        callers.meters().readAsked(slot, maxAgeNs);
        if (maxAgeNs == Reading.STALE.maxAgeNs()) {
            if (freshness.ageNs(nowNs) >= NEWS_NS && othersAnswer()) {
                questions.wonder();
            }
            callers.readable(slot, appliedIndex);
        } else if (maxAgeNs < 0 || !othersAnswer()) {
            atLeader.ask(slot);
        } else if (maxAgeNs > 0) {
            aged.ask(slot, maxAgeNs);
        } else {
            questions.ask(slot, nowNs);
        }
    }

    private boolean othersAnswer() {
        return ((Members) configurations.newest()).level() > 1;
    }

    Questions questions() {
        return questions;
    }

    ReadAnswers answers() {
        return answers;
    }

    Freshness freshness() {
        return freshness;
    }

    /** A majority has answered this round of the leader that this node is: it led when that began. */
    void confirm(long round) {
        freshness.learn(core.readIndex(), round);
        atLeader.confirm(round);
        questions.confirm(round);
        answers.confirm(round);
    }

    /** Called in every cycle before {@link RaftCore#onTime}, which sends what is asked for here. */
    void look() {
        questions.look(nowNs);
    }

    /** Called in every cycle after {@link RaftCore#onTime}: answers go out with what it sent. */
    void tell() {
        questions.tell();
        answers.tell();
    }

    /** Returns how many reads were let go. */
    int serve(long anAppliedIndex) {
        freshness.applied(anAppliedIndex);
        return atLeader.serve(anAppliedIndex) + questions.serve(anAppliedIndex);
    }

    void leadershipLost(int leaderId) {
        atLeader.leadershipLost(leaderId);
        questions.leadershipLost();
        answers.leadershipLost();
    }

    void stop() {
        atLeader.stop();
        aged.stop();
        questions.stop();
    }

    /** When {@link #look} has something to do although nothing has come. */
    long dueNs() {
        return questions.dueNs();
    }
}
