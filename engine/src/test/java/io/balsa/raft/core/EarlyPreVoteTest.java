package io.balsa.raft.core;

import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Message.preDenial;
import static io.balsa.raft.core.Message.preGrant;
import static io.balsa.raft.core.Message.requestPreVote;
import static io.balsa.raft.core.Message.requestVote;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

/** Elections on a crash hint, message by message. Server 1 leads term 1, and each log has one entry. */
class EarlyPreVoteTest {
    private static final long SILENCE_MS = 5;
    private static final long MS = 1_000_000;
    private static final Message HEARTBEAT = append(1, 1).after(1, 1);
    private static final String ASKS = "to 3: request pre-vote, term 2, last 1/1";
    private static final String GRANTS = "to 3: pre-vote granted, term 2";
    private static final String DENIES = "to 3: pre-vote denied, term 1";

    private static Server following(Server server) {
        return server.withPreVote().withLogTerms(1).hears(HEARTBEAT).findsDown().forgets();
    }

    private static Server doubting(Server server) {
        return following(server).findsDown(1).waits(SILENCE_MS);
    }

    private static Server memberOf(Roster roster) {
        return server(2).foundedBy(3, Map.of(new Roster.Place(1, 1), roster));
    }

    private static boolean yieldsTo(Server server, int rival) {
        server.outbox.clear();
        return server.hears(requestPreVote(rival, 2, 1, 1)).outbox
            .contains(new Server.Sent(rival, preGrant(server.id, 2)));
    }

    @Test
    void aHintAndAShortSilenceStartAnElection() {
        final Server s2 = following(server(2)).findsDown(1).waits(SILENCE_MS - 1).saysNothing();
        assertEquals(MS, s2.restNs());
        s2.waits(1).says(ASKS).hasTerm(1).hears(preGrant(3, 2)).hasRole(Role.CANDIDATE).hasTerm(2).hasVotedFor(2);
    }

    /** A member of 1.2.0 refuses in the same way. */
    @Test
    void aRefusedFollowerAsksEverMoreRarelyAndKeepsItsLeaderAndItsTimer() {
        final Server s2 = following(server(2)).findsDown(1);
        final List<Integer> askedMs = new ArrayList<>();
        for (int ms = 1; ms < TIMEOUT_MS; ms++) {
            s2.outbox.clear();
            if (!s2.waits(1).outbox.isEmpty()) {
                askedMs.add(ms);
                s2.says(ASKS).hears(preDenial(3, 1));
            }
        }
        assertEquals(List.of(5, 10, 20, 40, 80, 160), askedMs);
        assertEquals(1, s2.core().leaderId());
        s2.waits(1).hasRole(Role.PRE_CANDIDATE);
    }

    @Test
    void afterTheTimeoutOnlyTheUsualRulesApply() {
        following(server(2).drawingTimeoutsFrom(() -> 200 * MS)).waits(TIMEOUT_MS).findsDown(1).saysNothing();
    }

    @Test
    void onlyAHintOfItsOwnAboutTheLeaderEndsStickiness() {
        following(server(2).of(5)).findsDown(4).waits(SILENCE_MS)
            .hears(requestPreVote(3, 2, 9, 1), requestVote(3, 2, 9, 1)).says(DENIES).hasTerm(1);
        doubting(server(2)).forgets().hears(requestPreVote(3, 2, 9, 1)).says(GRANTS)
            .hears(requestVote(3, 2, 9, 1)).hasVotedFor(3);
    }

    @Test
    void aWithdrawnHintEndsTheDoubt() {
        doubting(server(2)).says(ASKS).findsDown().hears(preGrant(3, 2), requestPreVote(3, 2, 9, 1)).says(DENIES);
    }

    @Test
    void aLeaderThatGoesOnSendingRefutesThatHintButNotTheNext() {
        doubting(server(2)).waits(HEARTBEAT_MS).hears(HEARTBEAT).forgets().findsDown(1).waits(SILENCE_MS)
            .saysNothing().findsDown().findsDown(1).says(ASKS);
    }

    @Test
    void aHintThatIsOlderThanTheLeadershipIsIgnored() {
        following(server(2)).findsDown(3).hears(append(3, 2).after(1, 1)).forgets().findsDown(3).waits(SILENCE_MS)
            .saysNothing();
    }

    @Test
    void aMessageOfTheLeaderVoidsTheGrants() {
        doubting(server(2).of(4)).hears(preGrant(3, 2)).hears(HEARTBEAT).waits(SILENCE_MS)
            .hears(preGrant(4, 2)).hasTerm(1).hears(preGrant(3, 2)).hasTerm(2);
    }

    @Test
    void onlyTheNextTermCounts() {
        doubting(server(2)).says(ASKS).hears(preGrant(3, 1), requestPreVote(3, 1, 9, 1)).says(DENIES);
    }

