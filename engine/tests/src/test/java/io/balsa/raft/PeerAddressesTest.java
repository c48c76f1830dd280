package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.shared.JointMove;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.EnvelopeEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.Wish;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks that members find each other when they look for each other at former addresses. */
class PeerAddressesTest {
    /** Node 1 leads, and all know where the others are. */
    private static AgentGroup group(int nodes) {
        return group(nodes, MemoryStorage::reopened);
    }

    private static AgentGroup group(int nodes, UnaryOperator<MemoryStorage> storage) {
        final AgentGroup group = new AgentGroup(nodes, 64, 256, 64 << 10, id -> new Ledger(0));
        for (int id = 1; id <= nodes; id++) {
            group.network.port(id).at = "host" + id;
            for (int peer = 1; peer <= nodes; peer++) {
                group.network.port(id).locate(peer, "host" + peer);
            }
            group.restarts(id, new Ledger(0), storage);
        }
        group.elect(1);
        group.runsFor(1_000);
        return group;
    }

    /** Making a peer's buffers anew for each handshake would keep all loops too busy to hold on to a leader. */
    @Test
    void theSilenceOfANewcomerCountsFromItsFirstHandshake() {
        final FedNode node = FedNode.leader();
        node.waits(100);
        node.takes(new ScriptedPeer(4).hello(Wish.TO_JOIN, BooleanType.NO, "d").stream().map(frame -> {
            new EnvelopeEncoder().wrap(new UnsafeBuffer(frame), MessageHeaderEncoder.ENCODED_LENGTH)
                .toBoot(Links.UNKNOWN);
            return frame;
        }).toList());
        node.waits(20);
        assertEquals("d", node.addressOf(4));
        node.waits(100);
        assertEquals("", node.addressOf(4));
    }

