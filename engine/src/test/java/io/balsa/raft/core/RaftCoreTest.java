package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Message.install;
import static io.balsa.raft.core.Message.requestVote;
import static io.balsa.raft.core.Message.snapshotAnswer;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which rules the core applies to an input, when it wants its next cycle, and what it shows of itself. */
class RaftCoreTest {
    private static final long MS = 1_000_000;
    private static final long TIMEOUT = TIMEOUT_MS * MS;

    private final Map<Roster.Place, Roster> said = new HashMap<>();

    /** Server 1 leads term 2, and all three hold its no-op. */
    private static Server leader() {
        return server(1).withNoOp().leadingTerm(2).persists().hears(ack(2, 1), ack(3, 1)).committed(1).forgets();
    }

    /** Server 1 is the only voter, and leads term 2. */
    private static Server alone() {
        return server(1).of(1).leadingTerm(2);
    }

    /** It holds entry 1 of term 1, and follows server 1 in term 2. */
    private static Server following(Server server) {
        return server.withLogTerms(1).hears(append(1, 2).after(1, 1)).forgets();
    }

    private static Server toldOfItsRemoval(Server server) {
        server.core().belonging().onRemoved();
        return server.forgets().waits(0);
    }

    private static Settings settings(int self, int... peers) {
        return new Settings(self, peers, TIMEOUT, TIMEOUT / 6, TIMEOUT / 20, 20 * TIMEOUT, false, false, true, true,
            false, false, false, false, 0, true);
    }

    // ---- time ------------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("only the cycle that forces a new term or vote says so")
    void aCycleSaysWhetherItHasForced() {
        final Server voter = server(1);
        assertFalse(voter.core().hasForced());
        assertTrue(voter.hears(requestVote(2, 1, 0, 0)).core().hasForced());
        assertFalse(voter.goesOnAtOnce().core().hasForced());
    }

    @Test
    @DisplayName("an idle leader rests until its next heartbeat")
    void aLeaderRestsUntilItsNextHeartbeat() {
        assertEquals((HEARTBEAT_MS - 10) * MS, leader().waits(10).restNs());
    }

    @Test
    @DisplayName("a follower rests until its election timeout, and four more where its disk is full")
    void aFollowerRestsUntilItWouldCampaign() {
        final Server follower = following(server(2));
        assertEquals(TIMEOUT, follower.restNs());
        assertEquals(5 * TIMEOUT, follower.diskIsFull(true).restNs());
    }

    @Test
    @DisplayName("a server that cannot campaign forgets a leader that has been silent for two timeouts")
    void whoCannotCampaignForgetsASilentLeader() {
        following(server(2).asNonVoter()).waits(2 * TIMEOUT_MS - 1).saysNothing().waits(1).says("follow nobody");
        following(server(2).onAnotherDirectory()).waits(2 * TIMEOUT_MS - 1).saysNothing().waits(1)
            .says("follow nobody");
    }

    @Test
    @DisplayName("a directory that awaits its naming wakes to forget a silent leader, however late its timeout is")
    void whoAwaitsItsNamingWakesToForgetASilentLeader() {
        final Server unnamed = following(server(2).onAnotherDirectory());
        assertEquals(TIMEOUT / 2, unnamed.waits(TIMEOUT_MS + TIMEOUT_MS / 2).restNs());
    }

    @Test
    @DisplayName("a server that can campaign names its leader until it does, however late that is")
    void whoCanCampaignNamesItsLeaderUntilThen() {
        final Server follower = following(server(2)).diskIsFull(true).waits(5 * TIMEOUT_MS - 1);
        assertEquals(1, follower.core().leaderId());
        assertEquals(RaftState.NOBODY, follower.waits(1).hasRole(Role.CANDIDATE).core().leaderId());
    }

    @Test
    @DisplayName("the only voter, recovering on a new directory, keeps the lead that it takes after a long silence")
    void aLeaderDoesNotForgetItself() {
        final Server only = server(1).of(1).onAnotherDirectory().beingRebuilt(false).recoveringUnsafely();
        assertEquals(1, only.waits(2 * TIMEOUT_MS).hasRole(Role.LEADER).core().leaderId());
    }

    @Test
    @DisplayName("a server is ready to lead only with a priority and a disk that takes entries")
    void readinessTakesAPriorityAndADisk() {
        assertFalse(new RolesTest.Favouring(2).core().isReadyToLead(0));
        final RaftCore favourite = new RolesTest.Favouring(1).core();
        assertTrue(favourite.isReadyToLead(0));
        favourite.onDiskFull(true, 0);
        assertFalse(favourite.isReadyToLead(0));
    }

    // ---- who belongs -----------------------------------------------------------------------------------------------

    @Test
    @DisplayName("a leader or candidate that is told of its removal steps down; a follower stays as it is")
    void whoIsToldOfItsRemovalStepsDown() {
        toldOfItsRemoval(leader()).says("follow nobody").hasTerm(2);
        toldOfItsRemoval(server(1).waits(TIMEOUT_MS).hasRole(Role.CANDIDATE)).says("follow nobody");
        toldOfItsRemoval(following(server(2))).saysNothing();
    }

