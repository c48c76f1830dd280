package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.CountedMemory;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.Test;

/** Checks how long a hosted member keeps its copies of an entry whose parts the transport has refused. */
class HalfSentEntriesTest {
    private static final int COMMAND_BYTES = 4 * AgentGroup.MAX_FRAME;
    /** A member may take ten seconds to give up a half-sent entry, and two more to free its buffer. */
    private static final int REPAYMENT_MS = 13_000;

    private final AgentGroup group = new AgentGroup(3, 64, COMMAND_BYTES, 4 * COMMAND_BYTES, id -> new Ledger(0));
    private final CountedMemory host = new CountedMemory(group.parts(1));

    @Test
    void aFormerLeaderFreesItsCopies() {
        group.elect(1);
        group.cyclesTake(1);
        pass(100);
        Arrays.fill(group.network.port(1).appendAnswer, Transport.BACK_PRESSURED);
        AgentGroup.offer(group.agent(1), 1, COMMAND_BYTES);
        pass(100);
        assertTrue(host.shares().copies().heldBytes() >= 2 * COMMAND_BYTES, "it has a copy for each peer");

        group.network.cut(1, 2);
        group.network.cut(1, 3);
        pass(REPAYMENT_MS);
        assertNotEquals(Role.LEADER, group.agent(1).status().role());
        assertEquals(0, host.shares().copies().heldBytes(), "bytes in the copies of an idle member");
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed++) {
            group.runsFor(1);
            host.poll(group.nowNs(1));
        }
    }
}