    @Test
    void aRemovedMemberIsToldLateOverATransportWithoutAddresses() {
        final AgentGroup group = new AgentGroup(3, 64, 256, 64 << 10, id -> new Ledger(0));
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(2));
        }
        group.elect(1);
        group.runsFor(1_000);
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        group.runsUntil(group.agent(1).change(Change.remove(3))::isDone, "the removal is answered");
        group.runsFor(5_000);
        group.network.heal();
        group.runsUntil(() -> group.agent(3).status().removed(), "node 3 knows that it is out");
    }

    @Test
    void aMemberAsksAPeerThatAnswersWhereTheLeaderIs() {
        final AgentGroup group = group(3);
        group.network.port(1).locate(3, "former");
        group.network.port(3).locate(1, "former");
        group.runsFor(3_000);
        assertEquals(1, group.agent(3).status().leaderId());
    }

    @Test
    void twoVotersWithoutALeaderFindEachOtherThroughAServerWithoutAVote() {
        final AgentGroup group = group(3);
        group.network.port(2).locate(3, "former");
        group.network.port(3).locate(2, "former");
        group.restarts(1, new Ledger(0), storage -> storage.wipedAs(Storage.Standing.VOTE_LOST));
        group.runsUntil(() -> group.agent(2).status().leaderId() > 1, "node 2 or 3 leads");
    }

    @Test
    void aVoterThatLagsAndHasMovedElectsACandidateThatItsLogDoesNotList() {
        final AgentGroup group = group(4, storage -> storage.reopenedAtLevel(2));
        complete(group, Change.remove(4));
        IntStream.of(1, 2, 4).forEach(peer -> group.network.cut(3, peer));
        complete(group, Change.replace(1, 4, "host4"));
        group.stops(1);
        group.restarts(2, new Ledger(0), storage -> storage.wipedAs(Storage.Standing.VOTE_LOST));
        group.runsFor(2_000);
        assertFalse(group.agent(4).leadership().leads());
        assertEquals(Optional.empty(), group.agent(3).status().members().membership().find(4));

        group.network.port(3).at = "elsewhere";
        group.restarts(3, new Ledger(0));
        group.network.port(3).locate(4, "");
        group.network.heal();

        group.runsUntil(() -> group.agent(3).status().leaderId() == 4, "node 3 follows node 4");
    }

    /** Nodes 1 to 3 vote, and node 4 learns. */
    private static AgentGroup groupWithLearner() {
        final AgentGroup group = group(4, storage -> storage.reopenedAtLevel(2));
        complete(group, Change.remove(4));
        group.restarts(4, new Ledger(0), MemoryStorage::wiped);
        complete(group, Change.addLearner(4, "host4"));
        return group;
    }

    /** Restarts a voter at a new address, and gives it only the new addresses of these voters. */
    private static void startCopy(AgentGroup group, int id, int... given) {
        group.network.port(id).at = "copy" + id;
        IntStream.rangeClosed(1, 4).forEach(peer -> group.network.port(id).locate(peer, ""));
        IntStream.of(given).forEach(peer -> group.network.port(id).locate(peer, "copy" + peer));
        group.restarts(id, new Ledger(0));
    }

    private static List<String> storedAt(AgentGroup group, int id) {
        return List.copyOf(JointMove.addressesIn(group.agent(id).status().members().membership()).values());
    }

    @Test
    void copiesCallNoAddressThatTheyWereNotGivenEvenAfterARestart() {
        final AgentGroup group = groupWithLearner();
        group.stops(3);
        for (final int[] given : List.of(new int[] {1, 2}, new int[0])) {
            startCopy(group, 1, given);
            startCopy(group, 2, given);
            group.elect(1);
            group.runsFor(3_000);
            for (int id = 1; id <= 2; id++) {
                assertEquals(List.of("copy1", "copy2", "", ""), storedAt(group, id));
                assertEquals("", group.network.port(id).addressOf(3) + group.network.port(id).addressOf(4));
            }
        }
    }

    @Test
    void aCopyThatLagsTakesNoAddressFromTheOriginalsLaterMemberships() {
        final AgentGroup group = groupWithLearner();
        group.stops(3);
        group.network.cut(3, 4);
        group.network.port(4).at = "moved4";
        group.restarts(4, new Ledger(0));
        group.runsUntil(() -> storedAt(group, 2).contains("moved4"), "the learner's move is stored");
        IntStream.of(1, 2).forEach(id -> startCopy(group, id, 1, 2, 3));
        startCopy(group, 3, 1, 2);
        group.network.port(3).onWork = () -> assertEquals("", group.network.port(3).addressOf(4));
        group.elect(1);
        group.runsFor(3_000);
        assertEquals(List.of("copy1", "copy2", "copy3", ""), storedAt(group, 3));
    }

    @Test
    void aCopyWhoseRecordOfTheMoveIsTruncatedReturnsToNoFormerAddress() {
        final AgentGroup group = groupWithLearner();
        IntStream.of(1, 2, 3).forEach(id -> startCopy(group, id, 1, 2, 3));
        final long noOpIndex = group.log(1).lastIndex() + 1;
        group.network.port(1).onWork = () -> IntStream.of(2, 3).filter(id -> group.log(1).lastIndex() > noOpIndex)
            .forEach(id -> {
                group.network.cut(1, id);
                group.network.port(id).poll((buffer, offset, length) -> {}, 1_000); // drops the entry
            });
        group.winsElection(1);
        group.runsUntil(() -> storedAt(group, 1).contains("copy1"), "node 1 records the move");
        assertEquals("host1", storedAt(group, 2).getFirst());
        startCopy(group, 1, 1, 2, 3);
        group.network.port(1).onWork = () -> assertEquals("", group.network.port(1).addressOf(4));
        group.runsUntil(() -> storedAt(group, 2).contains("copy2"), "another leader records the move");
        group.network.heal();
        group.runsUntil(() -> group.agent(1).status().leaderId() > 1, "node 1 follows");
        group.runsFor(1_000);
        assertEquals(List.of("copy1", "copy2", "copy3", ""), storedAt(group, 1));
    }

    @Test
    void aLearnerThatWasLeftBehindReturnsWithTheNewAddresses() {
        final AgentGroup group = groupWithLearner();
        IntStream.of(1, 2, 3).forEach(id -> startCopy(group, id, 1, 2, 3));
        group.elect(1);
        group.runsFor(3_000);
        IntStream.of(1, 2, 3).forEach(id -> group.network.port(4).locate(id, "copy" + id));
        group.restarts(4, new Ledger(0));
        group.runsUntil(() -> storedAt(group, 4).equals(List.of("copy1", "copy2", "copy3", "host4")), "it is listed");
    }

    @Test
    void aMemberThatMovesAloneFindsTheOthersAtTheirStoredAddresses() {
        final AgentGroup group = groupWithLearner();
        startCopy(group, 2);
        group.runsFor(3_000);
        assertEquals(List.of("host1", "copy2", "host3", "host4"), storedAt(group, 2));
    }

    private static void complete(AgentGroup group, Change change) {
        final CompletableFuture<ChangeOutcome> outcome = group.agent(1).change(change);
        group.runsUntil(outcome::isDone, "the change is answered");
        assertInstanceOf(ChangeOutcome.Done.class, outcome.join());
        group.runsFor(1_000);
    }

    @Test
    void aHandshakeToAFormerRunStillTellsWhereItsSenderIs() {
        final AgentGroup group = group(2);
        group.network.port(2).locate(1, "former");
        group.restarts(2, new Ledger(0));
        group.runsUntil(() -> group.agent(2).status().leaderId() > 0, "node 2 knows a leader");
    }
}
