package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Message.denial;
import static io.balsa.raft.core.Message.grant;
import static io.balsa.raft.core.Message.requestVote;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Who decides, and how that changes (thesis §4). The golden transcripts in {@code scenarios} play it as a whole. */
class ReconfigurationTest {
    private final Map<Roster.Place, Roster> said = new HashMap<>();

    /** Server 1 leads 2 and 3, and has committed its no-op; 4 and 5 are there and belong to nobody. */
    private Server leader() {
        final Server leader = server(1).of(5).foundedBy(3, said).withNoOp().leadingTerm(2).persists();
        return leader.hears(ack(2, 1), ack(3, 1)).committed(1).forgets();
    }

    private static void assertVoters(Server server, int... voters) {
        assertTrue(Arrays.equals(voters, server.roster().voters()), () -> server.roster().toString());
    }

    @Test
    @DisplayName("one change at a time, and none before this leader has committed anything")
    void oneChangeAtATime() {
        final Server fresh = server(1).foundedBy(3, said).withNoOp().leadingTerm(2);
        fresh.changesTo(1, 2).says("not now");
        final Server leader = leader().changesTo(1, 2);
        assertVoters(leader, 1, 2);
        leader.forgets().changesTo(2, 3).says("not now");
        assertEquals(RaftCore.NOT_LEADER, server(2).core().administration().change(Roster.of(1, 2, 3).to(1), 0));
    }

    @Test
    @DisplayName("other voters are never written down but by way of a joint phase")
    void noOtherVotersWithoutAJointPhase() {
        final Server leader = leader();
        assertThrows(SafetyViolation.class,
            () -> leader.core().administration().change(Roster.of(1, 2), leader.nowNs()));
    }

    @Test
    @DisplayName("also one server leaves or joins by way of a joint phase")
    void oneServerLeavesByWayOfAJointPhase() {
        assertEquals("voters 1 2, before: 1 2 3", leader().changesTo(1, 2).roster().toString());
    }

    @Test
    @DisplayName("a configuration counts from when it is appended, committed or not, until its entry is truncated")
    void aConfigurationCountsWhileItsEntryIsThere() {
        said.put(new Roster.Place(1, 2), Roster.of(1, 2, 3, 4, 5));
        final Server follower = server(2).of(5).foundedBy(3, said).hears(append(1, 2).entries(2));
        follower.waits(TIMEOUT_MS).hears(grant(3, 3)).hasRole(Role.CANDIDATE); // two of five
        follower.hears(append(3, 3).entries(3)).waits(TIMEOUT_MS).hears(grant(3, 4)).hasRole(Role.LEADER);
    }

    @Test
    @DisplayName("what a server without a vote holds is not committed by that")
    void whatALearnerHoldsDoesNotCount() {
        final Server leader = leader().changesTo(Roster.of(1, 2, 3).with(4, 5)).persists();
        leader.hears(ack(4, 2), ack(5, 2)).committed(1).hears(ack(2, 2)).committed(2);
    }

    @Test
    @DisplayName("what a server without a vote grants is none")
    void whatALearnerGrantsIsNoVote() {
        said.put(new Roster.Place(1, 1), Roster.of(1, 2, 3).with(4, 5));
        final Server candidate = server(1).of(5).foundedBy(3, said).withLogTerms(1).waits(TIMEOUT_MS);
        candidate.hears(grant(4, 2), grant(5, 2)).hasRole(Role.CANDIDATE).hears(grant(2, 2)).hasRole(Role.LEADER);
    }

    @Test
    @DisplayName("a change waits while a successor campaigns, since its entry would outdate that server's log")
    void aChangeWaitsWhileASuccessorCampaigns() {
        final Server leader = calling(leader(), 1);
        leader.forgets().changesTo(Roster.of(1, 2, 3).with(4)).says("not now");
        assertEquals(1, leader.core().lastIndex());

        leader.waits(TIMEOUT_MS).changesTo(Roster.of(1, 2, 3).with(4));
        assertEquals(2, leader.core().lastIndex(), "the transfer was given up");
    }

    @Test
    @DisplayName("the next step of a change waits while a successor campaigns")
    void theNextStepWaitsWhileASuccessorCampaigns() {
        final Server leader = leader().changesTo(1, 2, 3, 4).persists().hears(ack(2, 2), ack(3, 2)).committed(2);
        assertEquals(2, withNewcomerClose(calling(leader, 2)).core().lastIndex());
        assertEquals(3, withNewcomerClose(leader.waits(TIMEOUT_MS)).core().lastIndex(), "the transfer was given up");
    }

    private static Server calling(Server leader, long lastIndex) {
        leader.handsOverTo(2);
        for (int round = 0; round < 2; round++) {
            leader.waits(1).hears(ack(2, lastIndex), ack(3, lastIndex));
        }
        return leader.saysAmongOthers("to 2: campaign now, term 2, last " + lastIndex + "/2");
    }

