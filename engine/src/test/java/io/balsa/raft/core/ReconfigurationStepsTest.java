package io.balsa.raft.core;

import static io.balsa.raft.core.Administration.NOT_NOW;
import static io.balsa.raft.core.LeadershipFixture.HEARTBEAT_NS;
import static io.balsa.raft.core.LeadershipFixture.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What each step of a change waits for, and how long a removed server is still sent the log (thesis §4). */
class ReconfigurationStepsTest {
    private static final Roster THREE = Roster.of(1, 2, 3);
    private static final Roster GROWING = THREE.to(1, 2, 3, 4);

    /** It has committed its no-op, entry 1. */
    private static LeadershipFixture leaderOf(Roster roster) {
        return new LeadershipFixture(roster).beats(1, 2, 3);
    }

    /** The quorum probe for this change has passed, and its first entry is entry 2. */
    private static LeadershipFixture leaderThatBegan(Configuration wanted) {
        final LeadershipFixture leader = leaderOf(THREE);
        assertEquals(NOT_NOW, leader.change(wanted));
        assertEquals(2, leader.waits(0).hears(2, 3).change(wanted));
        return leader;
    }

    /** Entry 2 has just removed learner 4, which holds entry 1. */
    private static LeadershipFixture leaderThatRemovedTheFourth() {
        final LeadershipFixture leader = leaderOf(THREE.with(4)).hears(4);
        assertEquals(2, leader.change(THREE));
        return leader;
    }

    /** Server 4 answers with the whole log, as one that does not vote; the voters answer too. */
    private static LeadershipFixture fourthAnswersAsNonVoter(LeadershipFixture leader) {
        for (int beat = 0; beat < 5; beat++) {
            leader.waits(HEARTBEAT_NS).hears(2, 3).hearsUpTo(4, leader.log.lastIndex(), false).waits(0);
        }
        return leader;
    }

    private static void assertVoters(LeadershipFixture leader, int... voters) {
        assertArrayEquals(voters, leader.group.newest().voters());
    }

    @Test
    @DisplayName("only the leader itself writes a joint phase: a caller may not name outgoing voters")
    void aCallerMayNotNameOutgoingVoters() {
        final LeadershipFixture leader = leaderOf(THREE);
        assertThrows(SafetyViolation.class, () -> leader.change(Roster.of(1, 2).to(1, 2, 3).joint()));
    }

    @Test
    @DisplayName("a change that keeps the next voters, or calls them off, needs no quorum probe; other next voters do")
    void onlyOtherNextVotersNeedAProbe() {
        final LeadershipFixture leader = leaderThatBegan(GROWING).beats(1, 2, 3);
        assertEquals(3, leader.change(GROWING.with(5)));
        assertEquals(NOT_NOW, leader.beats(1, 2, 3).change(THREE.to(1, 2, 3, 5)));
        assertEquals(4, leader.change(THREE));
    }

    @Test
    @DisplayName("a quorum probe that its caller gave up does not serve a later change")
    void anAbandonedProbeServesNoLaterChange() {
        final LeadershipFixture leader = leaderOf(THREE);
        assertEquals(NOT_NOW, leader.change(GROWING));
        assertEquals(NOT_NOW, leader.beats(1, 2, 3).change(GROWING));
        assertEquals(2, leader.waits(0).hears(2, 3).change(GROWING));
    }

    @Test
    @DisplayName("a quorum probe of an earlier term does not serve a new leader")
    void aProbeEndsWithItsTerm() {
        final LeadershipFixture leader = leaderOf(THREE);
        assertEquals(NOT_NOW, leader.change(GROWING));
        assertEquals(NOT_NOW, leader.isElected().waits(0).hears(2, 3).change(GROWING));
        assertEquals(3, leader.waits(0).hears(2, 3).change(GROWING));
    }

