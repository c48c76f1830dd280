package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** From when and until when a server keeps from voting, on a clock that starts at 1000. */
class VotePromiseTest {
    private final VotePromise promise = new VotePromise(1000);

    private boolean holdsAt(long nowNs) {
        promise.onCycle(nowNs);
        return promise.holds();
    }

    @Test
    @DisplayName("in a group without a lease nothing is promised")
    void noLengthIsNoPromise() {
        assertFalse(promise.holds());
        promise.make(0);
        assertFalse(promise.holds());
        assertFalse(holdsAt(1001));
    }

    @Test
    @DisplayName("a promise holds at once, and its length counts from the next cycle")
    void theLengthCountsFromTheNextCycle() {
        promise.make(100);
        assertTrue(promise.holds());
        assertEquals(1100, promise.endNs());
        assertTrue(holdsAt(5000));
        assertEquals(5100, promise.endNs());
        assertTrue(holdsAt(5099));
        assertFalse(holdsAt(5100));
    }

    @Test
    @DisplayName("a cycle whose time has not advanced does not begin the count")
    void onlyALaterTimeBeginsTheCount() {
        promise.make(100);
        assertTrue(holdsAt(1000));
        assertTrue(holdsAt(999));
        assertTrue(holdsAt(5000));
        assertEquals(5100, promise.endNs());
    }

    @Test
    @DisplayName("of several promises the one that ends last counts")
    void theLatestEndCounts() {
        promise.make(100);
        promise.make(10);
        promise.onCycle(2000);
        promise.make(10);
        promise.onCycle(2050);
        assertEquals(2100, promise.endNs());
        promise.make(60);
        promise.onCycle(2060);
        assertEquals(2120, promise.endNs());
    }

    @Test
    @DisplayName("the end of a promise that is over stays in the past")
    void anEndedPromiseKeepsItsEnd() {
        promise.make(100);
        promise.onCycle(2000);
        assertFalse(holdsAt(3000));
        assertEquals(2100, promise.endNs());
    }
}