    private static Server withNewcomerClose(Server leader) {
        for (int round = 0; round < 5; round++) {
            leader.waits(1).hears(ack(2, 2), ack(3, 2), ack(4, 2));
        }
        return leader;
    }

    /** Server 1 has removed itself: entry 3 says so, and 2 and 3 decide. */
    private Server removedLeader() {
        final Server leader = leader().changesTo(2, 3).persists().hears(ack(2, 2), ack(3, 2)).committed(2).persists();
        assertVoters(leader, 2, 3);
        return leader;
    }

    @Test
    @DisplayName("a leader that is removed leads on until that is committed, and does not count itself")
    void aRemovedLeaderLeadsUntilThatIsCommitted() {
        final Server leader = removedLeader().hears(ack(2, 3)).committed(2);
        assertTrue(leader.core().takesCommands());
        leader.hears(ack(3, 3)).committed(3).hasRole(Role.LEADER);
        assertFalse(leader.core().takesCommands(), "it waits for its successor");
    }

    @Test
    @DisplayName("a leader that is removed, and added again before another one leads, goes on")
    void aRemovedLeaderThatIsAddedAgainGoesOn() {
        final Server leader = removedLeader().hears(ack(2, 3), ack(3, 3)).committed(3).changesTo(1, 2, 3);
        leader.waits(TIMEOUT_MS).waits(TIMEOUT_MS).hasRole(Role.LEADER);
        assertTrue(leader.core().takesCommands());
    }

    @Test
    @DisplayName("a leader that is removed confirms no read by itself")
    void aRemovedLeaderConfirmsNoReadByItself() {
        final Server leader = removedLeader();
        final long ticket = leader.core().requestRead();
        leader.waits(0).hears(ack(2, 2)).doesNotConfirm(ticket).hears(ack(3, 2)).confirms(ticket);
    }

    @Test
    @DisplayName("a voter that was wiped and starts as a newcomer gets no vote by what its former directory had")
    void aWipedVoterHasNoVote() {
        said.put(new Roster.Place(1, 2), Roster.of(1, 2, 3));
        final Server wiped = server(3).foundedBy(3, said).wiped().hears(append(1, 2).entries(2)).persists().forgets();
        wiped.hears(requestVote(2, 3, 1, 2)).says("follow nobody", "persist term 3", "to 2: vote denied, term 3");
    }

    @Test
    @DisplayName("a change is refused if no majority of the new voters answers: a sound server of three stays")
    void aChangeThatWouldStopTheGroupIsRefused() {
        final Server leader = leader().isAskedFor(1, 3);
        onlyTheSecondAnswers(leader).saysAmongOthers("too few would answer");
        assertVoters(leader, 1, 2, 3);
        assertVoters(leader.isAskedFor(1, 2).hears(ack(2, 1)), 1, 2);
    }

    private static Server onlyTheSecondAnswers(Server leader) {
        for (long ms = 0; ms < TIMEOUT_MS; ms += HEARTBEAT_MS) {
            leader.waits(HEARTBEAT_MS).hears(ack(2, 1));
        }
        return leader;
    }

    @Test
    @DisplayName("a new leader takes no server for alive that it has not heard")
    void anElectionIsNoAnswer() {
        final Server leader = server(1).foundedBy(3, said).withNoOp().leadingTerm(2).persists().hears(ack(2, 1));
        onlyTheSecondAnswers(leader.committed(1).isAskedFor(1, 3)).saysAmongOthers("too few would answer");
        assertVoters(leader, 1, 2, 3);
    }

    @Test
    @DisplayName("a server is present only by a new answer, with the whole log and room for more")
    void whoCannotAppendIsAbsent() {
        final Server leader = leader();
        final long earlier = leader.newestRound();
        leader.proposes(1).persists().isAskedFor(1, 3);
        assertVoters(leader.hears(ack(3, 2).inRound(earlier)), 1, 2, 3);
        final Server lagging = leader().proposes(1).persists().isAskedFor(1, 3);
        assertVoters(lagging.hears(ack(3, 1)), 1, 2, 3);
        lagging.core().onPeerDiskFull(3, true);
        assertVoters(lagging.hears(ack(3, 2)), 1, 2, 3);
        lagging.core().onPeerDiskFull(3, false);
        assertVoters(lagging.hears(ack(3, 2)), 1, 3);
    }

    @Test
    @DisplayName("a server that answered early in a long quorum probe must still answer at its end")
    void anEarlyAnswerDoesNotLast() {
        final Server leader = leader().isAskedFor(2, 3).hears(ack(3, 1));
        leader.waits(HEARTBEAT_MS).waits(HEARTBEAT_MS).waits(HEARTBEAT_MS).hears(ack(2, 1));
        assertVoters(leader, 1, 2, 3);
        assertVoters(leader.hears(ack(3, 1)), 2, 3);
    }