    @Test
    @DisplayName("told of its removal, a leader stays to hand over only if it has committed that removal itself")
    void aLeaderThatCommittedItsRemovalHandsOverFirst() {
        toldOfItsRemoval(removingItself().committed(2)).hasRole(Role.FOLLOWER);
        toldOfItsRemoval(removingItself().hears(ack(2, 3), ack(3, 3)).committed(3)).hasRole(Role.LEADER);
    }

    /** Entry 3, which only the leader holds, leaves servers 2 and 3 as the voters. */
    private static Server removingItself() {
        return leader().changesTo(2, 3).persists().hears(ack(2, 2), ack(3, 2)).persists();
    }

    @Test
    @DisplayName("the only voter of a group that never grew takes another leader for proof of an earlier founding")
    void aFoundingThatNeverGrewYields() {
        final Server second = alone();
        second.core().belonging().onFoundedAlone();
        second.hears(append(2, 2).entries(2)).says("follow nobody").hasTerm(2);
        assertTrue(second.core().belonging().isSecondFounding());
        second.hears(append(2, 3).entries(3)).saysNothing().hasTerm(2).hasLogTerms();
        second.hears(install(2, 3, 5, 3)).says("refuse the snapshot, term 2");
    }

    @Test
    @DisplayName("the only voter of a group that may have grown ignores the leader of another history, and leads on")
    void aFoundingThatMayHaveGrownLeadsOn() {
        final Server first = alone().hears(append(2, 2), append(2, 3)).saysNothing();
        first.hears(install(2, 3, 5, 3)).says("refuse the snapshot, term 2").hasRole(Role.LEADER);
        assertFalse(first.core().belonging().isSecondFounding());
    }

    @Test
    @DisplayName("a leader of an older term proves no other founding: it is refused as ever")
    void anOlderLeaderIsOfNoOtherFounding() {
        final Server only = alone();
        only.core().belonging().onFoundedAlone();
        only.hears(append(2, 1)).says("to 2: refusal, term 2, prev 0, last 0, runs []").hasRole(Role.LEADER);
    }

    @Test
    @DisplayName("the founders are sorted by id, so a change that lists the same voters in that order is taken")
    void theFoundersAreSorted() {
        final RaftCore core = new RaftCore(settings(2, 3, 1), 0, RaftState.NOBODY, new LogTerms(), 0, server(2),
            () -> 0, 0);
        core.onTime(TIMEOUT);
        core.onVote(1, 1, true, false, TIMEOUT);
        core.onPersisted(1, 1);
        core.onAppendSuccess(1, 1, TIMEOUT, 1, 1, true, TIMEOUT);
        assertEquals(2, core.administration().change(Roster.of(1, 2, 3).with(4), TIMEOUT));
    }

    @Test
    @DisplayName("a configuration is dropped when the log has dropped the entry of the next one")
    void compactionDropsOldConfigurations() {
        final Configurations configurations = new Configurations(0, Roster.of(1, 2, 3).with(4));
        configurations.append(2, Roster.of(1, 2, 3));
        final LogTerms log = new LogTerms();
        log.recovered(1, 1, 3);
        final RaftCore core = new RaftCore(settings(1, 2, 3), new Rows(2, 3), configurations, 1, RaftState.NOBODY,
            log, 3, server(1), () -> 0, 0);
        core.onCompacted(1);
        assertTrue(configurations.name(4));
        core.onCompacted(2);
        assertFalse(configurations.name(4));
    }

    // ---- leading ---------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("a follower takes no commands")
    void aFollowerTakesNoCommands() {
        assertTrue(leader().core().takesCommands());
        assertFalse(following(server(2)).core().takesCommands());
    }

    @Test
    @DisplayName("a leader that hands over names its successor, and afterwards whoever has won")
    void theHintNamesWhoHasWon() {
        final Server leader = leader().handsOverTo(2).waits(1).hears(ack(2, 1));
        assertEquals(2, leader.core().leaderHint());
        assertEquals(3, leader.hears(append(3, 3)).core().leaderHint());
    }

    @Test
    @DisplayName("a call to campaign is followed only with a vote, as a listed voter, and the very log of the leader")
    void whoFollowsACallToCampaign() {
        final Message call = new Message.TimeoutNow(1, 2, 1, 1);
        following(server(2)).hears(call).hasRole(Role.CANDIDATE);
        following(server(2)).hears(new Message.TimeoutNow(1, 2, 1, 2)).saysNothing();
        following(server(2).asNonVoter()).hears(call).saysNothing();
        said.put(new Roster.Place(1, 1), Roster.of(1, 3));
        following(server(2).foundedBy(3, said)).hears(call).saysNothing();
    }

