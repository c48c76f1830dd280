package io.balsa.raft.core;

import static io.balsa.raft.core.RaftState.NOBODY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom server 1 chooses among voters 2, 3 and 4, and what each step of the hand-over waits for (thesis §3.10). */
class HandOverStepsTest {
    private static final long TIMEOUT_NS = 300;
    private static final long HEARTBEAT_NS = 50;
    private static final int LEARNER = 5;

    private final RaftState state = new RaftState(1, 2, 1, 2, true);
    private final LogTerms log = new LogTerms();
    private final Rows rows = new Rows(2, 3, 4, LEARNER);
    private final Peers peers = new Peers(rows);
    private final Electorate electorate = new Electorate();
    private final Shell shell = new Shell();
    private final Group group = new Group(state, rows, peers, electorate,
        new Configurations(0, Roster.of(1, 2, 3, 4).with(LEARNER).leasing(1)), new VotePromise(0), shell, 1);
    private final CatchUp catchUp = new CatchUp(log, rows, peers, TIMEOUT_NS);
    private final Lease lease =
        new Lease(state, log, rows, peers, electorate, group, new Rounds(rows, peers, electorate, TIMEOUT_NS), shell);
    private final Settings settings = new Settings(1, new int[] {2, 3, 4}, TIMEOUT_NS, HEARTBEAT_NS, 15, 5000, false,
        false, true, true, false, false, false, false, 0, true);
    private final Stalls stalls =
        new Stalls(state, log, peers, electorate, new OwnDisk(log, peers, electorate, 5000, TIMEOUT_NS, 0), settings);
    private final HandOver handOver = new HandOver(state, log, rows, peers, electorate,
        new Successors(rows, peers, group, stalls), catchUp, lease, shell, settings);
    private long nowNs = 1000;

    /** The log has four entries, of which two are committed. Each peer was heard just now, and holds none. */
    @BeforeEach
    void lead() {
        log.append(2, 4);
        peers.resetForNewTerm(0, nowNs, 0);
    }

    private int row(int server) {
        return rows.rowOf(server);
    }

    /** An answer of this server arrives, a nanosecond later. */
    private void answers(int server, long matchIndex) {
        peers.heardNs[row(server)] = ++nowNs;
        peers.matchIndex[row(server)] = matchIndex;
    }

    /** This server has just ended a short round of catching up, and two more entries have been appended since. */
    private void keptPace(int server) {
        catchUp.follow(row(server), nowNs);
        answers(server, log.lastIndex());
        catchUp.follow(row(server), nowNs);
        log.append(2, 2);
    }

    private void begin(int server) {
        assertTrue(handOver.begin(server, nowNs));
    }

    /** Ends a cycle so much later. */
    private HandOver after(long lengthNs) {
        nowNs += lengthNs;
        handOver.onTime(nowNs);
        return handOver;
    }

    /** Returns the successor that a new hand-over chooses when the caller names none. */
    private int best() {
        handOver.reset();
        begin(NOBODY);
        return handOver.target();
    }

    /** Commands are refused for the sake of server 2, which holds four of six entries. */
    private void drain(int named) {
        keptPace(2);
        begin(named);
        answers(2, 4);
        assertTrue(after(0).isDraining());
    }

    /** Server 2 is told to campaign, with all six entries. */
    private void call() {
        drain(2);
        answers(2, 6);
        state.commitTo(6);
        assertCalls(1, 0);
    }

    private void assertCalls(int count, long afterNs) {
        after(afterNs);
        assertEquals(count, shell.called.size());
    }

    @Test
    @DisplayName("a learner and a server that has lost its vote cannot be named")
    void onlyAVoterCanBeNamed() {
        peers.counts[row(2)] = false;
        assertFalse(handOver.begin(2, nowNs));
        assertFalse(handOver.begin(LEARNER, nowNs));
        assertEquals(NOBODY, handOver.target());
        begin(3);
        assertEquals(3, handOver.target());
    }

    @Test
    @DisplayName("the best successor is the voter with most of the log, of those that have a vote and room")
    void theBestHasMostOfTheLog() {
        answers(2, 1);
        answers(3, 3);
        answers(4, 2);
        answers(LEARNER, 4);
        assertEquals(3, best());
        peers.full[row(3)] = true;
        assertEquals(4, best());
        peers.counts[row(4)] = false;
        assertEquals(2, best());
    }

    @Test
    @DisplayName("a server that was named stays the successor, although another one could serve sooner")
    void aNamedSuccessorStays() {
        answers(2, 4);
        begin(3);
        answers(2, 4);
        assertEquals(3, after(0).target());
    }

