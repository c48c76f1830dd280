package io.balsa.kv.server.forward;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.balsa.admin.Hindrance;
import io.balsa.harness.Poll;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.server.FakeNodes;
import io.balsa.kv.server.route.GrowthGate;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Looks from the follower 1 at the leader 0. */
@Tag("system")
class ClientPathsTest {
    private final FakeNodes nodes = new FakeNodes(2, Poll.NEVER);
    private final PeerPorts ports = new PeerPorts(nodes.cluster.member(1), Connector.PLAIN);
    private final ClientPaths paths = new ClientPaths(Optional.empty(),
        new LeaderPath(nodes.cluster.member(1), ports),
        new FollowerHeaps(nodes.cluster.member(1), new GrowthGate(nodes.cluster.machines.get(1)), ports));
    private final String closed = "127.0.0.1:" + FreePorts.neighbours(1);

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void aFollowerThatCannotForwardIsNotReadyUntilTheLeadersAddressIsRight() {
        nodes.cluster.advertise(0, closed);
        paths.leader().poll(0);
        assertHinders(1, "node 0 cannot be reached at TCP " + closed);
        assertEquals(Optional.empty(), paths.unreadiness(Instant.EPOCH), "an election may be under way");

        paths.leader().poll(SECONDS.toNanos(5));
        assertEquals(Optional.of("cannot reach the leader's port for clients"), paths.unreadiness(Instant.EPOCH));

        nodes.cluster.advertise(0, nodes.address(0));
        paths.leader().poll(SECONDS.toNanos(6));
        assertEquals(List.of(), paths.hindrances(1, Instant.EPOCH));
        assertEquals(Optional.empty(), paths.unreadiness(Instant.EPOCH));
    }

    @Test
    void anotherNodeAtTheLeadersAddressIsNoticed() {
        nodes.cluster.advertise(0, nodes.address(1));
        paths.leader().poll(0);
        assertHinders(1, "node 1 answers there");

        nodes.cluster.lead(1);
        assertEquals(List.of(), paths.hindrances(1, Instant.EPOCH));
    }

    @Test
    void aLeaderNamesAFollowerThatTakesNoClients() {
        nodes.cluster.lead(1);
        nodes.cluster.advertise(0, closed);
        paths.followers().ask();
        assertHinders(0, closed);

        nodes.cluster.advertise(0, nodes.address(0));
        paths.followers().ask();
        assertEquals(List.of(), paths.hindrances(1, Instant.EPOCH));
    }

    @Test
    void aFollowerThatFailsOnceIsAskedAgainSoonThoughItsHeapIsKnown() {
        nodes.cluster.lead(1);
        assertTrue(paths.followers().ask());
        nodes.cluster.advertise(0, closed);
        assertFalse(paths.followers().ask());
    }

    @Test
    void aLeaderNamesAFollowerThatAdvertisesAnotherNodesAddress() {
        nodes.cluster.lead(1);
        nodes.cluster.advertise(0, nodes.address(1));
        paths.followers().ask();
        assertHinders(0, "node 1 answers there: check --advertise of node 0");

        nodes.cluster.advertise(0, nodes.address(0));
        paths.followers().ask();
        assertEquals(List.of(), paths.hindrances(1, Instant.EPOCH));
    }

    @Test
    void aNodeOfAnotherClusterIsNoPeerThoughItHasTheSameId() {
        try (FakeNodes other = new FakeNodes(1, Poll.NEVER)) {
            other.cluster.id = 1;
            nodes.cluster.advertise(0, other.address(0));
            paths.leader().poll(0);
            assertHinders(1, "another cluster answers at " + other.address(0) + ", with cluster id 1 instead of ba15a");
            assertTrue(paths.unreadiness(Instant.EPOCH).isPresent());
        }
    }

    @Test
    void aFollowerIsNotReadyBeforeItHasReachedALeaderOnce() {
        paths.leader().begin(Duration.ofSeconds(1));
        assertHinders(1, "has not reached the leader's port for clients yet");
        nodes.cluster.advertise(0, closed);
        paths.leader().poll(0);
        assertTrue(paths.unreadiness(Instant.EPOCH).isPresent(), "no grace at the start");

        nodes.cluster.advertise(0, nodes.address(0));
        paths.leader().poll(1);
        assertEquals(Optional.empty(), paths.unreadiness(Instant.EPOCH));
        assertEquals(List.of(), paths.hindrances(1, Instant.EPOCH));
    }

    @Test
    void aLeaderThatStepsDownStaysReady() {
        paths.leader().begin(Duration.ofSeconds(1));
        nodes.cluster.lead(1);
        assertEquals(Optional.empty(), paths.unreadiness(Instant.EPOCH));
        paths.leader().poll(0);
        nodes.cluster.lead(0);
        assertEquals(Optional.empty(), paths.unreadiness(Instant.EPOCH));
    }

    @ParameterizedTest
    @CsvSource({"1, 5", "4, 8"})
    void aLaterOutageIsGivenTheTimeOfAnElection(int electionTimeoutS, int graceS) {
        paths.leader().begin(Duration.ofSeconds(electionTimeoutS));
        paths.leader().poll(0);
        nodes.cluster.advertise(0, closed);
        paths.leader().poll(0);
        paths.leader().poll(SECONDS.toNanos(graceS) - 1);
        assertEquals(Optional.empty(), paths.unreadiness(Instant.EPOCH));
        paths.leader().poll(SECONDS.toNanos(graceS));
        assertTrue(paths.unreadiness(Instant.EPOCH).isPresent());
    }

    private void assertHinders(int node, String words) {
        final Hindrance hindrance = paths.hindrances(1, Instant.EPOCH).getFirst();
        assertEquals(node, hindrance.node());
        assertTrue(hindrance.why().contains(words), hindrance::why);
    }
}