    @Test
    void hintsNeedPreVote() {
        server(2).withLogTerms(1).hears(HEARTBEAT).findsDown().forgets().findsDown(1).waits(SILENCE_MS).saysNothing();
    }

    @Test
    void aLeaseIsWaitedOut() {
        final Server s2 = following(memberOf(Roster.of(1, 2, 3).leasing(200))).goesOnAtOnce().findsDown(1);
        assertEquals(200 * MS, s2.restNs());
        s2.wasHeldUpFor(199).hears(preGrant(3, 2), requestPreVote(3, 2, 9, 1), requestVote(3, 2, 9, 1)).says(DENIES);
        s2.wasHeldUpFor(1).says(ASKS);
    }

    @Test
    void aCandidateNeedsEveryVoterThatSeemsUp() {
        doubting(server(2).of(5)).hears(preGrant(3, 2), preGrant(4, 2)).hasTerm(1).hears(preGrant(5, 2)).hasTerm(2);
        doubting(server(2).of(5)).findsDown(1, 5).hears(preGrant(3, 2), preGrant(4, 2)).hasTerm(2);
    }

    @Test
    void aCandidateNeedsAMajorityOfEachSetOfVoters() {
        doubting(server(2).of(5)).findsDown(1, 4, 5).hears(preGrant(3, 2)).hasTerm(1);
        final Roster joint = Roster.of(1, 2, 3).to(1, 4, 5).joint();
        doubting(memberOf(joint).of(5)).findsDown(1, 5).hears(preGrant(3, 2), preGrant(4, 2)).hasTerm(1)
            .hears(preGrant(5, 2)).hasTerm(2);
    }

    @Test
    void aRivalWithAShorterLogIsRefusedAndAskedAgain() {
        doubting(server(2)).says(ASKS).hears(requestPreVote(3, 2, 0, 0)).says(DENIES, ASKS);
    }

    @Test
    void oneOfTwoEqualServersYieldsAndEachInHalfOfTheGroups() {
        int yielded = 0;
        for (long cluster = 0; cluster < 200; cluster++) {
            final boolean yields = yieldsTo(doubting(server(2).inCluster(cluster)), 3);
            assertNotEquals(yields, yieldsTo(doubting(server(3).inCluster(cluster)), 2));
            yielded += yields ? 1 : 0;
        }
        assertEquals(100, yielded, 20);
    }

    @Test
    void eachTermDrawsANewLot() {
        int yielded = 0;
        for (int term = 1; term <= 200; term++) {
            final Server s2 = following(server(2)).hears(append(1, term).after(1, 1)).findsDown().findsDown(1)
                .waits(SILENCE_MS).hears(requestPreVote(3, term + 1, 1, 1));
            yielded += s2.outbox.contains(new Server.Sent(3, preGrant(2, term + 1))) ? 1 : 0;
        }
        assertEquals(100, yielded, 20);
    }

    @Test
    void aPriorityDecidesBetweenEqualLogs() {
        for (long cluster = 0; cluster < 8; cluster++) {
            for (final int favourite : List.of(2, 3)) {
                final Server s2 = doubting(memberOf(Roster.of(1, 2, 3).preferring(favourite)).inCluster(cluster));
                assertEquals(favourite == 3, yieldsTo(s2, 3));
                s2.forgets().hears(requestPreVote(3, 2, 2, 1)).says(GRANTS);
            }
        }
    }

    @Test
    void aServerWithAFullDiskYieldsToEveryLogThatCoversItsOwn() {
        for (long cluster = 0; cluster < 8; cluster++) {
            following(server(2).inCluster(cluster)).diskIsFull(true).findsDown(1).waits(SILENCE_MS)
                .hears(preGrant(3, 2), requestPreVote(3, 2, 1, 1), requestPreVote(3, 2, 0, 0)).says(GRANTS, DENIES);
        }
    }

    @Test
    void aServerWhoseMachineHangsYields() {
        following(server(2).withSnapshot(1, 1).withHungMachine()).waits(TIMEOUT_MS - 1).hears(HEARTBEAT).forgets()
            .waits(SILENCE_MS).findsDown(1).hears(requestPreVote(3, 2, 1, 1)).says(GRANTS);
    }

    @Test
    void aServerThatHasLeftForAStallYieldsDespiteItsPriority() {
        final Server s2 = following(memberOf(Roster.of(1, 2, 3).preferring(2)));
        s2.core().stalls().beginWait(Stall.STATE_MACHINE, 0);
        s2.findsDown(1).waits(SILENCE_MS).hears(requestPreVote(3, 2, 1, 1)).says(GRANTS);
    }

    @Test
    void aServerThatMayNotCampaignDoesNotAsk() {
        doubting(server(2).beingRebuilt(false)).hears(preGrant(3, 2), requestPreVote(3, 2, 9, 1)).says(DENIES);
        doubting(server(2).onAnotherDirectory()).saysNothing();
        doubting(memberOf(Roster.of(1, 3).with(2)).withSnapshot(1, 1)).saysNothing();
    }
}