    @Test
    @DisplayName("a chosen successor that cannot serve gives way to one that can")
    void aChosenSuccessorGivesWay() {
        answers(3, 1);
        assertEquals(3, best());
        peers.appliedIndex[row(3)] = 1;
        answers(3, 4);
        assertEquals(3, after(0).target());
        answers(2, 4);
        assertEquals(2, after(0).target());
        assertTrue(handOver.isDraining());
    }

    @Test
    @DisplayName("a chosen successor is waited for while no voter has room")
    void withoutAnotherTheSuccessorStays() {
        answers(3, 1);
        assertEquals(3, best());
        for (int server = 2; server <= 4; server++) {
            peers.full[row(server)] = true;
        }
        assertEquals(3, after(1).target());
    }

    @Test
    @DisplayName("once a lesser voter can take over, the best has two heartbeat intervals to get as far")
    void theBestIsWaitedForOnlyBriefly() {
        peers.declinesOffers[row(2)] = true;
        peers.declinesOffers[row(4)] = true;
        assertEquals(3, best());
        after(0);
        answers(2, 4);
        assertEquals(3, after(0).target());
        assertFalse(after(2 * HEARTBEAT_NS - 1).isDraining());
        assertEquals(2, after(1).target());
        assertTrue(handOver.isDraining());
    }

    @Test
    @DisplayName("a lesser voter that answers at the last moment still takes over")
    void theWaitForTheBestEndsWithTheTimeout() {
        peers.declinesOffers[row(2)] = true;
        assertEquals(3, best());
        after(0);
        after(TIMEOUT_NS - HEARTBEAT_NS);
        answers(3, 0);
        answers(2, 4);
        assertFalse(after(0).isDraining());
        assertTrue(after(HEARTBEAT_NS).isDraining());
        assertEquals(2, handOver.target());
    }

    @Test
    @DisplayName("a successor whose disk has stalled gets no more than a timeout")
    void aStalledDiskDoesNotProlongTheCall() {
        peers.diskLagNs[row(2)] = 5000;
        call();
        assertFalse(after(TIMEOUT_NS).isDraining());
    }

    @Test
    @DisplayName("a successor that was called gets the time that its disk needs for a vote")
    void aSlowDiskProlongsTheCall() {
        peers.diskLagNs[row(2)] = 2 * TIMEOUT_NS;
        call();
        assertTrue(after(3 * TIMEOUT_NS - 1).isDraining());
        assertFalse(after(1).isDraining());
    }

    @Test
    @DisplayName("the successor no longer changes once commands are refused")
    void theSuccessorIsFixedWhileDraining() {
        drain(NOBODY);
        peers.full[row(2)] = true;
        answers(3, 6);
        assertEquals(2, after(0).target());
    }

    @Test
    @DisplayName("commands go on until the successor has answered since the hand-over began")
    void theSuccessorMustAnswer() {
        keptPace(2);
        begin(2);
        assertFalse(after(0).isDraining());
        answers(2, 4);
        assertTrue(after(0).isDraining());
    }

    @Test
    @DisplayName("commands go on until the successor has room, and holds what was committed at the beginning")
    void theSuccessorMustBeAbleToServe() {
        keptPace(2);
        state.commitTo(5);
        begin(2);
        answers(2, 4);
        assertFalse(after(0).isDraining());
        answers(2, 5);
        peers.full[row(2)] = true;
        assertFalse(after(0).isDraining());
        peers.full[row(2)] = false;
        assertTrue(after(0).isDraining());
    }

    @Test
    @DisplayName("commands go on until the successor keeps pace")
    void theSuccessorMustKeepPace() {
        begin(2);
        after(0);
        answers(2, 3);
        assertFalse(after(0).isDraining());
        answers(2, 4);
        assertTrue(after(0).isDraining());
    }

    @Test
    @DisplayName("the successor is not called before the whole log is committed")
    void theCallWaitsForTheCommit() {
        drain(2);
        answers(2, 6);
        state.commitTo(5);
        assertCalls(0, 1);
        state.commitTo(6);
        after(1);
        assertEquals(List.of(2), shell.called);
    }

    @Test
    @DisplayName("the successor is not called before the leader has applied the whole log")
    void theCallWaitsForTheStateMachine() {
        drain(2);
        answers(2, 6);
        state.commitTo(6);
        shell.appliedIndex = 5;
        assertCalls(0, 1);
        shell.appliedIndex = 6;
        assertCalls(1, 1);
    }

