package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Judges grants of a lock. */
final class TenuresTest {
    private final Tenures tenures = new Tenures();

    @Test
    void grantsInTurnPassInAnyOrderOfArrival() {
        tenures.add(new Tenures.Tenure(2, 20, 5, 100, 105));
        tenures.add(new Tenures.Tenure(1, 10, 0, 10, 100));
        assertEquals(List.of(), tenures.violations());
    }

    @Test
    void aReplyThatComesAfterTheLifetimePasses() {
        tenures.add(new Tenures.Tenure(1, 10, 0, 500, 100));
        tenures.add(new Tenures.Tenure(2, 20, 110, 120, 210));
        assertEquals(List.of(), tenures.violations());
    }

    @Test
    void anEarlyExpiryIsFound() {
        tenures.add(new Tenures.Tenure(1, 10, 0, 10, 100));
        tenures.add(new Tenures.Tenure(2, 20, 50, 99, 150));
        assertEquals(1, tenures.violations().size());
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10})
    void aTokenThatFailsToRiseIsFound(long token) {
        tenures.add(new Tenures.Tenure(1, 10, 0, 10, 100));
        tenures.add(new Tenures.Tenure(2, token, 200, 210, 300));
        assertEquals(1, tenures.violations().size());
    }
}
