package io.balsa.raft.internal.thread;

import static io.balsa.raft.internal.thread.RelayGuard.MAX_CALLERS;
import static io.balsa.raft.internal.thread.RelayGuard.MIN_CALLERS;
import static io.balsa.raft.internal.thread.RelayGuard.MIN_RUN;
import static io.balsa.raft.internal.thread.RelayGuard.PATIENCE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RelayGuardTest {
    private long nowNs;
    private int requests;
    private final RelayGuard guard = new RelayGuard(() -> nowNs, () -> requests++);
    private final Relay relay = new Relay(0);

    private void beginDuty() {
        assertFalse(guard.admit(MIN_CALLERS));
        assertEquals(PATIENCE_NS, guard.poll());
    }

    @Test
    void aLightLoadCausesNoPoll() {
        for (int period = 0; period < 3; period++) {
            assertFalse(guard.admit(MIN_CALLERS - 1));
            assertFalse(guard.admit(MIN_RUN - 1));
            assertEquals(Long.MAX_VALUE, guard.poll());
            guard.endPeriod();
        }
        assertEquals(0, requests);
    }

    @Test
    void aSteadyLoadWakesTheGuardOnce() {
        beginDuty();
        for (int period = 0; period < 3; period++) {
            guard.endPeriod();
            assertTrue(guard.admit(MIN_CALLERS));
        }
        assertEquals(1, requests);
    }

    @Test
    void onlyAnUnfinishedRelayShortensTheSleep() {
        beginDuty();
        final Relay finished = new Relay(0);
        assertTrue(guard.watch(finished));
        finished.wakeAll();
        nowNs += 10;
        assertTrue(guard.watch(relay));
        assertEquals(PATIENCE_NS, guard.poll());
        nowNs += PATIENCE_NS - 1;
        assertEquals(1, guard.poll());
        assertFalse(relay.isDone());
        nowNs++;
        assertEquals(PATIENCE_NS, guard.poll());
        assertTrue(relay.isDone());
    }

    @Test
    void theEndOfTheDutyLeavesNoRelayBehind() {
        beginDuty();
        guard.endPeriod();
        assertTrue(guard.watch(relay));
        assertTrue(guard.admit(MIN_RUN));
        guard.endPeriod();
        assertTrue(relay.isDone());
        assertFalse(guard.watch(new Relay(0)), "the run that was admitted just before");
        assertEquals(Long.MAX_VALUE, guard.poll());
    }

    @Test
    void repeatedStallsSuspendRelaysForLongerUntilAPeriodGoesWell() {
        beginDuty();
        for (final int periods : new int[] {1, 2, 4, 8, 16, 32, 32}) {
            assertEquals(periods, stallAndCountSuspendedPeriods());
        }
        guard.endPeriod();
        assertEquals(1, stallAndCountSuspendedPeriods());
    }

    private int stallAndCountSuspendedPeriods() {
        for (int stall = 0; stall < RelayBackoff.MAX_STALLS; stall++) {
            assertTrue(guard.watch(new Relay(0)));
            assertTrue(guard.watch(new Relay(0)), "it shares the stall");
            nowNs += PATIENCE_NS;
            guard.poll();
        }
        int periods = 0;
        for (; periods < 100 && !guard.admit(MIN_RUN); periods++) {
            guard.endPeriod();
            guard.admit(MIN_CALLERS);
            guard.poll();
        }
        return periods;
    }

    @Test
    void aStalledGuardIsGivenABoundedNumberOfCallers() {
        beginDuty();
        assertTrue(guard.admit(MAX_CALLERS));
        assertFalse(guard.admit(MIN_RUN));
    }

    @Test
    @Tag("system")
    void theAlarmGuardsWithoutALoopUntilItsLastUserCloses() throws InterruptedException {
        final Alarm alarm = new Alarm(Thread.ofPlatform().daemon().factory(), 0, Integer.MAX_VALUE);
        final RelayGuard real = alarm.relays();
        final Relay last = new Relay(0);
        try {
            Thread.startVirtualThread(() -> alarm.enter(Poll.NEVER.toNanos()).leave()).join();
            alarm.share().close();
            Poll.await("the guard takes a relay", () -> real.admit(MIN_CALLERS) && real.watch(relay));
            Poll.await("it finishes that on duty", () -> real.admit(MIN_CALLERS) && relay.isDone());
            Poll.await("it takes another", () -> real.admit(MIN_CALLERS) && real.watch(last));
        } finally {
            alarm.close();
        }
        Poll.await("the close ends the duty", () -> last.isDone() && !real.admit(MIN_RUN));
        assertFalse(real.watch(new Relay(0)));
    }
}
