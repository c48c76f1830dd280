package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a follower yields only where that lets a force overlap with applying. */
class HeadStartTest {
    private final HeadStart headStart = new HeadStart();

    @Test
    void eachUnforcedBatchGetsOne() {
        assertTrue(headStart.isDue(1000, 500, 500));
        assertFalse(headStart.isDue(1000, 500, 250));
        assertTrue(headStart.isDue(1500, 500, 250));
        assertFalse(headStart.isDue(2000, 2000, 250), "entries that count in memory wait for no force");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "63, false", "64, true", "2048, true", "2049, false"})
    void neitherALightLoadNorALaggingMemberYields(long unapplied, boolean yields) {
        assertEquals(yields, headStart.isDue(9000, 8000, unapplied));
    }
}
