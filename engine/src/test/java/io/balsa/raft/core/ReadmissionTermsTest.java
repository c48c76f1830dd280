package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What the terms of the other voters mean for a server that is to vote again. */
class ReadmissionTermsTest {
    private static final long TERM = 4;

    private final RaftState state = new RaftState(3, TERM, RaftState.NOBODY, 0, false);

    /** Of server 3, beside the voters in rows 0 and 1. */
    private Readmission readmission(boolean pending, boolean forgotVotes) {
        final Electorate electorate = new Electorate();
        electorate.become(Electorate.SELF | 0b11, 0);
        return new Readmission(state, new Rows(1, 2), electorate, pending, forgotVotes);
    }

    @Test
    @DisplayName("a server that votes again awaits nobody's term, not even that of a new peer")
    void aVoterAwaitsNoTerm() {
        final Readmission readmission = readmission(true, true);
        assertTrue(readmission.isPending());
        assertTrue(readmission.awaitsTermOf(0));
        readmission.onTerm(0, TERM);
        readmission.onTerm(1, TERM);
        readmission.complete();
        readmission.clear(0);
        assertFalse(readmission.isPending());
        assertFalse(readmission.awaitsTermOf(0));
    }

    @Test
    @DisplayName("a directory replaces another one only when all voters were heard and it holds what is confirmed")
    void aReplacementNeedsAllTermsAndTheLog() {
        final Readmission readmission = readmission(false, false);
        readmission.onTerm(0, TERM);
        assertFalse(readmission.isDueToReplace(5, 5));
        readmission.onTerm(1, TERM - 1);
        assertFalse(readmission.isDueToReplace(5, 4));
        assertTrue(readmission.isDueToReplace(5, 5));
    }

    @Test
    @DisplayName("a directory replaces another one only in a term that is no older than that of any voter")
    void aReplacementNeedsTheLatestTerm() {
        final Readmission readmission = readmission(false, false);
        readmission.onTerm(0, TERM);
        readmission.onTerm(1, TERM + 1);
        assertFalse(readmission.isDueToReplace(5, 5));
        state.enterTerm(TERM + 1);
        assertTrue(readmission.isDueToReplace(5, 5));
    }

    @Test
    @DisplayName("a server that kept its votes begins to vote unsafely in its own term, with its vote free")
    void keptVotesLeaveTermAndVoteAlone() {
        final Readmission readmission = readmission(true, false);
        readmission.onTerm(0, TERM + 3);
        assertFalse(readmission.voteUnsafely());
        assertTrue(state.voter);
        assertEquals(TERM, state.currentTerm);
        assertEquals(RaftState.NOBODY, state.votedFor);
    }

    @Test
    @DisplayName("a server that forgot its votes keeps one that it has cast since, when its recovery ends")
    void aVoteCastSinceStays() {
        final Readmission readmission = readmission(true, true);
        assertTrue(readmission.voteUnsafely());
        assertEquals(3, state.votedFor);
        state.enterTerm(TERM + 1);
        state.voteFor(2);
        readmission.complete();
        assertEquals(2, state.votedFor);
    }
}