    @Test
    @DisplayName("a newcomer that was close once and has been cut off since does not become a voter")
    void aNewcomerThatWasCloseOnceNeedNotBe() {
        final Server leader = leader();
        leader.hears(new Message.Handshake(4, true));
        leader.changesTo(1, 2, 3, 4).persists().hears(ack(4, 2).ofNonVoter());
        leader.waits(1).hears(ack(4, 2).ofNonVoter()); // a round has ended
        for (long ms = 0; ms <= TIMEOUT_MS; ms += HEARTBEAT_MS) { // the entry is not committed until then
            leader.waits(HEARTBEAT_MS);
        }
        leader.hears(ack(2, 2), ack(3, 2)).committed(2);
        assertVoters(leader, 1, 2, 3);
        leader.waits(1).hears(ack(4, 2).ofNonVoter()); // this round was long
        assertVoters(leader, 1, 2, 3);
        leader.waits(1).hears(ack(4, 2).ofNonVoter());
        assertVoters(leader, 1, 2, 3); // the quorum probe has begun
        assertVoters(leader.hears(ack(2, 2)), 1, 2, 3);
        assertVoters(leader.hears(ack(4, 2).ofNonVoter()), 1, 2, 3, 4);
    }

    /** Server 1 has led alone for a while, and has just begun the joint phase with a second voter. */
    private Server leaderThatNeedsItsNewcomer() {
        final Server leader = server(1).of(2).foundedBy(1, said).withNoOp().withCheckQuorum().waits(0).persists();
        leader.waits(10 * TIMEOUT_MS).hears(new Message.Handshake(2, true));
        leader.changesTo(1, 2).persists().hears(ack(2, 2).ofNonVoter()).waits(1).hears(ack(2, 2).ofNonVoter());
        assertVoters(leader.hears(ack(2, 2).ofNonVoter()), 1, 2);
        return leader;
    }

    @Test
    @DisplayName("a leader stays as the joint phase begins, though the newcomer that it needs is no voter yet")
    void aLeaderStaysAsTheJointPhaseBegins() {
        leaderThatNeedsItsNewcomer().waits(1).hasRole(Role.LEADER).persists().hears(ack(2, 3)).committed(3);
    }

    @Test
    @DisplayName("a leader whose new voter stays silent steps down after an election timeout")
    void aLeaderWhoseNewVoterIsSilentStepsDown() {
        leaderThatNeedsItsNewcomer().waits(TIMEOUT_MS - 1).hasRole(Role.LEADER).waits(1).hasRole(Role.FOLLOWER);
    }

    @Test
    @DisplayName("a newcomer that lost what it had promised, or began anew since, is not close, however quick it is")
    void aNewcomerThatLostSomethingIsNotClose() {
        final Server leader = leader();
        leader.changesTo(1, 2, 3, 4).persists().hears(ack(2, 2), ack(3, 2)).committed(2);
        assertServer4StaysANewcomer(leader);
        final long sinceWiped = 99; // and the group still knows the directory before this one
        leader.core().belonging().onNewcomer(4, sinceWiped);
        assertServer4StaysANewcomer(leader);
        leader.hears(new Message.Handshake(4, true)).hears(ack(2, 2), ack(4, 2).ofNonVoter());
        assertVoters(leader, 1, 2, 3, 4);
    }

    /** Lets server 2 answer too, since an open quorum probe would hold any newcomer back. */
    private void assertServer4StaysANewcomer(Server leader) {
        for (int i = 0; i < 10; i++) {
            leader.waits(1).hears(ack(2, 2), ack(4, 2).ofNonVoter());
        }
        assertVoters(leader, 1, 2, 3);
    }

    @Test
    @DisplayName("a removed server is sent the log until it knows that it is out, and no longer")
    void aRemovedServerIsToldThatItIsOut() {
        final Server leader = leader().changesTo(1, 2).persists().hears(ack(2, 2), ack(3, 2)).committed(2);
        assertVoters(leader, 1, 2);
        assertEquals(2, leader.sentEntriesTo(3), "the joint phase, and the end of it");
        leader.persists().hears(ack(2, 3), ack(3, 3)).committed(3).forgets();
        leader.waits(HEARTBEAT_MS).saysAmongOthers("to 3: append, term 2, prev 3/2, commit 3 []");
        leader.hears(ack(2, 3), ack(3, 3)).forgets().waits(HEARTBEAT_MS).doesNotSay("to 3");
    }