    /** Drains a log of six committed entries. Both machines have applied two, and the successor's goes on. */
    private void drainBesideAMachineAt(long successorIndex) {
        shell.appliedIndex = 2;
        peers.appliedIndex[row(2)] = 2;
        drain(2);
        peers.matchIndex[row(2)] = 6;
        state.commitTo(6);
        peers.appliedIndex[row(2)] = successorIndex;
        after(0);
    }

    @Test
    @DisplayName("a leader waits one election timeout for a machine that hangs")
    void theWaitForAHungMachineIsBounded() {
        drainBesideAMachineAt(6);
        assertCalls(0, TIMEOUT_NS - 1);
        assertCalls(1, 1);
        assertTrue(after(TIMEOUT_NS - 1).isDraining());
    }

    @Test
    @DisplayName("a machine that moves, half a timeout behind the successor's, is left too")
    void theWaitForALaggingMachineIsBounded() {
        drainBesideAMachineAt(3);
        after(TIMEOUT_NS / 2);
        shell.appliedIndex = 3;
        assertCalls(0, TIMEOUT_NS / 2 - 1);
        assertCalls(1, 1);
    }

    @Test
    @DisplayName("a command that is slow everywhere ends the hand-over, although the successor finishes it first")
    void equallySlowMachinesMoveNothing() {
        drainBesideAMachineAt(2);
        after(TIMEOUT_NS / 2);
        peers.appliedIndex[row(2)] = 6;
        after(1);
        after(TIMEOUT_NS / 2 - 2);
        assertCalls(0, 1);
        assertEquals(NOBODY, handOver.target());
    }

    @Test
    @DisplayName("a hung machine is no reason to call a successor that lacks entries")
    void aHungMachineStillNeedsTheWholeLog() {
        drainBesideAMachineAt(5);
        peers.matchIndex[row(2)] = 5;
        after(TIMEOUT_NS - 1);
        assertCalls(0, 1);
        assertEquals(NOBODY, handOver.target());
    }

    @Test
    @DisplayName("the call is repeated after a heartbeat interval and a round trip")
    void theCallIsRepeatedAfterARoundTrip() {
        peers.roundTripNs[row(2)] = 20;
        call();
        assertCalls(1, HEARTBEAT_NS + 19);
        assertCalls(2, 1);
    }

    @Test
    @DisplayName("commands are refused for one election timeout while the successor lacks entries")
    void drainingLastsOneTimeout() {
        drain(2);
        assertTrue(after(TIMEOUT_NS - 1).isDraining());
        assertFalse(after(1).isDraining());
        assertEquals(NOBODY, handOver.target());
    }

    @Test
    @DisplayName("the hand-over ends at once when the successor loses its vote")
    void aSuccessorWithoutAVoteEndsIt() {
        drain(2);
        peers.counts[row(2)] = false;
        assertFalse(after(1).isDraining());
        assertEquals(NOBODY, handOver.target());
    }

    @Test
    @DisplayName("a request that is refused does not revive the hand-over of an earlier leadership")
    void aRefusedRequestBeginsNothing() {
        call();
        handOver.reset();
        assertFalse(handOver.begin(9, nowNs));
        assertCalls(1, HEARTBEAT_NS);
        assertEquals(NOBODY, handOver.target());
    }

    @Test
    @DisplayName("after a call in vain, the one no-op that renews the lease waits until the log has room")
    void theNoOpWaitsForRoom() {
        call();
        assertEquals(NOBODY, after(TIMEOUT_NS).target());
        shell.hasRoom = false;
        lease.recover();
        assertEquals(List.of(), shell.noOps);
        shell.hasRoom = true;
        lease.recover();
        lease.recover();
        assertEquals(List.of(7L), shell.noOps);
    }

    /** Commits a log that ends at {@code lastIndex}, of which each state machine has applied two entries. */
    private void commitBacklog(int lastIndex) {
        log.append(2, lastIndex - log.lastIndex());
        state.commitTo(lastIndex);
        shell.appliedIndex = 2;
        for (int server = 2; server <= 4; server++) {
            peers.appliedIndex[row(server)] = 2;
        }
    }

    private void awaitBacklog(int named, int entries) {
        commitBacklog(2 + entries);
        begin(named);
    }

    private void drainBacklog(int entries) {
        drainBesideAMachineAt(2);
        commitBacklog(2 + entries);
    }

