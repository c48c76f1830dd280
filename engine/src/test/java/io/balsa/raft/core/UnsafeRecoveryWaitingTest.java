package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Whom an unsafe recovery waits for, and until when. */
class UnsafeRecoveryWaitingTest {
    /** The voters in rows 0 and 1 have said that they recover too; the peer in row 2 is no voter here. */
    private static UnsafeRecovery heardBothVoters() {
        final Electorate electorate = new Electorate();
        electorate.become(Electorate.SELF | 0b11, 0);
        final UnsafeRecovery recovery = new UnsafeRecovery(new Rows(2, 3, 4), electorate, true);
        recovery.onMember(0, 1, 1, false, true);
        recovery.onMember(1, 1, 1, false, true);
        return recovery;
    }

    @Test
    @DisplayName("it waits until each member that named a stranger has taken that back")
    void eachMemberAnswersForItsOwnStrangers() {
        final UnsafeRecovery recovery = heardBothVoters();
        recovery.onVoters(1, 0, true);
        assertFalse(recovery.isDue());
        recovery.onVoters(0, 0, true);
        recovery.onVoters(0, 0, false);
        assertFalse(recovery.isDue());
        recovery.onVoters(1, 0, false);
        assertTrue(recovery.isDue());
    }

    @Test
    @DisplayName("a voter that another member names is still awaited after its row was released")
    void aReleasedVoterIsStillAwaited() {
        final UnsafeRecovery recovery = heardBothVoters();
        recovery.onVoters(0, 0b100, false);
        recovery.clear(2);
        recovery.onVoters(1, 0, false);
        assertFalse(recovery.isDue());
        recovery.onVoters(0, 0, false);
        assertTrue(recovery.isDue());
    }

    @Test
    @DisplayName("once it has begun it is not due a second time")
    void itBeginsOnce() {
        final UnsafeRecovery recovery = heardBothVoters();
        assertTrue(recovery.isDue());
        recovery.begin(1, 1);
        assertFalse(recovery.isDue());
    }

    @Test
    @DisplayName("a voter that another member names is awaited before the recovery has begun, and not after")
    void nobodyIsAwaitedOnceItHasBegun() {
        final UnsafeRecovery waiting = heardBothVoters();
        waiting.onVoters(0, 0b100, false);
        assertTrue(waiting.awaits(2));
        final UnsafeRecovery begun = heardBothVoters();
        begun.begin(1, 1);
        begun.onVoters(0, 0b100, false);
        assertFalse(begun.awaits(2));
    }
}
