package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

/** Server 1 founds a group with the servers 2 and 3. */
class FounderWaitTest {
    private static final long TIMEOUT_NS = 300;
    private static final long HEARTBEAT_NS = 50;
    private static final int ROW_2 = 0;
    private static final int ROW_3 = 1;

    private final Settings settings = new Settings(1, new int[] {2, 3}, TIMEOUT_NS, HEARTBEAT_NS, 15, 5_000, true, true,
        true, true, false, false, false, false, 0, false);
    private final LogTerms log = new LogTerms();
    private final Rows rows = new Rows(2, 3);
    private final Electorate electorate = new Electorate();
    private final Election election;
    private final FounderWait wait;

    FounderWaitTest() {
        electorate.become(Electorate.SELF | 1L << ROW_2 | 1L << ROW_3, 0);
        election = new Election(new RaftState(1, 0, RaftState.NOBODY, 0, true), log, rows, electorate, null,
            new SplittableRandom(1), settings, 0);
        wait = new FounderWait(log, rows, electorate, election, settings);
        wait.begin();
        wait.onHandshake(ROW_2, false, false, true, 0);
    }

    @Test
    void onlyAHandshakeToThisIncarnationShowsAnEmptyLog() {
        wait.onHandshake(ROW_3, false, false, false, 0);
        assertTrue(wait.holds() && wait.awaits(ROW_3));
        wait.onHandshake(ROW_3, false, false, true, 0);
        assertFalse(wait.holds());
        wait.onHandshake(ROW_3, false, false, false, 0);
        assertFalse(wait.holds(), "a late copy of the first handshake withdraws nothing");
    }

    @Test
    void aMembershipWithdrawsTheWordAndAdmitsOnlyItsHolder() {
        wait.onHandshake(ROW_3, false, false, true, 0);
        wait.onHandshake(ROW_3, true, true, false, 0);
        assertTrue(wait.holds() && wait.yieldsTo(ROW_3) && wait.admits(3, 2));
        assertFalse(wait.admits(2, 1));
        wait.onHandshake(ROW_3, false, false, false, 0);
        assertFalse(wait.admits(3, 0), "it has been wiped");
    }

    @Test
    void entriesElsewhereAdmitOnlyCandidatesWithEntries() {
        assertFalse(wait.admits(2, 1), "a founder is unheard");
        wait.onHandshake(ROW_3, false, true, true, 0);
        assertTrue(wait.holds() && wait.admits(3, 1) && wait.admits(2, 1));
        assertFalse(wait.admits(2, 0));
    }

    @Test
    void theLastHandshakeLeavesARunningTimerAlone() {
        final long deadlineNs = election.deadlineNs();
        wait.onHandshake(ROW_3, false, false, true, 1);
        assertEquals(deadlineNs, election.deadlineNs());
    }

    @Test
    void anOverdueCampaignFollowsTheLastHandshakeWithinAHeartbeatInterval() {
        final long nowNs = 10 * TIMEOUT_NS;
        wait.onHandshake(ROW_3, false, false, true, nowNs);
        assertTrue(election.deadlineNs() >= nowNs && election.deadlineNs() < nowNs + HEARTBEAT_NS);
    }
}
