package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.internal.peer.Links;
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