    @Test
    @DisplayName("a change that the log has no room for is put off, and does not keep the leader awake")
    void aChangeWithoutRoomIsPutOff() {
        final LeadershipFixture leader = leaderOf(THREE);
        leader.hasRoom = false;
        assertEquals(NOT_NOW, leader.change(THREE.with(4)));
        assertEquals(1, leader.log.lastIndex());
        assertEquals(leader.nowNs + HEARTBEAT_NS, leader.leadership.dueNs(leader.nowNs));
        leader.hasRoom = true;
        assertEquals(2, leader.change(THREE.with(4)));
    }

    @Test
    @DisplayName("a joint phase that lacks room to end is tried again without rest, and no other change is taken")
    void aJointPhaseWaitsForRoomToEnd() {
        final LeadershipFixture leader = leaderThatBegan(THREE.to(1, 2)).waits(0);
        assertTrue(leader.leadership.dueNs(leader.nowNs) > leader.nowNs, "it rests while it waits for answers");
        leader.hasRoom = false;
        assertEquals(2, leader.beats(1, 2, 3).state.commitIndex);
        assertEquals(leader.nowNs, leader.leadership.dueNs(leader.nowNs));
        assertFalse(leader.leadership.mayChange());
        leader.hasRoom = true;
        assertEquals(3, leader.beats(1, 2, 3).state.commitIndex);
        assertTrue(leader.leadership.mayChange());
    }

    @Test
    @DisplayName("a joint phase that lacks room to begin gives the leader no more time to be heard")
    void aJointPhaseThatDidNotBeginGivesNoTime() {
        final LeadershipFixture leader = leaderThatBegan(GROWING);
        leader.hasRoom = false;
        leader.beats(5, 2, 3, 4).waits(HEARTBEAT_NS);
        final long lastRoundNs = leader.nowNs;
        leader.nowNs += HEARTBEAT_NS; // the answers are slow
        assertVoters(leader.hears(2, 3, 4).waits(0), 1, 2, 3);
        assertFalse(leader.leadership.checkStepDown(lastRoundNs + TIMEOUT_NS));
        assertTrue(leader.leadership.checkStepDown(lastRoundNs + TIMEOUT_NS + 1));
    }

    @Test
    @DisplayName("the joint phase does not begin until the entry that names the newcomers is committed")
    void theJointPhaseWaitsForTheCommit() {
        final LeadershipFixture leader = leaderThatBegan(GROWING);
        leader.persists = false;
        assertVoters(leader.beats(5, 2, 4), 1, 2, 3);
        leader.persists = true;
        assertVoters(leader.beats(2, 2, 4), 1, 2, 3, 4);
    }

    @Test
    @DisplayName("a leader that adds itself along with a newcomer waits only for that one")
    void aLeaderDoesNotWaitForItself() {
        final LeadershipFixture leader = new LeadershipFixture(Roster.of(2, 3).to(1, 2, 3, 4));
        // As no voter it first calls a successor, and the change waits until that transfer is given up.
        assertVoters(leader.beats(3 + (int) (TIMEOUT_NS / HEARTBEAT_NS), 2, 3), 2, 3);
        assertVoters(leader.beats(3, 2, 3, 4), 1, 2, 3, 4);
    }

    @Test
    @DisplayName("a newcomer gets no vote until the configuration knows its directory")
    void aNewcomersDirectoryMustBeKnown() {
        final LeadershipFixture leader = leaderThatBegan(new LeadershipFixture.Marked(GROWING, 0, 4));
        leader.leadership.onNewcomer(leader.rows.rowOf(4), 4);
        assertVoters(fourthAnswersAsNonVoter(leader), 1, 2, 3);
        assertEquals(3, leader.change(GROWING));
        assertVoters(fourthAnswersAsNonVoter(leader), 1, 2, 3, 4);
    }

    @Test
    @DisplayName("a server that does not vote is taken only as a newcomer, from the directory that the group knows")
    void aNonVoterMustBeTheNewcomerThatWasNamed() {
        final LeadershipFixture leader = leaderThatBegan(GROWING);
        assertVoters(fourthAnswersAsNonVoter(leader), 1, 2, 3);
        leader.leadership.onNewcomer(leader.rows.rowOf(4), 99);
        assertVoters(fourthAnswersAsNonVoter(leader), 1, 2, 3);
        leader.leadership.onNewcomer(leader.rows.rowOf(4), 4);
        assertVoters(fourthAnswersAsNonVoter(leader), 1, 2, 3, 4);
    }