    @Test
    @DisplayName("a rebuilt server is readmitted with the newest configuration, which says whose directory counts")
    void aRebuiltServerMustHoldTheNewestConfiguration() {
        final Server leader = leader().hears(ack(3, 0).ofNonVoter());
        leader.changesTo(Roster.of(1, 2, 3).with(4)).persists().forgets();
        leader.waits(HEARTBEAT_MS).doesNotSay("to 3: " + new Message.Readmission(1, 2, 2)).hears(ack(2, 2));
        leader.waits(HEARTBEAT_MS).saysAmongOthers("to 3: " + new Message.Readmission(1, 2, 2));
    }

    @Test
    @DisplayName("a removed server that is silent is given up")
    void aRemovedServerThatIsSilentIsGivenUp() {
        final Server leader = leader().changesTo(1, 2).persists().hears(ack(2, 2), ack(3, 2)).persists();
        for (long ms = 0; ms <= TIMEOUT_MS; ms += HEARTBEAT_MS) {
            leader.waits(HEARTBEAT_MS).hears(ack(2, 3));
        }
        leader.forgets().waits(HEARTBEAT_MS).doesNotSay("to 3");
    }

    @Test
    @DisplayName("what a server answers that belongs to no group here changes nobody's term")
    void whatARemovedServerAnswersChangesNobodysTerm() {
        leader().hears(ack(4, 0).inTerm(9)).hasTerm(2).hasRole(Role.LEADER);
        leader().hears(ack(3, 0).inTerm(9)).hasTerm(9).hasRole(Role.FOLLOWER);
        leader().hears(denial(4, 9)).hasTerm(2).hasRole(Role.LEADER);
        leader().hears(denial(3, 9)).hasTerm(9).hasRole(Role.FOLLOWER);
    }

    @Test
    @DisplayName("a newcomer votes for a candidate whose log names it: its own may lack that entry yet")
    void aNewcomerVotesForWhoseLogNamesIt() {
        final Server newcomer = server(4).of(5).foundedBy(3, said);
        newcomer.hears(new Message.VoteRequest(1, 3, 5, 2, false, false, false)).hasVotedFor(RaftState.NOBODY);
        newcomer.forgets().hears(new Message.VoteRequest(1, 4, 5, 2, false, false, true));
        newcomer.says("follow nobody", "be a voter, term 4, vote spent", "to 1: vote granted, term 4").hasVotedFor(1);
    }

    @Test
    @DisplayName("a newcomer that nobody calls never campaigns, and neither does one without a vote")
    void aNewcomerNeverCampaigns() {
        final Server newcomer = server(4).of(5).foundedBy(3, said);
        newcomer.waits(10 * TIMEOUT_MS).saysNothing().hasRole(Role.FOLLOWER);
        assertEquals(Long.MAX_VALUE, newcomer.core().dueNs(newcomer.nowNs()));
    }

    @Test
    @DisplayName("a snapshot that takes the place of the log says who belongs to the group")
    void aSnapshotSaysWhoBelongsToTheGroup() {
        final Server away = server(3).foundedBy(3, said).hears(append(1, 2));
        away.core().onSnapshotInstalled(7, 2, 6, Roster.of(1, 2, 4));
        assertVoters(away, 1, 2, 4);
        away.waits(10 * TIMEOUT_MS).hasRole(Role.FOLLOWER);
        away.core().onSnapshotInstalled(5, 1, 0, Roster.of(1, 2, 3)); // an older one, late
        assertVoters(away, 1, 2, 4);
    }

    @Test
    @DisplayName("a snapshot's configuration counts in place of one that another leader wrote under the same index")
    void aSnapshotsConfigurationCountsInPlaceOfAnotherLeaders() {
        said.put(new Roster.Place(2, 2), Roster.of(1, 2, 3, 4));
        final Server away = server(3).of(5).foundedBy(3, said).hears(append(1, 2).entries(2, 2));
        assertVoters(away, 1, 2, 3, 4);
        assertTrue(away.core().onInstallSnapshot(1, 3, away.nowNs()));
        away.core().onSnapshotInstalled(7, 3, 2, Roster.of(1, 2, 4));
        away.waits(10 * TIMEOUT_MS).hasRole(Role.FOLLOWER);
    }

    @Test
    @DisplayName("who was told that it is removed is quiet, until a leader calls it")
    void whoWasToldThatItIsRemovedIsQuiet() {
        final Server removed = server(3).foundedBy(3, said);
        removed.core().belonging().onRemoved();
        removed.waits(10 * TIMEOUT_MS).saysNothing();
        assertTrue(removed.core().belonging().wasRemoved());
        removed.hears(append(1, 1));
        assertFalse(removed.core().belonging().wasRemoved());
        removed.waits(10 * TIMEOUT_MS).hasRole(Role.CANDIDATE);
    }
}
