package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What an operator may ask of a leader, and of no server that has ceased to be one. */
class AdministrationTest {
    private final Server leader = server(1).withNoOp().leadingTerm(2).persists().hears(ack(2, 1), ack(3, 1));
    private final Administration administration = leader.core().administration();

    @Test
    @DisplayName("a leader that has committed in its term may change the group, until it is deposed")
    void onlyALeaderMayChange() {
        assertTrue(administration.mayChange());
        leader.hears(append(3, 3));
        assertFalse(administration.mayChange());
    }

    @Test
    @DisplayName("a deposed leader begins no hand-over")
    void onlyALeaderHandsOver() {
        leader.hears(append(3, 3));
        assertFalse(administration.handOver(2, leader.nowNs()));
    }

    @Test
    @DisplayName("a successor is named from when it is asked until the leadership ends")
    void aSuccessorIsNamedUntilTheLeadershipEnds() {
        assertEquals(RaftState.NOBODY, administration.successor());
        assertTrue(administration.handOver(2, leader.nowNs()));
        assertEquals(2, administration.successor());
        leader.hears(append(3, 3));
        assertEquals(RaftState.NOBODY, administration.successor());
    }
}
