package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.raft.ChangeOutcome.Refused;
import io.balsa.raft.shared.call.ChangeFence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the refusals that leaders from commit fcb8a450 to version 1.2.0 send. Add to these texts, and edit none. */
class RefusedChangesTest {
    private static final String OVERTAKEN =
        "another change or an election came between; look at the members, and ask again if it is still wanted";

    @ParameterizedTest
    @ValueSource(strings = {"this node is closed", "this node is stopping; ask another", OVERTAKEN,
        "another change is under way, from voters [0] to [0, 1], and waits for a newcomer to catch up; wait for it, or"
            + " cancel it",
        "no majority of those that would vote then answers now and can append, and the group would stop: start them"
            + " first, let them catch up, or replace one that is dead by a new one",
        "this new group waits for all its founders, and lacks host 2. Start the group there with the same members.",
        "the group stays at level 1: node 2 does not answer; start the newest program on all nodes, then ask again"})
    void anObstacleThatPassesIsTemporary(String reason) {
        assertTrue(new Refused(reason).isTemporary());
    }

    @ParameterizedTest
    @ValueSource(strings = {"another caller cancelled this change; ask again if it is still wanted",
        "it is too late to cancel: nodes [0, 1] vote already; wait for this change, then make the opposite one",
        "the group stays at level 1: node 1 does not answer, node 2 knows level 1 only; start the newest program on all"
            + " nodes, then ask again",
        "the group is at level 1, which knows no change of members; upgrade it first, when all members run the newest"
            + " program",
        "node 7 is no member: those are [0, 1, 2]", "the address of node 3 is too long: no majority"})
    void anObstacleThatNeedsADecisionLasts(String reason) {
        assertFalse(new Refused(reason).isTemporary());
    }

    @Test
    void aPassedFenceKeepsTheWholeTextThatClientsCompare() {
        assertEquals(OVERTAKEN, ChangeFence.PASSED.reason());
    }
}
