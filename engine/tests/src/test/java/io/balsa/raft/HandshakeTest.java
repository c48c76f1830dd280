package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two servers find out which run of each other they are talking to, whatever late handshakes have told them. */
class HandshakeTest {
    private static final long FORMER_RUN = 5;
    private static final long CYCLE_NS = 1_000_000;

    private final Loopback network = new Loopback(2, 1 << 12);

    private RaftAgent<Long> agent(int id) {
        return agent(id, Durability.FORCED);
    }

    private RaftAgent<Long> agent(int id, Durability durability) {
        return new RaftAgent<>(RaftConfig.builder(id, List.of(1, 2)).maxCommandBytes(64).windowBytes(1 << 16)
            .proposalBytes(1 << 17).maxPending(64).build(),
            new MemoryStorage(id, new RingLog(64, 64), 1, durability), network.port(id),
            (index, term, command, offset, length) -> index, Runnable::run, new SplittableRandom(id), 0);
    }

    /** A handshake that a former run of {@code from} sent, on this store, arrives only now. */
    private void arrivesLate(int from, int to, long store) {
        final RaftLog log = new RingLog(1, 1);
        final Links links = new Links(new Rows(to), FORMER_RUN, 1, 0);
        final StateChecks checks = AgentGroup.noChecks(from, to);
        AgentGroup
            .introduced(new Outbox(network.port(from), log, links, checks, MemoryStorage.CLUSTER, from, FORMER_RUN,
                store, true, ""))
            .hello(0, true);
    }

    private void loseWhatIsUnderWayTo(int id) {
        network.port(id).poll((buffer, offset, length) -> {}, Integer.MAX_VALUE);
    }

    /** A simulation of three servers found the first two: the group was without one of them for good. */
    @ParameterizedTest(name = "1 was on the {0} store, 2 on the {1}")
    @CsvSource({"same, same", "same, other", "other, same", "other, other"})
    @DisplayName("each takes the other for a former run: they do not refuse each other for ever")
    void eachTakesTheOtherForAFormerRun(String storeOfOne, String storeOfTwo) {
        final RaftAgent<Long> one = agent(1);
        arrivesLate(2, 1, storeOfTwo.equals("same") ? 1_002 : 77);
        one.doWork(0);
        loseWhatIsUnderWayTo(2);
        final RaftAgent<Long> two = agent(2);
        arrivesLate(1, 2, storeOfOne.equals("same") ? 1_001 : 88);
        two.doWork(0);
        loseWhatIsUnderWayTo(1);

        run(one, two);
        assertEquals(List.of(Role.LEADER, Role.FOLLOWER), Stream.of(one, two).map(agent -> agent.status().role())
            .sorted((a, b) -> b.compareTo(a)).toList());
        assertEquals(one.status().leaderId(), two.status().leaderId());
    }

    private void run(RaftAgent<Long> one, RaftAgent<Long> two) {
        run(one, two, 0, 10_000 * CYCLE_NS);
    }

    private static void run(RaftAgent<Long> one, RaftAgent<Long> two, long fromNs, long untilNs) {
        for (long nowNs = fromNs; nowNs < untilNs; nowNs += CYCLE_NS) {
            one.doWork(nowNs);
            two.doWork(nowNs);
        }
    }

    @Test
    @DisplayName("a peer is looked for again once it has not answered for two election timeouts, despite handshakes")
    void aPeerThatDoesNotAnswerIsLookedForAgain() {
        final RaftAgent<Long> one = agent(1);
        final RaftAgent<Long> two = agent(2);
        final long silenceNs = 2 * RaftConfig.of(1, List.of(1, 2)).electionTimeout().toNanos();
        network.port(1).loses[1][Transport.CONTROL] = true; // as when it has moved: it hears nobody, and is heard
        run(one, two, 0, silenceNs - CYCLE_NS);
        assertEquals(0, network.port(1).lookedFor[1]);
        run(one, two, silenceNs, 2 * silenceNs);
        assertTrue(network.port(1).lookedFor[1] > 0, "the handshakes of two name no incarnation of one");

        network.heal();
        run(one, two, 2 * silenceNs, 4 * silenceNs);
        final int before = network.port(1).lookedFor[1];
        run(one, two, 4 * silenceNs, 8 * silenceNs);
        assertEquals(before, network.port(1).lookedFor[1], "it answers: nobody looks for it");
    }

    @Test
    @DisplayName("members whose entries count at different times do not hear each other, and both say so in one line")
    void membersOfDifferentDurabilityDoNotMix() {
        final RaftAgent<Long> forced = agent(1);
        final RaftAgent<Long> inMemory = agent(2, Durability.MEMORY_QUORUM);
        run(forced, inMemory);
        assertEquals(0, forced.status().term() + inMemory.status().term(), "no vote was asked for");
        final String cure = ": its messages are dropped. Both sides are empty: start any member that holds data. Only"
            + " if the whole group is new, start each member on a new directory with BalsaNode.bootstrap(true) and the"
            + " same durability";
        assertEquals("the durability is different at node 2 than here, where it is FORCED" + cure,
            forced.status().quorumTrouble().orElseThrow());
        assertEquals("the durability is different at node 1 than here, where it is MEMORY_QUORUM" + cure,
            inMemory.status().quorumTrouble().orElseThrow());
        assertEquals(Durability.MEMORY_QUORUM, inMemory.status().durability());
    }

    @Test
    @DisplayName("a node whose entries count once they are forced needs no unsafe recovery, and refuses one")
    void aForcedNodeRefusesAnUnsafeRecovery() {
        final RaftException refused = assertThrows(RaftException.class, () -> new RaftAgent<>(
            RaftConfig.builder(1, List.of(1, 2)).maxCommandBytes(64).windowBytes(1 << 16).proposalBytes(1 << 17)
                .maxPending(64).unsafeRecovery(true).build(),
            new MemoryStorage(1, new RingLog(64, 64)), network.port(1),
            (index, term, command, offset, length) -> index, Runnable::run, new SplittableRandom(1), 0));
        assertTrue(refused.getMessage().contains("MEMORY_QUORUM"), refused.getMessage());
    }
}
