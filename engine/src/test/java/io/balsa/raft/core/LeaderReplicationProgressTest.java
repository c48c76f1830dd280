package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Message.runs;
import static io.balsa.raft.core.Message.snapshotAnswer;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.RESEND_MS;
import static io.balsa.raft.core.Server.server;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Queue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a leader learns from each answer of a follower, and how long it may rest when none comes. */
class LeaderReplicationProgressTest {
    private static final long ROUND_TRIP_MS = 8;
    private static final long RETRY_MS = ROUND_TRIP_MS / 4;
    private static final long SILENCE_MS = 2 * HEARTBEAT_MS;
    private static final long SILENCE_LIMIT_MS = SILENCE_MS + 2 * ROUND_TRIP_MS;
    private static final int ROW = 0;
    private static final long NOW_NS = 1_000;

    private final Transport transport = new Transport();
    private final RaftState state = new RaftState(1, 2, 1, 0, true);
    private final LogTerms log = new LogTerms();
    private final Rows rows = new Rows(2);
    private final Peers peers = new Peers(rows);
    private final LeaderReplication replication = leaderOfFourEntries();

    /** Server 1 leads term 2, and has sent nothing yet to server 2, which came after the election. */
    private LeaderReplication leaderOfFourEntries() {
        log.recovered(1, 1, 4);
        final Electorate electorate = new Electorate();
        final Group group = new Group(state, rows, peers, electorate, new Configurations(0, Roster.of(1, 2)),
            new VotePromise(0), transport, 1);
        return new LeaderReplication(state, log, peers, electorate, group, transport,
            new Settings(1, new int[] {2}, 300, 50, 15, 5_000, false, false, false, true, false, false, false, false, 0,
                true));
    }

    /** Server 2 is no voter, and has acknowledged the first two entries of the four that were sent. */
    private void streamToANonVoter() {
        replication.onNonVoter(ROW, 2, 5, NOW_NS);
        replication.onSuccess(ROW, 2, 4, NOW_NS);
    }

    private void assertKnown(long matchIndex, long nextIndex) {
        assertEquals(matchIndex, peers.matchIndex[ROW], "matchIndex");
        assertEquals(nextIndex, peers.nextIndex[ROW], "nextIndex");
    }

    /** Server 1 of a group with server 2; server 3 has a row and is no member. */
    private static Server first() {
        return server(1).of(3).foundedBy(2, new HashMap<>());
    }

    /** Has just been elected in term 2, and knows the round trip to server 2. */
    private static Server elected(Server server) {
        server.leadingTerm(2).core().onRoundTrip(0, MILLISECONDS.toNanos(ROUND_TRIP_MS));
        return server;
    }

    /** Streams to server 2, which holds both entries of the log. */
    private static Server streaming() {
        return elected(first().withLogTerms(1, 1)).hears(ack(2, 2)).forgets();
    }

    private static void assertRests(long millis, Server leader) {
        assertEquals(MILLISECONDS.toNanos(millis), leader.restNs());
    }

    @Test
    @DisplayName("an idle leader rests until a follower's next heartbeat; a server that is no member is owed none")
    void anIdleLeaderRestsUntilTheNextHeartbeat() {
        final Server leader = streaming();
        assertRests(HEARTBEAT_MS, leader);
        assertRests(1, leader.waits(HEARTBEAT_MS - 1).saysNothing());
        assertRests(HEARTBEAT_MS, leader.waits(1).says("to 2: append, term 2, prev 2/1, commit 0 []"));
    }

    @Test
    @DisplayName("an entry that the transport did not take is offered again after a quarter of a round trip")
    void anEntryThatWasNotTakenIsOfferedAgain() {
        final Server leader = streaming().whenSendingTo(2, Effects.NOT_NOW).proposes(1);
        assertRests(RETRY_MS, leader);
        leader.transportTakes(2).waits(RETRY_MS).says("to 2: append, term 2, prev 2/1, commit 0 [3/2]");
    }

    @Test
    @DisplayName("an entry without an answer wakes the leader for the empty message, one with an answer does not")
    void anUnansweredEntryWakesTheLeader() {
        final Server leader = streaming().proposes(1);
        assertRests(RESEND_MS + ROUND_TRIP_MS, leader);
        assertRests(HEARTBEAT_MS, leader.hears(ack(2, 3)));
    }

