package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

/** Which of a name and a number gives the cluster id. */
final class ClusterIdsTest {
    private static final long NAMED = BalsaNode.idOf("orders");

    private final List<String> warnings = new ArrayList<>();

    private long chosen(ClusterIds ids, Optional<Long> stored) {
        return ids.choose(() -> stored, warnings::add).orElseThrow();
    }

    @Test
    void aNumberAfterTheNameCounts() {
        final ClusterIds ids = ClusterIds.NONE.withName("orders").withId(7);
        assertEquals(7, chosen(ids, Optional.empty()));
        assertEquals(7, chosen(ids, Optional.of(NAMED)));
        assertEquals(List.of(), warnings);
    }

    @Test
    void aNumberBeforeTheNameCountsForItsDirectoryAndOtherwiseWarns() {
        final ClusterIds ids = ClusterIds.NONE.withId(7).withName("orders");
        assertEquals(7, chosen(ids, Optional.of(7L)));
        assertEquals(List.of(), warnings);
        assertEquals(NAMED, chosen(ids, Optional.of(NAMED)));
        assertEquals(NAMED, chosen(ids, Optional.empty()));
        assertEquals(2, warnings.size());
    }

    @Test
    void aPrintedIdIsRead() {
        assertEquals(-2, ClusterIds.parse(Long.toHexString(-2)));
        assertEquals(255, ClusterIds.parse("0xFF"));
        for (final String wrong : List.of("", "orders", "-1", "1".repeat(17))) {
            assertThrows(IllegalArgumentException.class, () -> ClusterIds.parse(wrong));
        }
    }
}
