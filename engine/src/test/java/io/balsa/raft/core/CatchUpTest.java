package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Whether a follower keeps pace with the leader (thesis §4.2.1). */
class CatchUpTest {
    private static final long TIMEOUT_NS = 300;
    private static final long START_NS = 1_000;

    private final LogTerms log = new LogTerms();
    private final Rows rows = new Rows(2);
    private final Peers peers = new Peers(rows);
    private final CatchUp catchUp = new CatchUp(log, rows, peers, TIMEOUT_NS);

    /** A round begins whose goal is entry 5. */
    CatchUpTest() {
        log.append(1, 5);
        catchUp.follow(0, START_NS);
    }

    private boolean isCloseAfterAnswer(long matchIndex, long nowNs) {
        peers.matchIndex[0] = matchIndex;
        peers.heardNs[0] = nowNs;
        catchUp.follow(0, nowNs);
        return catchUp.isClose(0, nowNs);
    }

    @Test
    @DisplayName("a round lasts until the follower holds what the log held when it began, whatever came since")
    void aRoundLastsUntilItsGoalIsHeld() {
        log.append(1, 3);
        assertFalse(isCloseAfterAnswer(4, START_NS + 1));
        assertTrue(isCloseAfterAnswer(5, START_NS + 2));
    }

    @Test
    @DisplayName("only an answer that came after a round began ends it")
    void onlyALaterAnswerEndsARound() {
        assertFalse(isCloseAfterAnswer(5, START_NS));
        assertTrue(isCloseAfterAnswer(5, START_NS + 1));
    }

    @Test
    @DisplayName("a round of a whole election timeout is too long; the next one, just shorter, is not")
    void aRoundMustBeShorterThanATimeout() {
        assertFalse(isCloseAfterAnswer(5, START_NS + TIMEOUT_NS));
        assertTrue(isCloseAfterAnswer(5, START_NS + 2 * TIMEOUT_NS - 1));
    }

    @Test
    @DisplayName("a follower stays close for one election timeout after a short round")
    void aShortRoundCountsForOneTimeout() {
        final long endNs = START_NS + 1;
        assertTrue(isCloseAfterAnswer(5, endNs));
        assertTrue(catchUp.isClose(0, endNs + TIMEOUT_NS));
        assertFalse(catchUp.isClose(0, endNs + TIMEOUT_NS + 1));
    }

    @Test
    @DisplayName("a new leader counts neither a finished round of its earlier term nor one that was under way")
    void aNewLeaderCountsNoEarlierRound() {
        assertTrue(isCloseAfterAnswer(5, START_NS + 1));
        catchUp.begin();
        assertFalse(catchUp.isClose(0, START_NS + 1));
        assertFalse(isCloseAfterAnswer(5, START_NS + 2));
        assertTrue(isCloseAfterAnswer(5, START_NS + 3));
    }
}
