package io.balsa.raft.core;

import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Message.requestVote;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How a newcomer, a rebuilt server and a directory that the group does not know come by a vote. */
class VotingRightsTest {
    private static final long TERM = 4;
    /** The directory of server 3 after {@link Server#onAnotherDirectory}. */
    private static final long NEW_STORE = -3;

    private final Map<Roster.Place, Roster> said = new HashMap<>();

    /** Server 3 follows server 1, durably holds two entries, and knows the terms of both others. */
    private static Server following(Server s3) {
        s3.hears(append(1, TERM).entries(TERM, TERM)).persists();
        s3.core().onTermOf(1, TERM);
        s3.core().onTermOf(2, TERM);
        return s3.forgets();
    }

    /** It installs a snapshot up to entry 3, which gives the id 3 to this directory. */
    private static Server learnsOfNaming(Server s3, long storeId) {
        s3.core().onSnapshotInstalled(3, TERM, 3, new BelongingTest.Naming(storeId));
        return s3.hears().forgets();
    }

    private static Message readmission(long confirmedIndex) {
        return new Message.Readmission(1, TERM, confirmedIndex);
    }

    private static boolean asksToBeNamed(Server server) {
        return server.core().belonging().asksToBeNamed();
    }

    /** Server 3 has its votes and one entry, and was asked to recover unsafely. */
    private static Server recovering() {
        return server(3).withLogTerms(1).inTerm(TERM).beingRebuilt(false).recoveringUnsafely();
    }

    /** Both others say that they recover too, with the same log. */
    private static Server hearsBothOthers(Server s3) {
        s3.core().onMember(1, 1, 1, false, true);
        s3.core().onMember(2, 1, 1, false, true);
        return s3;
    }

    @Test
    @DisplayName("a candidate that names its directory gets the vote of a newcomer, but not that of a rebuilt server")
    void aCandidateAdmitsOnlyANewcomer() {
        final Message admitting = new Message.VoteRequest(1, TERM, 1, 1, false, false, true);
        server(4).of(4).foundedBy(3, said).hears(admitting).saysAmongOthers("to 1: vote granted, term 4");
        server(3).beingRebuilt(false).hears(admitting).saysAmongOthers("to 1: vote denied, term 4");
    }

    @Test
    @DisplayName("a newcomer does not vote by a configuration that has its id and does not know its directory")
    void aNewcomerJoinsOnlyWhenItsDirectoryIsKnown() {
        final Server s3 = server(3).wiped().hears(append(1, TERM));
        s3.core().onSnapshotInstalled(1, TERM, 1, new Founders(1, 2, 3));
        assertFalse(s3.hears().core().isVoter());
        assertTrue(learnsOfNaming(s3, NEW_STORE).core().isVoter());
    }

    @Test
    @DisplayName("a newcomer that its log names takes its vote of this term as spent, and keeps one that is on disk")
    void aNewcomerJoinsWithItsVoteSpent() {
        said.put(new Roster.Place(1, TERM), Roster.of(1, 2, 3, 4));
        final Message naming = append(1, TERM).entries(TERM);
        server(4).of(4).foundedBy(3, said).hears(naming).hasVotedFor(4);
        server(4).of(4).foundedBy(3, said).inTerm(TERM).votedFor(1).hears(naming)
            .saysAmongOthers("be a voter, term 4, vote spent").hasVotedFor(1);
    }

    @Test
    @DisplayName("a voter campaigns only from the directory that the group knows, also if asked to recover unsafely")
    void onlyTheNamedDirectoryCampaigns() {
        server(3).waits(TIMEOUT_MS).hasRole(Role.CANDIDATE);
        server(3).onAnotherDirectory().waits(10 * TIMEOUT_MS).saysNothing();
        server(3).onAnotherDirectory().recoveringUnsafely().waits(10 * TIMEOUT_MS).saysNothing();
    }

    @Test
    @DisplayName("a rebuilt server that recovers unsafely campaigns from any directory")
    void anUnsafeRecoveryCampaignsFromAnyDirectory() {
        hearsBothOthers(recovering().onAnotherDirectory()).waits(TIMEOUT_MS).hasRole(Role.CANDIDATE);
    }