    @Test
    @DisplayName("a lease that is dropped ends until a majority has echoed a new round")
    void aDroppedLeaseNeedsANewRound() {
        final Server leader = leader();
        assertEquals(0, leader.core().leaseNs());
        leader.changesTo(Roster.of(1, 2, 3).leasing(200)).persists().hears(ack(2, 2)).committed(2);
        assertEquals(200 * MS, leader.core().leaseNs());
        assertTrue(leader.core().leaseEndNs() > leader.nowNs());
        leader.core().dropLease();
        assertEquals(Lease.NONE, leader.hears(ack(3, 2)).core().leaseEndNs());
        assertTrue(leader.waits(HEARTBEAT_MS).hears(ack(2, 2)).core().leaseEndNs() > leader.nowNs());
    }

    @Test
    @DisplayName("a follower that answers about a snapshot has been heard, so a hand-over may choose it")
    void anAnswerAboutASnapshotIsHeard() {
        final Server leader = leader().waits(TIMEOUT_MS).handsOverTo(RaftState.NOBODY);
        assertEquals(RaftState.NOBODY, leader.core().administration().successor());
        leader.hears(snapshotAnswer(2, 2)).handsOverTo(RaftState.NOBODY);
        assertEquals(2, leader.core().administration().successor());
    }

    @Test
    @DisplayName("a leader takes back what a peer has lost; a deposed one keeps no such account")
    void onlyALeaderLearnsOfALoss() {
        final Server leader = leader();
        leader.core().onLoss(2, 0, leader.nowNs());
        leader.knowsOf(2, 0, 1).knowsOf(3, 1, 2).hears(append(2, 3));
        leader.core().onLoss(3, 0, leader.nowNs());
        leader.knowsOf(3, 1, 2);
    }

    @Test
    @DisplayName("what is said of a server without a row changes nothing")
    void aServerWithoutARowChangesNothing() {
        final Server leader = leader().hearsThatDiskIsFull(9, true);
        leader.core().onLoss(9, 0, leader.nowNs());
        leader.core().announceCommitTo(9);
        leader.waits(0).saysNothing().knowsOf(2, 1, 2).knowsOf(3, 1, 2);
    }

    // ---- one input at a time ---------------------------------------------------------------------------------------

    @Test
    @DisplayName("no input is taken while another one is half carried out")
    void noInputIsTakenWithinAnother() {
        assertRefusedWithinAnInput(core -> core.onCompacted(0));
        assertRefusedWithinAnInput(core -> core.onTimeoutNow(2, 0, 0, 0, 0));
        assertRefusedWithinAnInput(core -> core.onInstallSnapshot(2, 0, 0));
        assertRefusedWithinAnInput(core -> core.onSnapshotInstalled(0, 0));
        assertRefusedWithinAnInput(core -> core.onSnapshotResult(2, 0, 0));
        assertRefusedWithinAnInput(core -> core.onLoss(2, 0, 0));
        assertRefusedWithinAnInput(core -> core.onMember(2, 0, 0, true, false));
        assertRefusedWithinAnInput(core -> core.onReadmission(2, 0, 0, 0));
        assertRefusedWithinAnInput(core -> core.administration().change(Roster.of(1, 2, 3), 0));
    }

    /** The input is taken between two others, and refused while a campaign draws its next timeout. */
    private static void assertRefusedWithinAnInput(Consumer<RaftCore> input) {
        final AtomicBoolean callsBack = new AtomicBoolean();
        final Server server = server(1).inTerm(1);
        server.drawingTimeoutsFrom(() -> {
            if (callsBack.getAndSet(false)) {
                input.accept(server.core());
            }
            return 0;
        });
        input.accept(server.core());
        server.waits(0);
        callsBack.set(true);
        assertThrows(IllegalStateException.class, () -> server.waits(TIMEOUT_MS));
    }

    // ---- what can be seen from outside -----------------------------------------------------------------------------

    @Test
    @DisplayName("having a vote and being named as a voter are two things")
    void theRightToVoteAndBeingListedAreTwoThings() {
        final RaftCore rebuilt = server(2).beingRebuilt(false).core();
        assertFalse(rebuilt.isVoter());
        assertTrue(rebuilt.isNamedVoter());
        final RaftCore removed = removingItself().core();
        assertTrue(removed.isVoter());
        assertFalse(removed.isNamedVoter());
    }

    @Test
    @DisplayName("the last term is that of the last entry, also where a snapshot stands for it")
    void theLastTermIsThatOfTheLastEntry() {
        assertEquals(0, server(1).inTerm(5).core().lastTerm());
        assertEquals(3, server(1).withLogTerms(1, 3).inTerm(5).core().lastTerm());
        assertEquals(3, server(1).withLogTerms(1, 3).compactedTo(2).inTerm(5).core().lastTerm());
    }

    @Test
    @DisplayName("majorities are counted over the voters, and over no other server that has a row")
    void majoritiesAreOfVoters() {
        final RaftCore core = server(1).of(4).foundedBy(3, said).core();
        assertEquals(0b011, core.voterRows());
        assertTrue(core.isMajority(Electorate.SELF | 0b010));
        assertFalse(core.isMajority(Electorate.SELF | 0b100));
        assertEquals(7, core.reached(new long[] {5, 7, 9}, new boolean[] {true, true, true}, 8));
        assertEquals(5, core.reached(new long[] {5, 7, 9}, new boolean[] {true, false, true}, 8));
    }
}
