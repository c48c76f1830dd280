package io.balsa.raft.internal.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** One of three members with an election timeout of 300 ms. */
class BacklogTest {
    private static final long MS = 1_000_000;
    private static final long FAR = 1_000_000;

    private int voters = 3;
    private final Backlog backlog = new Backlog(() -> voters, 300 * MS);
    private long nowNs;
    private long applied;

    private void lags(int entries, long eachNs) {
        for (int i = 0; i < entries; i++) {
            nowNs += eachNs;
            backlog.poll(nowNs, FAR, ++applied);
        }
    }

    private long waitNs(long leaderIndex, int sent, int queued) {
        backlog.follow(leaderIndex);
        return backlog.waitNs(sent, queued);
    }

    private void catchesUp(int entries) {
        applied += entries;
        backlog.poll(++nowNs, applied, applied);
    }

    @Test
    void aLaggingMemberKeepsItsShareOfAnElectionTimeoutInTheLog() {
        lags(150, MS);
        assertEquals(1, backlog.requestRoom(99));
        assertEquals(0, backlog.requestRoom(100));
    }

    @Test
    void aFirstBurstEntersTheLogInSteps() {
        assertEquals(1, backlog.requestRoom(127));
        assertEquals(0, backlog.requestRoom(128));
        catchesUp(128);
        assertEquals(1, backlog.requestRoom(255));
    }

    @Test
    void aFullWindowGrowsToItsShareBeforeTheMachineCatchesUp() {
        lags(10, MS / 10);
        assertEquals(0, backlog.requestRoom(128), "it has held nothing back so far");
        for (int window = 128; window < 1_200; window += 4) {
            assertEquals(1, backlog.requestRoom(Math.min(window, 1_000) - 1));
            assertEquals(0, backlog.requestRoom(Math.min(window, 1_000)));
            lags(1, MS / 10);
        }
    }

    @Test
    void theShareFollowsAChangeOfMembers() {
        lags(150, MS);
        voters = 5;
        lags(75, MS);
        assertEquals(1, backlog.requestRoom(59));
        assertEquals(0, backlog.requestRoom(60));
    }

    @Test
    void oneLongCallOrPauseRefusesNobody() {
        lags(1, 2_000 * MS);
        assertEquals(0, waitNs(FAR, 1_000, 1_000));
        lags(75_000, 1_000);
        assertEquals(1_000, backlog.entryNs());
    }

    @Test
    void aLongReplayCountsAsOneElectionTimeout() {
        lags(150, MS);
        assertEquals(300 * MS, waitNs(FAR, 0, 0));
    }

    @Test
    void aLagThatGrowsStepByStepCountsInFull() {
        lags(150, MS);
        for (int lag = 300; lag <= 900; lag += 100) {
            assertEquals(lag * MS, waitNs(applied + lag, 0, 0));
        }
        assertEquals(900 * MS, waitNs(FAR, 0, 0), "a leap is a replay, and the lag before it stays");
    }

    @Test
    void aQueueDrainsAtTheMembersShareOfTheMachine() {
        lags(150, MS);
        assertEquals(600 * MS, waitNs(applied + 100, 100, 500));
        assertEquals(1_800 * MS, waitNs(applied + 300, 100, 500));
    }

    @Test
    void aWindowThatTheMachineWorksOffDoubles() {
        lags(2, 200 * MS);
        for (int window = 2; window < 10_000; window *= 2) {
            assertEquals(1, backlog.requestRoom(window - 1));
            assertEquals(0, backlog.requestRoom(window));
            catchesUp(window);
            assertEquals(0, waitNs(FAR, window, 1_000));
        }
    }
}
