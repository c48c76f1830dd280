package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

import io.balsa.node.GroupMembers;
import io.balsa.raft.spi.Durability;
import org.junit.jupiter.api.Test;

/** How an empty directory waits for the cluster of {@code --join}. */
class ClusterWaitTest {
    private final List<String> said = new ArrayList<>();

    private static GroupMembers atLevel(int level) {
        return new GroupMembers(0, 1, "ab", Durability.FORCED, level, 2, false, List.of(), false);
    }

    private GroupMembers await(Supplier<GroupMembers> members) {
        return ClusterWait.await(members, IllegalStateException.class, said::add, () -> {});
    }

    @Test
    void itWaitsForAClusterThatIsSilentAndThenLacksAFounder() {
        final Supplier<GroupMembers> silent = () -> {
            throw new IllegalStateException("no answer");
        };
        final Iterator<Supplier<GroupMembers>> answers =
            List.<Supplier<GroupMembers>>of(silent, silent, () -> atLevel(1), () -> atLevel(2)).iterator();
        assertEquals(2, await(() -> answers.next().get()).level());
        assertEquals(2, said.size(), said::toString);
    }

    @Test
    void theWaitEndsAtAClusterThatStaysAtLevel1() {
        assertEquals(1, await(() -> atLevel(1)).level());
    }

    @Test
    void aRefusalEndsTheWait() {
        assertThrows(IllegalArgumentException.class, () -> await(() -> {
            throw new IllegalArgumentException("wrong key");
        }));
    }
}
