package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a leader keeps for each other server (Figure 2), and when it owes one word of a commit. */
class PeersTest {
    private static final int ROW = 1;
    private static final long NOW_NS = 1_000;
    private static final long LONG_AGO_NS = 700;

    private final Peers peers = new Peers(new Rows(2, 3));

    @Test
    @DisplayName("only the paths to followers count for the longest round trip")
    void onlyFollowersCountForTheLongestRoundTrip() {
        peers.roundTripNs[0] = 10;
        peers.roundTripNs[1] = 30;
        peers.followerRows = 0b01;
        assertEquals(10, peers.longestRoundTripNs());
        peers.followerRows = 0b11;
        assertEquals(30, peers.longestRoundTripNs());
    }

    @Test
    @DisplayName("a new term inherits no full disk, no probe, no recent progress and no waiting caller")
    void aNewTermResetsTheReplicationState() {
        peers.full[ROW] = true;
        peers.probeIsOut[ROW] = true;
        peers.sentNs[ROW] = NOW_NS;
        peers.advancedNs[ROW] = NOW_NS;
        peers.awaitCommit(ROW, 9);
        peers.resetForNewTerm(4, NOW_NS, LONG_AGO_NS);
        assertFalse(peers.full[ROW]);
        assertFalse(peers.probeIsOut[ROW]);
        assertEquals(LONG_AGO_NS, peers.sentNs[ROW]);
        assertEquals(LONG_AGO_NS, peers.advancedNs[ROW]);
        assertEquals(0, peers.toldIndex[ROW]);
        assertFalse(peers.awaitsWordOf(ROW, 4));
    }

    @Test
    @DisplayName("a server that comes later is probed just past the leader's log")
    void aNewcomerIsProbedJustPastTheLog() {
        peers.meet(ROW, 4, NOW_NS, LONG_AGO_NS);
        assertEquals(5, peers.nextIndex[ROW]);
        assertEquals(5, peers.probedIndex[ROW]);
    }

    @Test
    @DisplayName("a stream begins where it is told to, but never at what is known to match")
    void aStreamNeverBeginsAtWhatIsKnownToMatch() {
        peers.matchIndex[ROW] = 4;
        peers.streamFrom(ROW, 4);
        assertEquals(5, peers.nextIndex[ROW]);
        peers.streamFrom(ROW, 6);
        assertEquals(6, peers.nextIndex[ROW]);
    }

    @Test
    @DisplayName("word of a commit is owed once the entry is both committed and sent")
    void wordIsOwedOnceTheEntryIsCommittedAndSent() {
        peers.awaitCommit(ROW, 5);
        peers.streamFrom(ROW, 5);
        assertFalse(peers.awaitsWordOf(ROW, 5));
        peers.streamFrom(ROW, 6);
        assertFalse(peers.awaitsWordOf(ROW, 4));
        assertTrue(peers.awaitsWordOf(ROW, 5));
    }

    @Test
    @DisplayName("a later caller does not put off the word that an earlier one waits for")
    void aLaterCallerDoesNotPutOffAnEarlierOne() {
        peers.streamFrom(ROW, 9);
        peers.awaitCommit(ROW, 5);
        peers.awaitCommit(ROW, 8);
        assertFalse(peers.awaitsWordOf(ROW, 4));
        assertTrue(peers.awaitsWordOf(ROW, 5));
    }
}
