package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** When a follower could lead: its disk works, and it applies what is committed within a timeout. */
class ReadinessTest {
    private static final long START_NS = 10_000;
    private static final long TIMEOUT_NS = 300;
    private static final long STALL_NS = 5_000;

    private final RaftState state = new RaftState(1, 1, RaftState.NOBODY, 0, true);
    private final Electorate electorate = new Electorate();
    private final OwnDisk disk =
        new OwnDisk(new LogTerms(), new Peers(new Rows(2, 3)), electorate, STALL_NS, TIMEOUT_NS, START_NS);
    private final Applying machine = new Applying();
    private final LogTerms log = new LogTerms();
    private final Election election = new Election(state, log, new Rows(2, 3), electorate, machine,
        new SplittableRandom(1), new Settings(1, new int[] {2, 3}, TIMEOUT_NS, 50, 15, STALL_NS, false, false, true,
            true, false, false, false, false, 0, true),
        START_NS);
    private final Readiness readiness = new Readiness(state, election, disk, machine, TIMEOUT_NS);

    @BeforeEach
    void threeServersVote() {
        electorate.become(Electorate.SELF | 0b11, 0);
    }

    private boolean isReadyAt(long nowNs) {
        readiness.poll(nowNs);
        return readiness.isReady(nowNs);
    }

    @Test
    void aMachineThatLagsDelaysTheCampaignUnlessTheOthersCannotWin() {
        state.commitIndex = 1;
        readiness.poll(START_NS);
        assertEquals(0, readiness.handicapNs(START_NS + TIMEOUT_NS - 1));
        assertEquals(3 * TIMEOUT_NS, readiness.handicapNs(START_NS + TIMEOUT_NS));
        log.append(1, 2);
        election.onCandidate(2, 2, 1);
        assertEquals(3 * TIMEOUT_NS, readiness.handicapNs(START_NS + TIMEOUT_NS));
        election.onCandidate(2, 1, 1);
        assertEquals(0, readiness.handicapNs(START_NS + TIMEOUT_NS));
        election.heardFromLeader(START_NS);
        assertEquals(3 * TIMEOUT_NS, readiness.handicapNs(START_NS + TIMEOUT_NS));
    }

    @Test
    void aFullOrStuckDiskDelaysTheCampaignByATimeoutMoreThanAMachineThatLags() {
        state.commitIndex = 1;
        readiness.poll(START_NS);
        assertEquals(3 * TIMEOUT_NS, readiness.handicapNs(START_NS + STALL_NS - 1));
        assertEquals(4 * TIMEOUT_NS, readiness.handicapNs(START_NS + STALL_NS));
        disk.fill(true, START_NS);
        assertEquals(4 * TIMEOUT_NS, readiness.handicapNs(START_NS + STALL_NS - 1));
    }

    @Test
    @DisplayName("a follower is not ready from a timeout after a commit until it has applied that")
    void aCommitMustBeAppliedWithinATimeout() {
        state.commitTo(5);
        assertTrue(isReadyAt(START_NS));
        machine.appliedIndex = 4;
        assertTrue(isReadyAt(START_NS + TIMEOUT_NS - 1));
        assertFalse(isReadyAt(START_NS + TIMEOUT_NS));
        machine.appliedIndex = 5;
        assertTrue(isReadyAt(START_NS + TIMEOUT_NS + 1));
    }

    @Test
    @DisplayName("a follower that is always behind, but never by a timeout, is ready")
    void aFollowerThatKeepsPaceIsReady() {
        for (long index = 1; index <= 5; index++) {
            machine.appliedIndex = index - 1;
            state.commitTo(index);
            assertTrue(isReadyAt(START_NS + index * TIMEOUT_NS));
            assertTrue(isReadyAt(START_NS + (index + 1) * TIMEOUT_NS - 1));
        }
    }

    @Test
    @DisplayName("a follower is not ready while its disk is full")
    void aFullFollowerIsNotReady() {
        disk.fill(true, START_NS);
        assertFalse(isReadyAt(START_NS));
        disk.fill(false, START_NS + 1);
        assertTrue(isReadyAt(START_NS + 1));
    }

    @Test
    @DisplayName("a follower is not ready once its disk is stuck")
    void aStuckFollowerIsNotReady() {
        disk.fallBehind(true);
        disk.poll(START_NS + STALL_NS - 1);
        assertTrue(isReadyAt(START_NS + STALL_NS - 1));
        assertFalse(isReadyAt(START_NS + STALL_NS));
    }

    /** A state machine that has applied as much as the test says; nothing else has an effect. */
    private static final class Applying extends IgnoredEffects {
        private long appliedIndex;

        @Override
        public boolean hasApplied(long index) {
            return index <= appliedIndex;
        }

        @Override
        public long sendAppendEntries(int to, long term, long round, long prevLogIndex, long prevLogTerm,
                                      long leaderCommit, long matchIndex, long lastIndex) {
            return NOT_CONNECTED;
        }
    }
}
