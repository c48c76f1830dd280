package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Server.DISK_STALL_MS;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.stream.IntStream;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** From when a disk counts as full or stuck, and how many others must be better off before the leader steps down. */
class OwnDiskLimitsTest {
    private static final long TIMEOUT_NS = 300;
    private static final long STALL_NS = 5_000;
    /** Of 64 voters. */
    private static final int MAJORITY = 33;

    private final Peers peers = new Peers(new Rows(IntStream.rangeClosed(1, Rows.MAX).toArray()));

    /** The disk of a leader whose peers use all rows and vote; no disk has made its one entry durable. */
    private OwnDisk leadingTheLargestGroup() {
        final LogTerms log = new LogTerms();
        final Electorate electorate = new Electorate();
        log.append(1, 1);
        electorate.become(-1L, 0);
        peers.resetForNewTerm(1, 0, -STALL_NS);
        return new OwnDisk(log, peers, electorate, STALL_NS, TIMEOUT_NS, 0);
    }

    @Test
    @DisplayName("a disk is full since the log first said so, however often it repeats that")
    void aDiskIsFullSinceTheFirstWordOfIt() {
        final Server s1 = server(1).leadingTerm(1).diskIsFull(true).waits(TIMEOUT_MS - 1).hasRole(Role.LEADER);
        s1.diskIsFull(true).waits(1).hasRole(Role.FOLLOWER);
    }

    @Test
    @DisplayName("a disk that lags behind those of the followers is stuck only a stall time after its last step")
    void aLaggingDiskIsStuckOnlyAfterItsLastStep() {
        final Server s1 = server(1).leadingTerm(1).proposes(3).hears(ack(2, 3), ack(3, 3));
        s1.waits(DISK_STALL_MS - 1).persistsUpTo(1).waits(DISK_STALL_MS - 1).hasRole(Role.LEADER);
        s1.waits(1).hasRole(Role.FOLLOWER);
    }

    @Test
    @DisplayName("a follower's disk with work left gets on for less than half the stall time after its last step")
    void aFollowersDiskGetsOnForHalfTheStallTime() {
        stuckLeaderWhoseFollowersLastMoved(DISK_STALL_MS / 2 - 1).hasRole(Role.FOLLOWER);
        stuckLeaderWhoseFollowersLastMoved(DISK_STALL_MS / 2).hasRole(Role.LEADER);
    }

    private static Server stuckLeaderWhoseFollowersLastMoved(long agoMs) {
        final Server s1 = server(1).leadingTerm(1).proposes(3).waits(DISK_STALL_MS - agoMs);
        return s1.hears(ack(2, 1, 3), ack(3, 1, 3)).waits(agoMs);
    }

    @Test
    @DisplayName("a stuck leader of 63 peers asks for another one when 33 get on, the last row among them")
    void aStuckLeaderCountsAllRows() {
        final OwnDisk disk = leadingTheLargestGroup();
        Arrays.fill(peers.matchIndex, 0, MAJORITY - 1, 1);
        assertFalse(disk.asksForAnotherLeader(STALL_NS));
        peers.matchIndex[Rows.MAX - 1] = 1;
        assertTrue(disk.asksForAnotherLeader(STALL_NS));
    }

    @Test
    @DisplayName("a full leader of 63 peers asks for another one when 33 have room, the last row among them")
    void aFullLeaderCountsAllRows() {
        final OwnDisk disk = leadingTheLargestGroup();
        disk.fill(true, 0);
        Arrays.fill(peers.full, MAJORITY - 1, Rows.MAX, true);
        assertFalse(disk.asksForAnotherLeader(TIMEOUT_NS));
        peers.full[Rows.MAX - 1] = false;
        assertTrue(disk.asksForAnotherLeader(TIMEOUT_NS));
    }
}
