package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.stream.IntStream;

import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.spi.RaftLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The loop leaves its forces to the log thread while reads or a slow state machine need it. */
class LoopForcesPlanTest {
    private static final long MS = 1_000_000;
    private static final long HEARTBEAT_NS = 50 * MS;

    private long nowNs = MS;
    private final RaftLog quickLog = (RaftLog) Proxy.newProxyInstance(RaftLog.class.getClassLoader(),
        new Class<?>[] {RaftLog.class}, (log, method, arguments) -> method.getName().equals("isBatchQuick"));
    private final LoopForces forces = new LoopForces(quickLog, new LoopOwner(), HEARTBEAT_NS, () -> nowNs);

    @BeforeEach
    void allow() {
        assertFalse(forces.plan(true, nowNs), "nobody watches yet");
        forces.allow();
    }

    private boolean plansAfter(long waitNs, long reads, long heartbeats) {
        nowNs += waitNs;
        forces.noteReads(reads, heartbeats, nowNs);
        return forces.plan(true, nowNs);
    }

    @Test
    void aReadKeepsTheLoopFreeForAWhile() {
        assertTrue(plansAfter(0, 0, 0));
        assertFalse(plansAfter(MS, 1, 0));
        assertFalse(plansAfter(19 * MS, 1, 0));
        assertTrue(plansAfter(MS, 1, 0));
        assertFalse(forces.plan(false, nowNs), "a member that is not idle");
    }

    @Test
    void onlyHeartbeatsBeyondTheUsualPaceCountAsReads() {
        assertTrue(plansAfter(HEARTBEAT_NS, 0, 1));
        assertTrue(plansAfter(HEARTBEAT_NS, 0, 2));
        assertFalse(plansAfter(MS, 0, 3));
    }

    @Test
    void aSlowStateMachineOverlapsTheNextForces() {
        assertTrue(forces.plan(true, nowNs));
        assertTrue(forces.force());
        assertTrue(forces.plan(true, nowNs), "after a quick one");
        nowNs += 5 * MS;
        assertTrue(forces.force());
        assertEquals(32, IntStream.range(0, 100).takeWhile(batch -> !forces.plan(true, nowNs)).count());
    }
}
