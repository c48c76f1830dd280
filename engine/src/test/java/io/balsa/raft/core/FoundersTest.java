package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The configuration of a group whose log holds none. */
class FoundersTest {
    private final Founders founders = new Founders(1, 2, 3);

    @Test
    @DisplayName("the founders vote and nobody else belongs to the group, also after any step of a change")
    void theFoundersAreTheOnlyMembersForEver() {
        for (final Configuration step : List.of(founders, founders.joint(), founders.settled())) {
            assertArrayEquals(new int[] {1, 2, 3}, step.voters());
            assertArrayEquals(new int[0], step.outgoing());
            assertArrayEquals(new int[0], step.next());
            assertArrayEquals(new int[0], step.learners());
        }
    }

    @Test
    @DisplayName("no founder's directory is known, so what any directory promises counts")
    void anyDirectoryCounts() {
        assertFalse(founders.knowsStoreOf(1));
        assertTrue(founders.isStoreOf(1, 1));
        assertTrue(founders.isStoreOf(1, 77));
    }
}
