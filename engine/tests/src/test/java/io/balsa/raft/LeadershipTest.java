package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.PublishedLeadership;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a member publishes of term, leader and level, and when. */
class LeadershipTest {
    private static final int NONE = Outcome.Rejected.NO_LEADER;

    private String host = "old";
    private final AgentGroup group = new AgentGroup(3, 1024, 256, 64 << 10, id -> new Ledger(0),
        config -> config.snapshotEveryBytes(0).keepLogBytes(0).advertise(host + ":" + config.build().nodeId()));

    private Leadership at(int id) {
        return group.agent(id).leadership();
    }

    /** Node 1 leads a group at level 1 that rises to 2 only on request, since node 2 alone knows the floor. */
    private void becomeUpgradable() {
        AgentGroup.offer(group.elect(1), 1, 8);
        group.runsFor(200);
        for (int id = 1; id <= 3; id++) {
            final int level = id == 2 ? Levels.FLOOR : 2;
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(level));
        }
        group.elect(1);
        group.runsFor(500);
        assertEquals(1, at(1).level());
    }

    @Test
    void isValidBeforeTheFirstCycle() {
        assertEquals(new Leadership(2, 0, NONE, "", 1), at(2));
        group.elect(1);
        group.restarts(2, new Ledger(0));
        assertEquals(new Leadership(2, 1, NONE, "", 1), at(2));
    }

    @Test
    void namesTheLeaderAndStaysTheSameValueUnderLoad() {
        group.elect(1);
        final Leadership leader = at(1);
        final Leadership follower = at(2);
        assertEquals(new Leadership(1, 1, 1, "old:1", 1), leader);
        assertEquals(new Leadership(2, 1, 1, "old:1", 1), follower);
        AgentGroup.offer(group.agent(1), 100, 8);
        group.restarts(3, new Ledger(0));
        group.runsFor(1_000);
        assertSame(leader, at(1));
        assertSame(follower, at(2));
    }

    @Test
    void followsTheAddressOfALeaderThatRestarts() {
        group.elect(1);
        host = "new";
        group.restarts(1, new Ledger(0));
        group.runsFor(20);
        assertEquals(new Leadership(2, 1, 1, "new:1", 1), at(2));
    }

    @Test
    void isPublishedBeforeEventsAndOutcomes() {
        final List<RaftEvent> checked = new ArrayList<>();
        group.parts(1).publishTo(event -> {
            if (event instanceof RaftEvent.LeaderChanged changed) {
                assertEquals(List.of(changed.term(), changed.leaderId()), List.of(at(1).term(), at(1).leaderId()));
                checked.add(event);
            }
        });
        group.elect(1);
        final CompletableFuture<Leadership> seen = group.agent(1).handOver(2).thenApply(outcome -> at(1));
        group.runsUntil(() -> at(1).leaderId() == 2, "node 2 leads");
        assertFalse(seen.join().leads());
        assertEquals(3, checked.size());
    }

    @Test
    void theLevelRisesWithTheCommitAndBeforeItsOutcome() {
        becomeUpgradable();
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        final CompletableFuture<Integer> seen =
            group.agent(1).change(Change.upgrade()).thenApply(outcome -> at(1).level());
        group.runsFor(20);
        assertEquals(2, group.agent(1).status().members().membership().level());
        assertEquals(1, at(1).level(), "it is only appended");
        group.network.heal();
        group.runsUntil(() -> at(3).level() == 2, "a follower learns of the commit");
        assertEquals(2, seen.join());
    }

    @Test
    void theLevelOfASnapshotCountsWhenItIsInstalledAndAtAStart() {
        becomeUpgradable();
        group.network.cut(1, 3);
        group.runsUntil(group.agent(1).change(Change.upgrade())::isDone, "level 2");
        final CompletableFuture<Long> taken = group.agent(1).takeSnapshot();
        group.runsUntil(() -> taken.isDone() && group.log(1).firstIndex() > taken.join(), "the log goes");
        assertEquals(1, at(3).level());
        group.network.heal();
        group.runsUntil(() -> group.agent(3).status().snapshots().installed() == 1, "node 3 installs the snapshot");
        assertEquals(2, at(3).level());
        group.restarts(3, new Ledger(0));
        assertEquals(2, at(3).level());
    }

    @Test
    void aTermWithoutAChangeOfRoleIsPublished() {
        final PublishedLeadership published = new PublishedLeadership(RaftConfig.of(1, List.of(1)),
            new Links(new Rows(), 1, 1, 0), new Configurations(0, Members.founding(List.of(1))), 3, 0);
        published.onLeader(3, 1);
        published.onTerm(3);
        assertTrue(published.get().leads());
        published.onTerm(4);
        assertEquals(new Leadership(1, 4, NONE, "", 1), published.get());
    }

    @Test
    void aClosedAgentShowsNoLeaderBeforeItAnswers() {
        final CompletableFuture<Leadership> seen = group.elect(1).handOver(2).thenApply(outcome -> at(1));
        group.agent(1).close();
        assertEquals(new Leadership(1, 1, NONE, "", 1), seen.join());
    }

    @Test
    void aHandOverThatSucceedsIsNotRepeated() {
        group.elect(1);
        final HandOvers.Request done = group.parts(1).handOvers.ask(NONE);
        group.runsUntil(done.outcome()::isDone, "another member leads");
        assertEquals(Optional.empty(), done.outcome().join());
        assertFalse(done.isWorthRepeating());
    }

    @Test
    @Tag("system")
    void stopDoesNotWaitWhereNoOtherMemberCanLead() {
        try (NodeGroup nodes = new NodeGroup(1, Duration.ofMillis(200), Duration.ofMillis(20))) {
            final RaftNode<Integer> alone = nodes.node(nodes.leader());
            assertTimeoutPreemptively(PATIENCE, () -> alone.stop(Duration.ofDays(1)));
        }
    }

    @Test
    @Tag("system")
    void aNodeShowsItsLeaderUntilItEnds() {
        try (NodeGroup nodes = new NodeGroup(1, Duration.ofMillis(200), Duration.ofMillis(20))) {
            final RaftNode<Integer> node = nodes.node(nodes.leader());
            assertTrue(node.leadership().leads());
            node.close();
            assertEquals(new Leadership(1, node.status().term(), NONE, "", 1), node.leadership());
        }
    }
}
