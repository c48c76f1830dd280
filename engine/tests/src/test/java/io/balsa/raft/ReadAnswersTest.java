package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.Test;

/** Checks which questions of other members a leader answers. */
class ReadAnswersTest {
    private final AgentGroup group = new AgentGroup(5, 1024, 256, 64 << 10, id -> new Ledger(0));

    private void restart(int id) {
        group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
    }

    @Test
    void aQuestionOfAFormerRunIsNotAnswered() {
        for (int id = 1; id <= 5; id++) {
            restart(id);
        }
        group.elect(1);
        group.runsFor(500);
        for (int id = 3; id <= 5; id++) {
            group.network.cut(1, id); // the first question waits for its round
        }
        final CompletableFuture<LookOutcome<Integer>> former = group.agent(2).look(() -> 0, Reading.ANYWHERE);
        group.runsFor(5);
        assertFalse(former.isDone());
        restart(2);
        group.runsFor(60);
        assertEquals(1, group.agent(2).status().leaderId());

        group.network.heal();
        group.network.port(2).loses[0][Transport.CONTROL] = true; // the second question never arrives
        final CompletableFuture<LookOutcome<Integer>> present = group.agent(2).look(() -> 0, Reading.ANYWHERE);
        group.runsFor(200);
        assertFalse(present.isDone(), () -> "it took the answer to the first question: " + present.join());
    }
}
