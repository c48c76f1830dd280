package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.LongSupplier;

import io.balsa.raft.shared.PortLook;
import org.junit.jupiter.api.Test;

/** Checks what a member tells the waiting queries of its client port. */
class PortLookTest {
    private final List<Ledger> ledgers = List.of(new Ledger(0), new Ledger(0), new Ledger(0));
    private final AgentGroup group =
        new AgentGroup(3, 1024, 64, 64 << 10, id -> ledgers.get(id - 1), config -> config.keepLogBytes(0));
    private LongSupplier interruptions = () -> -1;

    private void commit() {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 3, 64);
        group.runsUntil(() -> answers.committed == 3, "they are committed");
    }

    @Test
    void onlyARestoreAndTheStopAreInterruptions() {
        group.elect(1);
        final PortLook<Boolean> look = new PortLook<>() {
            @Override
            public void watch(LongSupplier count) {
                interruptions = count;
            }

            @Override
            public Boolean get() {
                return true;
            }
        };
        group.runsUntil(group.agent(3).look(look, Reading.STALE)::isDone, "the look runs");
        commit();
        group.network.cut(1, 3);
        commit();
        group.runsUntil(group.agent(1).takeSnapshot()::isDone, "a snapshot is taken");
        group.runsFor(10);
        assertEquals(0, interruptions.getAsLong());
        group.network.heal();
        group.runsUntil(() -> ledgers.getLast().restored == 1, "node 3 restores the snapshot");
        assertEquals(1, interruptions.getAsLong());
        group.agent(3).close();
        assertTrue(interruptions.getAsLong() > 1);
    }
}