    @Test
    @DisplayName("the leader wakes when the silence of a follower times out, if that is before the empty message")
    void theLeaderWakesWhenASilenceTimesOut() {
        assertRests(5, streaming().proposes(1).waits(SILENCE_LIMIT_MS - 5));
    }

    @Test
    @DisplayName("a follower that is left to the transport wakes the leader only for heartbeats")
    void aStalledFollowerWakesTheLeaderOnlyForHeartbeats() {
        final Server leader = streaming().proposes(1).transportHolds(2, true);
        assertRests(RETRY_MS, leader.waits(SILENCE_LIMIT_MS - 1));
        assertRests(HEARTBEAT_MS - 1, leader.waits(1).knowsOf(2, 2, 4));
    }

    @Test
    @DisplayName("word of a commit that the transport did not take is offered again, until it is taken")
    void wordOfACommitIsOfferedAgain() {
        final Server leader = streaming().proposesFor(2).persists().whenSendingTo(2, Effects.NOT_NOW);
        assertRests(RETRY_MS, leader.hears(ack(2, 3)).committed(3).forgets());
        leader.transportTakes(2).waits(RETRY_MS).says("to 2: append, term 2, prev 3/2, commit 3 []");
        assertRests(HEARTBEAT_MS - RETRY_MS, leader);
    }

    @Test
    @DisplayName("where nobody listens, word of a commit is left to the heartbeats")
    void wordOfACommitIsLeftToHeartbeatsWhereNobodyListens() {
        final Server leader = streaming().proposesFor(2).persists().whenSendingTo(2, Effects.NOT_CONNECTED);
        assertRests(HEARTBEAT_MS, leader.hears(ack(2, 3)).committed(3).forgets());
        leader.transportTakes(2).waits(HEARTBEAT_MS - 1).saysNothing();
        leader.waits(1).says("to 2: append, term 2, prev 3/2, commit 3 []");
    }

    @Test
    @DisplayName("a probe that is out, even one of an empty log, is repeated after two heartbeats and a round trip")
    void aProbeThatIsOutAllowsForTheRoundTrip() {
        final Server leader = elected(first()).waits(SILENCE_MS - 1).forgets();
        assertRests(ROUND_TRIP_MS + 1, leader);
        leader.waits(ROUND_TRIP_MS).saysNothing().waits(1).says("to 2: append, term 2, prev 0/0, commit 0 []");
    }

    @Test
    @DisplayName("a probe that found no connection is repeated after two heartbeats, as no answer can be on its way")
    void aProbeThatNeverLeftAllowsForNoRoundTrip() {
        final Server leader = elected(first().withLogTerms(1).whenSendingTo(2, Effects.NOT_CONNECTED));
        assertRests(10, leader.waits(SILENCE_MS - 10).transportTakes(2).forgets());
        leader.waits(9).saysNothing().waits(1).says("to 2: append, term 2, prev 1/1, commit 0 []");
    }

    @Test
    @DisplayName("a snapshot keeps the leader awake only while its follower is heard")
    void aSnapshotKeepsTheLeaderAwakeOnlyWhileItsFollowerIsHeard() {
        final Server leader = elected(first().withLogTerms(1, 1, 1).compactedTo(2));
        leader.core().onLoss(2, 1, leader.nowNs()); // it needs entry 2, the last one that is gone
        assertRests(RETRY_MS, leader.waits(SILENCE_LIMIT_MS - 1).knowsOf(2, 0, 2));
        assertRests(HEARTBEAT_MS - 1, leader.waits(1));
        assertRests(RETRY_MS, leader.hears(snapshotAnswer(2, 2)));
    }

    @Test
    @DisplayName("a success is progress only if more is durable than before")
    void aSuccessIsProgressOnlyIfMoreIsDurable() {
        assertTrue(replication.onSuccess(ROW, 2, 2, NOW_NS));
        assertFalse(replication.onSuccess(ROW, 2, 4, NOW_NS));
        assertFalse(replication.onSuccess(ROW, 1, 1, NOW_NS));
        assertTrue(replication.onSuccess(ROW, 3, 4, NOW_NS));
    }

