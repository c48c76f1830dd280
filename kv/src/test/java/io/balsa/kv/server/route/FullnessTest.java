package io.balsa.kv.server.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

final class FullnessTest {
    private static final long MIB = 1 << 20;

    private final List<String> lines = new ArrayList<>();
    private final Fullness fullness = new Fullness((level, line) -> lines.add(level + " " + line));
    private long nowNs;

    @Test
    void aRefusalMakesAStoreFullOnlyNearItsLimit() {
        assertFalse(update(60, true), "one write was too large");
        assertFalse(update(93, false));
        assertEquals(List.of(), lines);
        assertTrue(update(93, true));
        assertTrue(update(93, false));
        assertEquals(List.of("WARNING the store is full: its state takes 93 MiB of 100 MiB. Writes that add data get "
            + "-OOM; reads and deletes go on. Delete keys, or start the nodes with more heap (-Xmx)"), lines);
    }

    @Test
    void aStoreStaysFullUntilATwentiethIsFreed() {
        assertTrue(update(120, false), "a node that has refused nothing, with less heap than before");
        assertTrue(update(96, false));
        assertFalse(update(94, false));
        assertFalse(update(98, false));
    }

    @Test
    void aLargerLimitMakesRoom() {
        assertTrue(update(100, true));
        assertFalse(fullness.update(100 * MIB, 200 * MIB, false, nowNs));
    }

    @Test
    void aQueueThatFillsAndDrainsIsLoggedOnceAndSoIsItsEnd() {
        for (int round = 0; round < 20; round++) {
            assertTrue(update(100, true));
            assertFalse(update(50, false));
            nowNs += Fullness.CALM_NS - 1;
            assertFalse(update(50, false));
        }
        assertEquals(1, lines.size());
        nowNs++;
        update(50, false);
        update(40, false);
        assertEquals(List.of("INFO the store has room again: its state takes 50 MiB of 100 MiB"),
            lines.subList(1, lines.size()));
        update(100, false);
        assertEquals(3, lines.size());
    }

    private boolean update(long mebibytes, boolean refused) {
        return fullness.update(mebibytes * MIB, 100 * MIB, refused, nowNs);
    }
}
