package io.balsa.raft.core;

import static io.balsa.raft.core.Message.ack;
import static io.balsa.raft.core.Message.append;
import static io.balsa.raft.core.Server.HEARTBEAT_MS;
import static io.balsa.raft.core.Server.TIMEOUT_MS;
import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A leader has another server take its place (thesis §3.10). */
class HandOverTest {
    private static final String CALL = "to 2: campaign now, term 2, last 3/2";

    /** Server 1 leads, and 2 has more of its log than 3. */
    private static Server leader() {
        final Server leader = server(1).withNoOp().leadingTerm(2).proposes(2).persists();
        return leader.hears(ack(2, 2), ack(3, 1)).committed(2).forgets();
    }

    /** Both others keep pace for a round. */
    private static Server keepsPace(Server leader, long lastOf2) {
        return leader.waits(1).hears(ack(2, lastOf2), ack(3, 1));
    }

    @Test
    @DisplayName("the server with most of the log is called, once it has all of it")
    void theSuccessorIsCalledOnceItHasEverything() {
        final Server leader = leader().handsOverTo(RaftState.NOBODY);
        assertTrue(leader.core().takesCommands(), "until the other one keeps pace");
        keepsPace(leader, 3);
        keepsPace(leader, 3).saysAmongOthers(CALL);
        final Server slow = leader().handsOverTo(2).proposes(1).persists();
        keepsPace(slow, 3).hears(ack(3, 4)).committed(4);
        keepsPace(slow, 3).doesNotSay("campaign now");
        keepsPace(slow, 4).saysAmongOthers("to 2: campaign now, term 2, last 4/2");
    }

    @Test
    @DisplayName("a server that still restores or applies is passed over, or waited for where it was named")
    void theSuccessorCanServeAtOnce() {
        final Server leader = leader();
        leader.core().onPeerApplied(0, 0);
        leader.handsOverTo(RaftState.NOBODY);
        for (int round = 0; round < 3; round++) {
            leader.waits(1).hears(ack(2, 3), ack(3, 3));
        }
        leader.doesNotSay(CALL).saysAmongOthers("to 3: campaign now, term 2, last 3/2");

        final Server named = leader();
        named.core().onPeerApplied(0, 1);
        keepsPace(keepsPace(named.handsOverTo(2), 3), 3).doesNotSay("campaign now");
        assertTrue(named.core().takesCommands());
        named.core().onPeerApplied(0, 2);
        keepsPace(named, 3).saysAmongOthers(CALL);
    }

    @Test
    @DisplayName("commands are refused from when the successor keeps pace, and taken again if it does not take over")
    void commandsAreRefusedUntilTheSuccessorLeads() {
        final Server leader = leader().handsOverTo(2);
        keepsPace(leader, 3);
        keepsPace(leader, 3);
        assertFalse(leader.core().takesCommands());
        assertEquals(2, leader.core().leaderHint());
        for (long ms = 0; ms <= TIMEOUT_MS; ms += HEARTBEAT_MS) {
            leader.waits(HEARTBEAT_MS).hears(ack(2, 3), ack(3, 3));
        }
        assertTrue(leader.core().takesCommands());
        assertEquals(RaftState.NOBODY, leader.core().administration().successor());
        assertEquals(1, leader.core().leaderHint());
    }

    @Test
    @DisplayName("who asks for another successor while one is called is refused")
    void oneSuccessorAtATime() {
        final Server leader = leader().handsOverTo(2);
        assertFalse(leader.core().administration().handOver(3, leader.nowNs()));
        assertTrue(leader.core().administration().handOver(2, leader.nowNs()));
        assertTrue(leader.core().administration().handOver(RaftState.NOBODY, leader.nowNs()));
        assertEquals(2, leader.core().administration().successor());
    }

    @Test
    @DisplayName("a call that is lost is repeated with the heartbeats")
    void aCallThatIsLostIsRepeated() {
        final Server leader = leader().handsOverTo(2);
        keepsPace(leader, 3);
        keepsPace(leader, 3).saysAmongOthers(CALL).forgets();
        leader.waits(1).doesNotSay("campaign now").waits(HEARTBEAT_MS).saysAmongOthers(CALL);
    }

    @Test
    @DisplayName("a hand-over ends with the leadership: elected again, the leader takes commands")
    void aHandOverEndsWithTheLeadership() {
        final Server leader = leader().handsOverTo(2);
        keepsPace(leader, 3);
        keepsPace(leader, 3);
        assertFalse(leader.core().takesCommands());
        leader.hears(append(3, 4)).hears(new Message.TimeoutNow(3, 4, 3, 2), Message.grant(2, 5)).hasRole(Role.LEADER);
        assertTrue(leader.core().takesCommands());
    }

    @Test
    @DisplayName("nobody is called that is no voter, or does not answer")
    void whoCannotLeadIsNotCalled() {
        leader().handsOverTo(9).says("nobody can lead in its place");
        leader().waits(TIMEOUT_MS).forgets().handsOverTo(RaftState.NOBODY).says("nobody can lead in its place");
        server(1).of(1).waits(1).forgets().handsOverTo(RaftState.NOBODY).says("nobody can lead in its place");
    }

    @Test
    @DisplayName("a leader that has paused for a few heartbeats still finds a successor")
    void aPauseLeavesASuccessor() {
        final Server leader = leader().waits(3 * HEARTBEAT_MS).forgets().handsOverTo(RaftState.NOBODY);
        assertTrue(leader.core().administration().successor() > 0);
    }

    @Test
    @DisplayName("a call from another term, another server or a longer log than this one is ignored")
    void aLateCallIsIgnored() {
        final Server follower = server(2).withLogTerms(1, 1).inTerm(3).hears(append(1, 3)).forgets();
        follower.hears(new Message.TimeoutNow(1, 2, 2, 1), new Message.TimeoutNow(3, 3, 2, 1),
            new Message.TimeoutNow(1, 3, 3, 1)).saysNothing().hasRole(Role.FOLLOWER);
        follower.hears(new Message.TimeoutNow(1, 3, 2, 1)).hasRole(Role.CANDIDATE).hasTerm(4);
    }
}
