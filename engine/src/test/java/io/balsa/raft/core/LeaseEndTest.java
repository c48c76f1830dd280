package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which echoes move the end of a leader's lease, and when it has none (thesis §6.4.1). */
class LeaseEndTest {
    private static final long LEASE_MS = 200;
    private static final long NINE_TENTHS_NS = 180_000_000;

    /** Server 1 leads term 2. Entry 1 gives the group its lease, and no peer has acknowledged the no-op, entry 2. */
    private static Server elected(int voters, long leaseMs) {
        final Roster roster = Roster.of(IntStream.rangeClosed(1, voters).toArray()).leasing(leaseMs);
        final Map<Roster.Place, Roster> said = new HashMap<>(Map.of(new Roster.Place(1, 1), roster));
        final Server server = server(1).of(voters).foundedBy(voters, said).withLogTerms(1).withNoOp();
        return server.goesOnAtOnce().wasHeldUpFor(LEASE_MS).leadingTerm(2).persists();
    }

    private static void assertLeaseFrom(long round, Server leader) {
        assertEquals(round + NINE_TENTHS_NS, leader.core().leaseEndNs());
    }

    private static void assertNoLease(Server leader) {
        assertEquals(Lease.NONE, leader.core().leaseEndNs());
    }

    @Test
    @DisplayName("the lease counts from the newest round that a majority has echoed")
    void aMajorityOfEchoesGivesTheLease() {
        final Server leader = elected(5, LEASE_MS);
        final long first = leader.newestRound();
        assertNoLease(leader.hears(ack(2, 2).inRound(first)));
        assertLeaseFrom(first, leader.hears(ack(3, 2).inRound(first)));
        final long second = leader.waits(HEARTBEAT_MS).newestRound();
        assertLeaseFrom(first, leader.hears(ack(4, 2).inRound(second)));
        assertLeaseFrom(second, leader.hears(ack(5, 2).inRound(second)));
    }

    @Test
    @DisplayName("neither a late echo nor one of a round that has not begun moves the end of the lease")
    void onlyANewerRoundThatHasBegunCounts() {
        final Server leader = elected(3, LEASE_MS).waits(HEARTBEAT_MS);
        final long round = leader.newestRound();
        assertLeaseFrom(round, leader.hears(ack(2, 2).inRound(round)));
        assertLeaseFrom(round, leader.hears(ack(2, 2).inRound(round - 1)));
        assertLeaseFrom(round, leader.hears(ack(2, 2).inRound(round + NINE_TENTHS_NS)));
    }

    @Test
    @DisplayName("a lease that was dropped returns only with the echo of a round that began afterwards")
    void aDroppedLeaseNeedsANewRound() {
        final Server leader = elected(3, LEASE_MS).hears(ack(2, 2)).waits(HEARTBEAT_MS);
        final long before = leader.newestRound();
        leader.core().dropLease();
        assertNoLease(leader);
        assertNoLease(leader.hears(ack(2, 2).inRound(before)));
        final long after = leader.waits(HEARTBEAT_MS).newestRound();
        assertLeaseFrom(after, leader.hears(ack(2, 2).inRound(after)));
    }

    @Test
    @DisplayName("the only voter needs no echo for its lease, but has none unless the group is configured for one")
    void theOnlyVoterNeedsNoEcho() {
        final Server leader = elected(1, LEASE_MS).committed(2).waits(HEARTBEAT_MS);
        assertLeaseFrom(leader.nowNs(), leader);
        assertNoLease(elected(1, 0).committed(2).waits(HEARTBEAT_MS));
    }
}
