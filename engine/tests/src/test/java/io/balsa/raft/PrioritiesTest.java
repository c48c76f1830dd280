package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.wire.TimeoutNowDecoder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Priorities at whole nodes, in virtual time. Node 1 leads at first. */
class PrioritiesTest {
    private static final long TIMEOUT_MS = 30;
    private static final long WAIT_MS = 10 * TIMEOUT_MS;

    private final AgentGroup group = new AgentGroup(3, 1 << 14, 1024, 64 << 10, id -> new Ledger(0),
        config -> config.snapshotEveryBytes(0).keepLogBytes(0).electionTimeout(Duration.ofMillis(TIMEOUT_MS))
            .heartbeatInterval(Duration.ofMillis(5)));

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private void prefer(Map<Integer, Integer> priorities) {
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).setPriorities(priorities)));
    }

    private boolean leads(int id) {
        return group.agent(id).leadership().leads();
    }

    private long millisUntilItLeads(int id) {
        final long startMs = group.elapsedMs();
        group.runsUntil(() -> leads(id), "node " + id + " leads");
        return group.elapsedMs() - startMs;
    }

    private static void assertWaited(long waitMs, long tookMs) {
        assertTrue(tookMs >= waitMs - TIMEOUT_MS && tookMs <= waitMs + 2 * TIMEOUT_MS, tookMs + " ms, not " + waitMs);
    }

    private void assertKeepsTheLead(int id) {
        final long term = group.agent(id).status().term();
        group.runsFor(3 * WAIT_MS);
        assertTrue(leads(id));
        assertEquals(term, group.agent(id).status().term());
    }

    private void assertCommitsAt(int id) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(id), 1, 8);
        group.runsUntil(() -> answers.committed == 1, "a commit at node " + id);
    }

    @Test
    void theHighestVoterLeadsAfterItsWaitAndTermsThenRest() {
        final long term = group.agent(1).status().term();
        prefer(Map.of(2, 1, 3, 2));
        group.runsUntil(() -> !leads(1), "a hand-over");
        group.runsUntil(() -> leads(3), "the best one leads");
        assertTrue(group.agent(3).status().term() <= term + 2);
        assertKeepsTheLead(3);
    }

    @Test
    void anEqualPriorityMovesNothing() {
        prefer(Map.of(1, 2, 2, 2, 3, 1));
        assertKeepsTheLead(1);
    }

    @Test
    void theGroupElectsAsFastWhileItsFavouriteIsAway() {
        prefer(Map.of(1, 9, 2, 1));
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        final long startMs = group.elapsedMs();
        group.runsUntil(() -> leads(2) || leads(3), "an election");
        assertTrue(group.elapsedMs() - startMs < WAIT_MS / 2);
        millisUntilItLeads(2);
        assertKeepsTheLead(2);
        group.network.heal();
        assertWaited(WAIT_MS, millisUntilItLeads(1));
    }

    /** Plays the layout of docs/members.md: nodes 1 and 2 are at the main sites, and node 3 is at the third. */
    @Test
    void aThirdSiteAtPriorityZeroServesUntilItHandsOverToTheOtherMainSite() {
        prefer(Map.of(1, 1, 2, 1));
        final long term = group.agent(1).status().term();
        // Cut links give no crash hint. Node 2 misses the last commit, so only node 3 can win.
        group.network.cut(1, 2);
        assertCommitsAt(1);
        group.network.cut(1, 3);
        group.runsUntil(() -> leads(3), "the third site wins");
        final long electedMs = group.elapsedMs();
        assertEquals(term + 1, group.agent(3).status().term());

        while (group.elapsedMs() - electedMs < WAIT_MS - TIMEOUT_MS) {
            assertCommitsAt(3);
            assertTrue(leads(3));
            group.runsFor(1);
        }
        group.runsUntil(() -> leads(2), "the other main site leads");
        assertWaited(WAIT_MS, group.elapsedMs() - electedMs);
        assertEquals(term + 2, group.agent(2).status().term());
        assertCommitsAt(2);
        assertKeepsTheLead(2);
    }

    @Test
    void aVoterWhoseStateMachineLagsIsNotReady() {
        prefer(Map.of(2, 1));
        group.appliesOneInACycle(2);
        for (int batch = 0; batch < 10; batch++) {
            AgentGroup.offer(group.agent(1), 1_000, 8);
            group.runsFor(2);
        }
        group.runsUntil(() -> group.agent(2).status().appliedIndex() > 10_000, "it has caught up");
        assertTrue(leads(1));
        assertWaited(WAIT_MS, millisUntilItLeads(2));
    }

    @Test
    void aStoppingVoterIsNotReady() {
        prefer(Map.of(2, 1));
        await(group.parts(2).drain.begin());
        assertKeepsTheLead(1);
    }

    @Test
    void eachFailureDoublesTheWaitUntilTheFavouriteHasLedForLong() {
        final Loopback.Port leader = group.network.port(1);
        leader.holdsTemplate = TimeoutNowDecoder.TEMPLATE_ID;
        prefer(Map.of(2, 1));
        long lastMs = group.elapsedMs();
        for (long waitMs = WAIT_MS; waitMs <= 4 * WAIT_MS; waitMs *= 2) {
            group.runsUntil(() -> !leader.held.isEmpty(), "an attempt");
            assertWaited(waitMs, group.elapsedMs() - lastMs);
            lastMs = group.elapsedMs();
            group.runsFor(2 * TIMEOUT_MS);
            leader.held.clear();
        }
        leader.holdsTemplate = 0;
        millisUntilItLeads(2);
        assertKeepsTheLead(2);
        await(group.agent(2).handOver(1));
        assertWaited(WAIT_MS, millisUntilItLeads(2));
    }
}
