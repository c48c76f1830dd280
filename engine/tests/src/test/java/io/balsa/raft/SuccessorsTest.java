package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.Wish;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several directories have had one id in turn. Nodes 1 to 3 vote, and node 4 is a learner. */
class SuccessorsTest {
    private final AgentGroup group = new AgentGroup(4, 1024, 256, 64 << 10, id -> new Ledger(0));

    SuccessorsTest() {
        for (int id = 1; id <= 4; id++) {
            group.network.port(id).at = "at" + id;
            for (int other = 1; other <= 4; other++) {
                group.network.port(other).locate(id, "at" + id);
            }
            group.restarts(id, new Ledger(0), MemoryStorage::foundedToday);
        }
        group.elect(1);
        group.runsUntil(() -> status(4).members().index() > 0, "the log names the members");
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(4))));
        group.restarts(4, new Ledger(0), MemoryStorage::wiped);
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.addLearner(4, "at4"))));
        group.runsFor(200);
    }

    private RaftStatus status(int id) {
        return group.agent(id).status();
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "the call ends");
        return outcome.join();
    }

    private void rebuild(int id, UnaryOperator<MemoryStorage> next) {
        group.restarts(id, new Ledger(0), next);
        group.runsUntil(() -> status(id).voter(), "node " + id + " is rebuilt");
        group.runsFor(200);
    }

    private long storeOfNode3() {
        return status(1).members().membership().find(3).orElseThrow().store();
    }

    @Test
    void aLearnerThatWasAwayFollowsVotersThatWereAllFormattedAsFoundersAndThenRebuilt() {
        IntStream.rangeClosed(1, 3).forEach(id -> group.network.cut(id, 4));
        final UnaryOperator<MemoryStorage> renewed = storage -> storage.wipedAs(Standing.REBUILDING).foundedToday();
        rebuild(2, renewed);
        rebuild(3, renewed);
        assertEquals(Optional.empty(), await(group.agent(1).handOver(2)));
        group.runsUntil(() -> status(2).role() == Role.LEADER, "node 2 leads");
        rebuild(1, renewed);
        group.network.heal();
        group.runsFor(1_000);
        assertEquals(Optional.empty(), status(4).quorumTrouble());
        assertEquals(status(2).members(), status(4).members());
    }

    @ParameterizedTest(name = "it is late by {0} rebuilds")
    @ValueSource(ints = {1, 2, 3})
    void aLateRequestToBeNamedLeavesTheIdToTheMemberThatServes(int rebuilds) {
        final byte[] request = rebuildNode3AndKeepItsRequest();
        for (int i = 0; i < rebuilds; i++) {
            rebuild(3, storage -> storage.wipedAs(Standing.VOTE_LOST));
        }
        final long serving = storeOfNode3();
        sendFromNode3(request);
        for (int ms = 0; ms < 1_000; ms++) {
            group.runsFor(1);
            assertEquals(serving, storeOfNode3());
        }
        assertFalse(status(3).removed());
    }

    /** Returns the handshake with which the new directory asked node 1 to be named. */
    private byte[] rebuildNode3AndKeepItsRequest() {
        final Loopback.Port port = group.network.port(3);
        final List<byte[]> requests = new ArrayList<>();
        group.restarts(3, new Ledger(0), storage -> storage.wipedAs(Standing.VOTE_LOST));
        while (!status(3).voter()) {
            port.holdsTemplate = HelloDecoder.TEMPLATE_ID;
            group.cycle();
            port.holdsTemplate = 0;
            port.held.forEach(this::sendFromNode3);
            port.held.stream().filter(frame -> hello(frame).wish() == Wish.TO_BE_NAMED)
                .filter(frame -> hello(frame).envelope().to() == 1).forEach(requests::add);
            port.held.clear();
            assertFalse(group.elapsedMs() > 10_000, "node 3 is not rebuilt");
        }
        return requests.getFirst();
    }

    private void sendFromNode3(byte[] frame) {
        assertEquals(Transport.ACCEPTED, group.network.port(3).offer(hello(frame).envelope().to(), Transport.CONTROL,
            new UnsafeBuffer(frame), 0, frame.length));
    }

    private static HelloDecoder hello(byte[] frame) {
        return new HelloDecoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderDecoder());
    }
}
