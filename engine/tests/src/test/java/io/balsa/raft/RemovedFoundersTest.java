package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A majority of the founders is removed, wiped, and started with its first settings. The others keep the group. */
class RemovedFoundersTest {
    private AgentGroup group;
    private List<Integer> removed;
    private List<Integer> kept;

    @ParameterizedTest(name = "{0} founders, the members have just restarted: {1}")
    @CsvSource({"3, false", "3, true", "5, false", "5, true"})
    void theirSecondFoundingStopsAndLeavesTheMembersAlone(int founders, boolean restarts) {
        foundAndShrink(founders);
        final Membership.Entry members = status(founders).members();
        foundAgainApart(status(founders).term() + 2);
        final int foreignLeader = leaderOf(removed);
        final long foreignTerm = status(foreignLeader).term();
        if (restarts) {
            kept.forEach(id -> group.restarts(id, new Ledger(0)));
        }
        group.network.heal();
        group.runsUntil(() -> removed.stream().allMatch(id -> status(id).removed()), "the second founding stops");
        commitAt(leaderOf(kept));
        group.runsFor(200);
        assertTrue(status(foreignLeader).quorumTrouble().orElseThrow().contains("existed already"));
        for (final int id : kept) {
            assertFalse(status(id).removed());
            assertEquals(members, status(id).members());
            assertTrue(status(id).term() < foreignTerm, "the term of the second founding has spread");
        }
    }

    private void foundAndShrink(int founders) {
        group = new AgentGroup(founders, 1024, 256, 64 << 10, id -> new Ledger(0));
        removed = IntStream.rangeClosed(1, founders / 2 + 1).boxed().toList();
        kept = IntStream.rangeClosed(founders / 2 + 2, founders).boxed().toList();
        for (int id = 1; id <= founders; id++) {
            group.network.port(id).at = "at" + id;
            for (int other = 1; other <= founders; other++) {
                group.network.port(other).locate(id, "at" + id);
            }
            group.restarts(id, new Ledger(0), MemoryStorage::foundedToday);
        }
        group.elect(founders);
        group.runsUntil(() -> status(founders).members().index() > 0, "the log names the members");
        for (final int id : removed) {
            final CompletableFuture<ChangeOutcome> outcome = group.agent(founders).change(Change.remove(id));
            group.runsUntil(outcome::isDone, "it is removed");
            assertInstanceOf(ChangeOutcome.Done.class, outcome.join());
        }
    }

    private void foundAgainApart(long term) {
        for (final int id : removed) {
            kept.forEach(member -> group.network.cut(id, member));
        }
        group.runsFor(1);
        for (final int id : removed) {
            group.restarts(id, new Ledger(0), storage -> storage.refoundedInTerm(term).withoutFirstState());
        }
        commitAt(leaderOf(removed));
    }

    private int leaderOf(List<Integer> ids) {
        group.runsUntil(() -> ids.stream().anyMatch(id -> status(id).role() == Role.LEADER), "one leads: " + ids);
        return ids.stream().filter(id -> status(id).role() == Role.LEADER).findFirst().orElseThrow();
    }

    private void commitAt(int leader) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(leader), 20, 8);
        group.runsUntil(() -> answers.committed == 20, "node " + leader + " commits");
    }

    private RaftStatus status(int id) {
        return group.agent(id).status();
    }
}
