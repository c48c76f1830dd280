package io.balsa.raft.core;

import static io.balsa.raft.core.LeadershipFixture.HEARTBEAT_NS;
import static io.balsa.raft.core.LeadershipFixture.MS;
import static io.balsa.raft.core.LeadershipFixture.SETTINGS;
import static io.balsa.raft.core.LeadershipFixture.TIMEOUT_NS;
import static io.balsa.raft.core.QuorumProbe.Result.ABSENT;
import static io.balsa.raft.core.QuorumProbe.Result.OPEN;
import static io.balsa.raft.core.QuorumProbe.Result.PRESENT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Whether the old and the new voters could commit a change, as a leader finds out just before it. */
class QuorumProbeTest {
    private static final long START_NS = 1_000 * MS;
    private static final long ROUND_TRIP_NS = 20 * MS;
    /** Server 1 leads; both majorities need server 2, which has row 0. */
    private static final Roster SHRINKING = Roster.of(1, 2, 3).to(1, 2);

    private final Rows rows = new Rows(2, 3);
    private final Peers peers = new Peers(rows);
    private final Rounds rounds = new Rounds(rows, peers, new Electorate(), TIMEOUT_NS);
    private final QuorumProbe probe =
        new QuorumProbe(new RaftState(1, 1, 1, 0, true), new LogTerms(), rows, peers, rounds, SETTINGS);

    QuorumProbeTest() {
        peers.resetForNewTerm(0, START_NS, 0);
        peers.followerRows = 0b11;
        rounds.resetForNewTerm(START_NS);
    }

    private QuorumProbe.Result take(long nowNs) {
        return probe.take(SHRINKING, true, nowNs);
    }

    private void secondEchoesARoundOf(long nowNs) {
        rounds.begin(nowNs);
        rounds.onEcho(0, rounds.current());
    }

    @Test
    @DisplayName("a quorum probe is open for an election timeout and the longest round trip; then a new one begins")
    void aProbeWaitsForATimeoutAndARoundTrip() {
        peers.roundTripNs[1] = ROUND_TRIP_NS;
        final long deadlineNs = START_NS + TIMEOUT_NS + ROUND_TRIP_NS;
        assertEquals(OPEN, take(START_NS));
        assertEquals(OPEN, take(deadlineNs - 1));
        assertEquals(ABSENT, take(deadlineNs));
        assertEquals(OPEN, take(deadlineNs));
    }

    @Test
    @DisplayName("the answers that ended one quorum probe do not serve the next")
    void eachProbeNeedsItsOwnAnswers() {
        assertEquals(OPEN, take(START_NS));
        secondEchoesARoundOf(START_NS + 1);
        assertEquals(PRESENT, take(START_NS + 1));
        assertEquals(OPEN, take(START_NS + 1));
    }

    @Test
    @DisplayName("a quorum probe lasts from cycle to cycle while it is asked for")
    void aProbeLastsWhileItIsAskedFor() {
        assertEquals(OPEN, take(START_NS));
        probe.onTime();
        secondEchoesARoundOf(START_NS + 1);
        assertEquals(PRESENT, take(START_NS + 1));
    }

    @Test
    @DisplayName("a quorum probe is forgotten after a cycle in which it was not asked for")
    void aProbeThatIsNotAskedForIsForgotten() {
        assertEquals(OPEN, take(START_NS));
        probe.onTime();
        secondEchoesARoundOf(START_NS + 1);
        probe.onTime();
        assertEquals(OPEN, take(START_NS + 1));
    }

    @Test
    @DisplayName("an echo counts for two heartbeats and two round trips from the start of its round")
    void anEchoCountsForTwoHeartbeatsAndRoundTrips() {
        peers.roundTripNs[0] = ROUND_TRIP_NS;
        final long lastsNs = 2 * HEARTBEAT_NS + 2 * ROUND_TRIP_NS;
        assertEquals(OPEN, take(START_NS));
        secondEchoesARoundOf(START_NS + 1);
        final long laterNs = START_NS + 1 + lastsNs + 1;
        assertEquals(OPEN, take(laterNs));
        secondEchoesARoundOf(laterNs);
        assertEquals(PRESENT, take(laterNs + lastsNs));
    }

    @Test
    @DisplayName("a voter that has lost what it promised is not present, though it answers")
    void aVoterThatDoesNotCountIsNotPresent() {
        peers.counts[0] = false;
        assertEquals(OPEN, take(START_NS));
        secondEchoesARoundOf(START_NS + 1);
        assertEquals(OPEN, take(START_NS + 1));
        peers.counts[0] = true;
        assertEquals(PRESENT, take(START_NS + 1));
    }

    @Test
    @DisplayName("a newcomer is present by its answer, though it does not count yet")
    void aNewcomerIsPresentBeforeItCounts() {
        final Roster growing = Roster.of(1).to(1, 2);
        peers.counts[0] = false;
        assertEquals(OPEN, probe.take(growing, true, START_NS));
        secondEchoesARoundOf(START_NS + 1);
        assertEquals(PRESENT, probe.take(growing, true, START_NS + 1));
    }
}