    /**
     * Returns how long the present wait lasts. Each function maps the time to the entries that a state machine has
     * applied of the backlog. The followers begin with server 2.
     */
    private long waitNs(LongUnaryOperator leader, LongUnaryOperator... followers) {
        final boolean wasDraining = handOver.isDraining();
        long elapsedNs = 0;
        while (handOver.target() != NOBODY && handOver.isDraining() == wasDraining && shell.called.isEmpty()) {
            assertTrue(++elapsedNs <= 3 * TIMEOUT_NS, "the wait has a bound");
            shell.appliedIndex = Math.min(log.lastIndex(), 2 + leader.applyAsLong(elapsedNs));
            for (int i = 0; i < followers.length; i++) {
                peers.appliedIndex[row(2 + i)] = Math.min(log.lastIndex(), 2 + followers[i].applyAsLong(elapsedNs));
                peers.matchIndex[row(2 + i)] = log.lastIndex();
                peers.heardNs[row(2 + i)] = nowNs + 1;
            }
            after(1);
        }
        return elapsedNs;
    }

    private void assertGivenUpAfter(long lengthNs, LongUnaryOperator leader, LongUnaryOperator successor) {
        assertEquals(lengthNs, waitNs(leader, successor));
        assertEquals(NOBODY, handOver.target());
    }

    private void beginWait(boolean isDraining, int entries) {
        if (isDraining) {
            drainBacklog(entries);
        } else {
            awaitBacklog(2, entries);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void saturatedMachinesThatKeepPaceGetOvertime(boolean isDraining) {
        beginWait(isDraining, 850);
        assertEquals(850, waitNs(ns -> ns, ns -> ns));
        assertTrue(handOver.isDraining());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBacklogThatWouldOutlastTheOvertimeGetsNone(boolean isDraining) {
        beginWait(isDraining, 901);
        assertGivenUpAfter(TIMEOUT_NS, ns -> ns, ns -> ns);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHungSuccessorGetsNoOvertime(boolean isDraining) {
        beginWait(isDraining, 400);
        assertGivenUpAfter(TIMEOUT_NS, ns -> ns, ns -> Math.min(ns, 150));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowerSuccessorGetsNoOvertime(boolean isDraining) {
        beginWait(isDraining, 400);
        assertGivenUpAfter(TIMEOUT_NS, ns -> ns, ns -> ns / 2);
    }

    @ParameterizedTest
    @CsvSource({"300, 700", "301, 300"})
    void aSuccessorMayBeOneTimeoutBehindTheLeader(long behindNs, long lengthNs) {
        commitBacklog(702);
        shell.appliedIndex += behindNs;
        begin(2);
        assertEquals(lengthNs, waitNs(ns -> behindNs + ns, ns -> ns));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderThatMustLeaveGivesNoOvertime(boolean isDraining) {
        beginWait(isDraining, 400);
        handOver.forbidOvertime();
        assertGivenUpAfter(TIMEOUT_NS, ns -> ns, ns -> ns);
    }

    @Test
    void aLeaderWithoutABacklogGivesNoOvertime() {
        awaitBacklog(2, 310);
        assertGivenUpAfter(TIMEOUT_NS, ns -> 310, ns -> ns);
    }

    @Test
    void overtimeEndsWhenBothMachinesStandStill() {
        awaitBacklog(2, 400);
        assertGivenUpAfter(350 + TIMEOUT_NS / 2, ns -> Math.min(ns, 350), ns -> Math.min(ns, 350));
    }

    @Test
    void overtimeEndsAfterTwoTimeouts() {
        drainBacklog(880);
        assertGivenUpAfter(3 * TIMEOUT_NS, ns -> Math.max(0, ns - 50), ns -> ns);
    }

    @Test
    void overtimeGoesToTheBestVoterThatKeepsPace() {
        peers.declinesOffers[row(3)] = true;
        awaitBacklog(NOBODY, 400);
        assertEquals(420, waitNs(ns -> ns, ns -> 0, ns -> ns, ns -> Math.max(0, ns - 20)));
        assertEquals(4, handOver.target());
    }

    /** Notes calls and no-ops. Unlike that of a {@link Server}, its state machine can lag and its log can be full. */
    private static final class Shell extends IgnoredEffects {
        private final List<Integer> called = new ArrayList<>();
        private final List<Long> noOps = new ArrayList<>();
        private long appliedIndex = Long.MAX_VALUE;
        private boolean hasRoom = true;

        @Override
        public void sendTimeoutNow(int to, long term, long lastLogIndex, long lastLogTerm) {
            called.add(to);
        }

        @Override
        public boolean hasApplied(long index) {
            return index <= appliedIndex;
        }

        @Override
        public boolean mayAppendNoOp() {
            return hasRoom;
        }

        @Override
        public void appendNoOp(long index, long term) {
            noOps.add(index);
        }

        @Override
        public long sendAppendEntries(int to, long term, long round, long prevLogIndex, long prevLogTerm,
                                      long leaderCommit, long matchIndex, long lastIndex) {
            return NOT_NOW;
        }
    }
}
