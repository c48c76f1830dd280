package io.balsa.raft.core;

import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** When a leader counts as alive and an election is due, and how a forced term or vote holds both timers. */
class ElectionTimersTest {
    private static final long START_NS = 10_000;
    private static final long TIMEOUT_NS = 300;

    private final RaftState state = new RaftState(1, 1, RaftState.NOBODY, 0, true);
    private Election election;

    @BeforeEach
    void oneOfThreeHearsItsLeader() {
        final int[] peers = {2, 3};
        final Electorate electorate = new Electorate();
        electorate.become(Electorate.SELF | 0b11, 0);
        final Settings settings =
            new Settings(1, peers, TIMEOUT_NS, 50, 15, 5_000, false, false, false, true, false, false, false, false, 0,
                true);
        election = new Election(state, new LogTerms(), new Rows(peers), electorate, server(1), () -> 0, settings,
            START_NS);
        election.heardFromLeader(START_NS);
    }

    @Test
    @DisplayName("an election is due at the deadline, which each word of the leader moves")
    void anElectionIsDueAtTheDeadline() {
        assertEquals(START_NS + TIMEOUT_NS, election.deadlineNs());
        election.heardFromLeader(START_NS + 100);
        assertEquals(START_NS + 100 + TIMEOUT_NS, election.deadlineNs());
        assertFalse(election.isDue(election.deadlineNs() - 1));
        assertTrue(election.isDue(election.deadlineNs()));
    }

    @Test
    @DisplayName("the leader is alive in every cycle that begins less than a timeout after it was heard")
    void theLeaderIsAliveForATimeout() {
        election.onCycle(START_NS + TIMEOUT_NS - 1);
        assertTrue(election.leaderIsAliveNow());
        election.onCycle(START_NS + TIMEOUT_NS);
        assertFalse(election.leaderIsAliveNow());
    }

    @Test
    @DisplayName("a new term without a vote is forced, and so is a vote without a new term, each in its cycle only")
    void aTermOrAVoteIsForced() {
        assertFalse(election.hasForced());
        state.enterTerm(2);
        assertTrue(election.hasForced());
        election.onCycle(START_NS + 1);
        assertFalse(election.hasForced());
        state.voteFor(2);
        assertTrue(election.hasForced());
        election.onCycle(START_NS + 2);
        assertFalse(election.hasForced());
    }

    @Test
    @DisplayName("the time that the disk takes over a new term does not count as the leader's silence")
    void theTimersStandStillWhileATermIsForced() {
        final long forcedNs = START_NS + 10 * TIMEOUT_NS;
        state.enterTerm(2);
        election.onCycle(forcedNs);
        assertTrue(election.leaderIsAlive(forcedNs + TIMEOUT_NS - 1));
        assertFalse(election.leaderIsAlive(forcedNs + TIMEOUT_NS));
        assertEquals(forcedNs + TIMEOUT_NS, election.deadlineNs());
    }
}
