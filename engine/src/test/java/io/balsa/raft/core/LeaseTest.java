package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Message.requestPreVote;
import static io.balsa.raft.core.Message.requestVote;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;

import org.junit.jupiter.api.Test;

/** The follower's promise and the leader's lease, message by message. Entry 1 gives the group its lease. */
class LeaseTest {
    private static final long LEASE_MS = 200;
    private static final long MS = 1_000_000;
    private static final Roster PLAIN = Roster.of(1, 2, 3);
    private static final Roster LEASED = PLAIN.leasing(LEASE_MS);

    private final Map<Roster.Place, Roster> said = new HashMap<>(Map.of(new Roster.Place(1, 1), LEASED));

    private Server member(int id) {
        return server(id).foundedBy(3, said).withLogTerms(1);
    }

    /** The next cycle follows at once, and another one so much later. */
    private static Server later(Server server, long millis) {
        return server.goesOnAtOnce().wasHeldUpFor(millis).forgets();
    }

    /** Server 2 follows server 1, and the promise of its start is over. */
    private static Server following(Server server) {
        return later(server, LEASE_MS).hears(append(1, 1).after(1, 1));
    }

    /** Server 1 leads term 2, whose no-op is entry 2. Nobody has answered. */
    private Server elected() {
        return later(member(1).withNoOp(), LEASE_MS).leadingTerm(2).persists();
    }

    private Server leased() {
        final Server leader = elected().hears(ack(2, 2), ack(3, 2)).committed(2);
        assertTrue(hasLease(leader));
        return leader.forgets();
    }

    private static boolean hasLease(Server server) {
        return server.nowNs() < server.core().leaseEndNs();
    }

    private static boolean votes(Server server, long term) {
        return server.hears(requestVote(3, term, 9, term - 1)).core().votedFor() == 3;
    }

    @Test
    void aServerThatStartsKeepsThePromiseOfItsLastRun() {
        final Server voter = following(member(2)).crashesAndRestarts();
        assertFalse(votes(voter, 2));
        assertFalse(votes(later(voter, LEASE_MS - 1), 2));
        assertTrue(votes(later(voter, 1), 2));
    }

    @Test
    void aNewerTermDoesNotEndThePromise() {
        final Server voter = following(member(2).withPreVote()).hears(Message.denial(3, 2)).hasTerm(2);
        assertFalse(votes(voter, 2));
        assertTrue(votes(later(voter, LEASE_MS), 2));
    }

    @Test
    void aServerThatStartsGrantsNoPreVoteThatItCouldNotKeep() {
        final Server voter = member(2).withPreVote();
        voter.hears(requestPreVote(3, 2, 1, 1)).says("to 3: pre-vote denied, term 1");
        later(voter, LEASE_MS).hears(requestPreVote(3, 2, 1, 1)).says("to 3: pre-vote granted, term 2");
    }

    @Test
    void aServerWithAShortTimeoutDoesNotCampaignWithinItsPromise() {
        said.put(new Roster.Place(1, 1), PLAIN.leasing(2 * TIMEOUT_MS));
        final Server voter = later(following(member(2)), 2 * TIMEOUT_MS - 1).hasRole(Role.FOLLOWER);
        assertEquals(MS, voter.restNs());
        later(voter, 1).hasRole(Role.CANDIDATE);
    }

    @Test
    void aPromiseCountsFromTheCycleAfterAPause() {
        final Server voter = following(member(2));
        assertFalse(votes(voter.wasHeldUpFor(LEASE_MS + 50), 2), "the heartbeat may have come at the end of the pause");
        assertTrue(votes(later(voter, LEASE_MS), 9));
    }

    @Test
    void aRepeatedTimeDoesNotBeginThePromise() {
        final Server voter = following(member(2)).wasHeldUpFor(0);
        assertFalse(votes(voter.wasHeldUpFor(LEASE_MS + 50), 2), "both cycles may have run at the end of a pause");
        assertTrue(votes(later(voter, LEASE_MS), 9));
    }

    @Test
    void aMembershipFromASnapshotRenewsThePromise() {
        final Server voter = server(2).hears(append(1, 1));
        later(voter, 10).core().onSnapshotInstalled(5, 1, 1, LEASED);
        assertFalse(votes(later(voter, LEASE_MS - 1), 2));
        assertTrue(votes(later(voter, 1), 2));
    }