    @Test
    @DisplayName("what a server without a row says neither holds an unsafe recovery up nor sets its term or log")
    void aServerWithoutARowIsIgnored() {
        final Server s3 = server(3).withLogTerms(1).inTerm(TERM).beingRebuilt(true).recoveringUnsafely();
        s3.core().onTermOf(9, TERM + 5);
        s3.core().belonging().onVoters(9, 0, true);
        s3.core().onMember(9, 7, TERM, false, true);
        hearsBothOthers(s3).hasTerm(TERM).waits(TIMEOUT_MS).hasRole(Role.CANDIDATE);
    }

    @Test
    @DisplayName("a server that was not rebuilt awaits no member's word")
    void onlyARebuiltServerAwaitsAWord() {
        assertTrue(server(3).beingRebuilt(true).core().awaitsWordOf(1));
        assertFalse(server(3).core().awaitsWordOf(1));
    }

    @Test
    @DisplayName("a server that kept its votes writes nothing when it begins to vote unsafely")
    void keptVotesAreNotWrittenAgain() {
        assertTrue(hearsBothOthers(recovering()).saysNothing().core().isVoter());
        hearsBothOthers(server(3).inTerm(TERM).beingRebuilt(true).recoveringUnsafely())
            .says("persist term 4, vote for 3");
    }

    @Test
    @DisplayName("an unsafe recovery in the known directory ends without a naming, and does not begin again")
    void anUnsafeRecoveryEndsOnce() {
        final Server s3 = hearsBothOthers(recovering()).hears(append(1, TERM).after(1, 1));
        assertFalse(asksToBeNamed(s3.saysAmongOthers("be a voter, term 4, vote free")));
        s3.core().onMember(1, 9, TERM, false, true);
        s3.hears(requestVote(2, TERM + 1, 1, 1)).saysAmongOthers("to 2: vote granted, term 5");
    }

    @Test
    @DisplayName("a readmission counts only if it reaches the newest configuration")
    void aReadmissionMustReachTheNewestConfiguration() {
        said.put(new Roster.Place(2, TERM), Roster.of(1, 2, 3));
        final Server s3 = following(server(3).foundedBy(3, said).beingRebuilt(false));
        s3.hears(readmission(1)).saysNothing();
        s3.hears(readmission(2)).says("be a voter, term 4, vote free");
    }

    @Test
    @DisplayName("a server rebuilt in another directory asks to be named, until it is readmitted with that naming")
    void aRebuiltDirectoryIsNamedBeforeItVotes() {
        final Server s3 = following(server(3).onAnotherDirectory().beingRebuilt(true));
        assertFalse(asksToBeNamed(s3));
        assertTrue(asksToBeNamed(s3.hears(readmission(2)).saysNothing()));
        assertTrue(asksToBeNamed(learnsOfNaming(s3, NEW_STORE)));
        assertFalse(s3.core().isVoter());
        assertFalse(asksToBeNamed(s3.hears(readmission(3)).says("be a voter, term 4, vote spent")));
    }

    @Test
    @DisplayName("a voter in a directory that was never named spends its vote and asks, from when it has caught up")
    void aVoterInAnUnknownDirectoryAsksToBeNamed() {
        final Server s3 = following(server(3).onAnotherDirectory());
        assertFalse(asksToBeNamed(s3.hears(readmission(3)).saysNothing()));
        assertTrue(asksToBeNamed(s3.hears(readmission(2)).says("persist term 4, vote for 3")));
        assertFalse(asksToBeNamed(learnsOfNaming(s3, NEW_STORE)));
    }

    @Test
    @DisplayName("a voter that asks to be named keeps the vote that it has cast in this term")
    void aVoterThatAsksKeepsItsVote() {
        final Server s3 = following(server(3).onAnotherDirectory().inTerm(TERM).votedFor(1));
        assertTrue(asksToBeNamed(s3.hears(readmission(2)).saysNothing().hasVotedFor(1)));
    }

    @Test
    @DisplayName("neither the named directory, nor a replaced one, nor a newcomer's asks to be named")
    void noOtherDirectoryAsksToBeNamed() {
        assertFalse(asksToBeNamed(following(server(3)).hears(readmission(2)).saysNothing()));
        final Server replaced = learnsOfNaming(following(server(3)), NEW_STORE);
        assertFalse(asksToBeNamed(replaced.hears(readmission(3)).saysNothing()));
        assertFalse(asksToBeNamed(following(server(3).wiped()).hears(readmission(2)).saysNothing()));
    }
}