    @Test
    @DisplayName("that a server is a voter is news only while it does not count")
    void aVoterIsNewsOnlyOnce() {
        assertTrue(replication.onVoter(ROW));
        assertFalse(replication.onVoter(ROW));
        replication.onLoss(ROW, 0, 5, NOW_NS);
        assertTrue(replication.onVoter(ROW));
    }

    @Test
    @DisplayName("what a non-voter must catch up with is fixed when it first says so, and anew after it has counted")
    void whatANonVoterMustCatchUpWithIsFixedOnce() {
        replication.onNonVoter(ROW, 0, 5, NOW_NS);
        assertEquals(5, peers.lossIndex[ROW], "at least the first entry of the term");
        log.append(2, 3);
        replication.onNonVoter(ROW, 0, 5, NOW_NS);
        assertEquals(5, peers.lossIndex[ROW]);
        replication.onVoter(ROW);
        replication.onNonVoter(ROW, 0, 5, NOW_NS);
        assertEquals(7, peers.lossIndex[ROW]);
        assertFalse(peers.counts[ROW]);
    }

    @Test
    @DisplayName("a non-voter loses what it acknowledged by refusing that, not by refusing a later entry")
    void aNonVoterLosesOnlyWhatItRefuses() {
        streamToANonVoter();
        replication.onRejection(ROW, 3, 2, runs(1, 1), NOW_NS);
        assertKnown(2, 3);
        replication.onRejection(ROW, 2, 1, runs(1, 1), NOW_NS);
        assertKnown(0, 2);
    }

    @Test
    @DisplayName("a refusal without runs refuses only the term of a late message, unless the log is empty")
    void aRefusalWithoutRunsTellsOfALossOnlyIfTheLogIsEmpty() {
        streamToANonVoter();
        replication.onRejection(ROW, 2, 2, runs(), NOW_NS);
        assertKnown(2, 5);
        replication.onRejection(ROW, 2, 0, runs(), NOW_NS);
        assertKnown(0, 1);
    }

    @Test
    @DisplayName("a server that comes after the election is probed at the end of the log and sent a heartbeat, at once")
    void aNewcomerIsProbedAtOnce() {
        final Server leader = server(1).withNoOp().leadingTerm(2).persists().hears(ack(2, 1), ack(3, 1));
        leader.changesTo(Roster.of(1, 2, 3).with(4)).saysAmongOthers("to 4: append, term 2, prev 2/2, commit 1 []")
            .saysAmongOthers("to 4: append, term 2, prev 0/0, commit 1 []");
        leader.forgets().waits(1).doesNotSay("to 4");
    }

    @Test
    @DisplayName("entries that the transport has just taken for a silent follower are left to it until it lets go")
    void entriesJustTakenAreLeftToTheTransport() {
        replication.onSuccess(ROW, 2, 2, NOW_NS);
        replication.replicate(1, false, 2 * NOW_NS);
        assertKnown(2, 5);
        transport.delivering = false;
        replication.replicate(1, false, 3 * NOW_NS);
        assertKnown(2, 3);
    }

    @Test
    @DisplayName("a broken connection gives up word of a commit only for the entries that were sent")
    void aBrokenConnectionGivesUpWordOnlyForWhatWasSent() {
        replication.onSuccess(ROW, 2, 2, NOW_NS);
        peers.awaitCommit(ROW, 2);
        peers.awaitCommit(ROW, 4);
        state.commitTo(4);
        transport.answers.addAll(List.of(Effects.NOT_NOW, Effects.NOT_CONNECTED));
        replication.replicate(1, false, NOW_NS);
        assertFalse(peers.awaitsWordOf(ROW, 4));
        replication.onSuccess(ROW, 2, 3, NOW_NS);
        assertTrue(peers.awaitsWordOf(ROW, 4));
    }

    /** Gives the answers that it was told to, then takes all that it is offered and holds it. */
    private static final class Transport extends IgnoredEffects {
        private final Queue<Long> answers = new ArrayDeque<>();
        private boolean delivering;

        @Override
        public long sendAppendEntries(int to, long term, long round, long prevLogIndex, long prevLogTerm,
                                      long leaderCommit, long matchIndex, long lastIndex) {
            if (!answers.isEmpty()) {
                return answers.remove();
            }
            delivering = true;
            return lastIndex;
        }

        @Override
        public boolean isDelivering(int to) {
            return delivering;
        }
    }
}