    @Test
    void aShorterLeaseDoesNotShortenAPromise() {
        said.put(new Roster.Place(2, 1), PLAIN);
        final Server voter = following(member(2)).hears(append(1, 1).after(1, 1).entries(1));
        assertFalse(votes(later(voter, LEASE_MS - 1), 2));
    }

    @Test
    void theLeaseEndsNineTenthsAfterTheEchoedRoundBegan() {
        final Server leader = leased().waits(HEARTBEAT_MS);
        final long round = leader.newestRound();
        leader.waits(20).hears(ack(2, 2).inRound(round));
        assertEquals(round + LEASE_MS * MS * 9 / 10, leader.core().leaseEndNs());
        leader.hears(requestVote(3, 3, 9, 2));
        assertFalse(hasLease(leader), "it ends with the leadership");
    }

    @Test
    void aNewLeaderHasNoLeaseWithoutAnEcho() {
        final Server leader = later(member(1).withNoOp(), LEASE_MS).leadingTerm(2).persists().hears(ack(2, 2));
        leader.hears(append(3, 3).after(2, 2)).hears(new Message.TimeoutNow(3, 3, 2, 2), Message.grant(2, 4));
        assertFalse(hasLease(leader.hasRole(Role.LEADER).committed(2)));
        assertTrue(hasLease(leader.hears(ack(2, 3))));
    }

    @Test
    void onlyFollowersThatKnowTheNewestMembershipCount() {
        final Server leader = leased().changesTo(PLAIN.leasing(TIMEOUT_MS)).hasLogTerms(1, 2, 2);
        assertFalse(hasLease(leader));
        assertFalse(hasLease(leader.hears(ack(2, 2), ack(3, 2, 3))), "they have promised less, or may forget it");
        assertTrue(hasLease(leader.hears(ack(2, 3))));
    }

    @Test
    void aFollowerWithoutAnEntryOfThisTermDoesNotCount() {
        final Server leader = elected().hears(ack(2, 2)).committed(2).waits(LEASE_MS);
        assertFalse(hasLease(leader.hears(ack(3, 1))), "its log may go on with a membership that has no lease");
        assertTrue(hasLease(leader.hears(ack(3, 2))));
    }

    @Test
    void rejectionsAndServersWithoutAVoteGiveNoLease() {
        final Server leader = leased().waits(LEASE_MS);
        assertFalse(hasLease(leader.hears(Message.refusal(2, 2, 2, Message.runs(2, 2)), ack(3, 2).ofNonVoter())));
    }

    @Test
    void aJointPhaseNeedsThePromisesOfBothMajorities() {
        final Server leader = leased().changesTo(1, 2).hasLogTerms(1, 2, 2);
        assertFalse(hasLease(leader.hears(ack(3, 3))));
        assertTrue(hasLease(leader.hears(ack(2, 3))));
    }

    /** Server 2 is told to campaign, and both followers keep answering. */
    private Server handingOver() {
        final Server leader = leased().handsOverTo(2);
        for (int round = 0; round < 2; round++) {
            leader.waits(1).hears(ack(2, 2), ack(3, 2));
        }
        return leader.saysAmongOthers("to 2: campaign now, term 2, last 2/2");
    }

    @Test
    void theLeaseEndsBeforeTheSuccessorIsCalled() {
        assertFalse(hasLease(handingOver()));
    }

    @Test
    void afterAFailedHandOverTheLeaseReturnsWithACommittedNoOp() {
        final Server leader = handingOver();
        for (long ms = 0; ms <= TIMEOUT_MS; ms += HEARTBEAT_MS) {
            assertFalse(hasLease(leader.waits(HEARTBEAT_MS).hears(ack(2, 2), ack(3, 2))));
        }
        leader.hasLogTerms(1, 2, 2).persists();
        assertTrue(hasLease(leader.hears(ack(3, 3)).committed(3)));
    }

    @Test
    void aHandOverOverridesPromises() {
        following(member(2)).hears(new Message.TimeoutNow(1, 1, 1, 1)).hasRole(Role.CANDIDATE);
        following(member(2)).hears(new Message.VoteRequest(3, 2, 1, 1, false, true, true)).hasVotedFor(3);
    }

    @Test
    void aLateCallIsIgnoredOnceTheLogHasGrown() {
        following(member(2)).hears(append(1, 1).after(1, 1).entries(1)).hears(new Message.TimeoutNow(1, 1, 1, 1))
            .hasRole(Role.FOLLOWER);
    }
}