    @Test
    @DisplayName("a newcomer that is close gets no vote until it holds the newest configuration")
    void aNewcomerMustHoldTheNewestConfiguration() {
        final LeadershipFixture leader = leaderThatBegan(GROWING).beats(2, 4).hears(2, 3);
        assertEquals(3, leader.change(GROWING.with(5)));
        assertVoters(leader.beats(3, 2, 3), 1, 2, 3);
        assertVoters(leader.beats(2, 2, 3, 4), 1, 2, 3, 4);
    }

    @Test
    @DisplayName("a removed server is sent the log while its removal is not committed")
    void aRemovalNoticeWaitsForTheCommit() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth();
        assertTrue(leader.beats(3, 4).replicatesTo(4));
        assertFalse(leader.beats(2, 2, 4).replicatesTo(4));
    }

    @Test
    @DisplayName("a removed server is sent the log while it lacks the entry that removes it")
    void aRemovalNoticeWaitsForTheEntry() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth();
        for (int beat = 0; beat < 3; beat++) {
            assertTrue(leader.beats(1, 2, 3).hearsUpTo(4, 1, true).waits(0).replicatesTo(4));
        }
        assertFalse(leader.beats(2, 2, 4).replicatesTo(4));
    }

    @Test
    @DisplayName("only the echo of a round that began after the commit shows that a removed server knows of it")
    void aRemovalNoticeEndsWithALaterRound() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth();
        assertTrue(leader.beats(1, 2, 4).replicatesTo(4));
        assertFalse(leader.beats(1, 2, 4).replicatesTo(4));
    }

    @Test
    @DisplayName("a removed server is given up when it has been silent for an election timeout")
    void aRemovalNoticeEndsAfterATimeoutOfSilence() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth();
        assertTrue(leader.waits(TIMEOUT_NS - 1).replicatesTo(4));
        assertFalse(leader.waits(1).replicatesTo(4));
    }

    @Test
    @DisplayName("a removal notice that an earlier term left unfinished does not shorten a later one")
    void aRemovalNoticeEndsWithItsTerm() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth().beats(1, 2, 4);
        assertFalse(leader.isElected().replicatesTo(4));
        assertEquals(4, leader.beats(1, 2).change(THREE.with(4)));
        assertEquals(5, leader.beats(1, 2, 4).change(THREE));
        assertTrue(leader.beats(1, 2, 4).replicatesTo(4));
        assertFalse(leader.beats(1, 2, 4).replicatesTo(4));
    }

    @Test
    @DisplayName("a server that is added again during its removal notice is told of its next removal too")
    void aRemovalNoticeEndsWhenTheServerIsAddedAgain() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth().beats(1, 2, 4);
        assertEquals(3, leader.change(THREE.with(4)));
        assertEquals(4, leader.beats(2, 2, 4).change(THREE));
        assertTrue(leader.waits(0).beats(1, 2, 4).replicatesTo(4));
        assertFalse(leader.beats(1, 2, 4).replicatesTo(4));
    }

    @Test
    @DisplayName("a removal notice lasts until a configuration that was appended meanwhile is committed too")
    void aRemovalNoticeWaitsForTheNewestConfiguration() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth().beats(1, 2, 4);
        assertEquals(3, leader.change(THREE.with(5)));
        assertTrue(leader.beats(1, 4).replicatesTo(4));
        assertFalse(leader.beats(2, 2, 4).replicatesTo(4));
    }

    @Test
    @DisplayName("another directory under a removed server's id is sent nothing; under a member's id it is")
    void aRemovalNoticeIsNotForAnotherDirectory() {
        final LeadershipFixture leader = leaderThatRemovedTheFourth();
        leader.leadership.onOtherDirectory(leader.rows.rowOf(3));
        assertTrue(leader.replicatesTo(3));
        assertTrue(leader.replicatesTo(4));
        leader.leadership.onOtherDirectory(leader.rows.rowOf(4));
        assertFalse(leader.replicatesTo(4));
    }
}
