package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks which time commands and timers get as leaders change, cycle by cycle, with clocks that the test sets. The
 * group is at the level at which the time follows them.
 */
class TimeOfCommandsTest {
    private static final long NOON = 1_700_000_000_000L;
    private static final long HOUR = 3_600_000;
    /** A leader takes the clocks of its followers to go on for two heartbeat intervals. */
    private static final long ABOUT_MS = 100;

    private final Alarms[] machines = new Alarms[4];
    private final AgentGroup group = new AgentGroup(3, 1024, 256, 64 << 10, id -> new Alarms(),
        AgentGroup.MANUAL_SNAPSHOTS);

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            restart(id);
        }
        setClocks(NOON);
    }

    private void restart(int id) {
        machines[id] = new Alarms();
        group.restarts(id, machines[id], storage -> storage.reopenedAtLevel(Levels.SESSIONS));
    }

    private void setClocks(long millis) {
        for (int id = 1; id <= 3; id++) {
            machines[id].setClock(millis);
        }
    }

    private long timeOfCommandAt(int leader) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(leader), 1, 1);
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
        return answers.lastReply;
    }

    private static void assertAbout(long expected, long time) {
        assertTrue(Math.abs(time - expected) <= ABOUT_MS, () -> "wrong by " + (time - expected) + " ms");
    }

    /** Without a first state, whose snapshot would hold it back too, the command waits for the level alone. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstCommandOfANewGroupHasThePresentTime(boolean startsEmpty) {
        if (startsEmpty) {
            for (int id = 1; id <= 3; id++) {
                group.restarts(id, machines[id],
                    storage -> storage.wipedAs(Storage.Standing.VOTER).withoutFirstState());
            }
        }
        group.winsElection(1);
        assertAbout(NOON, timeOfCommandAt(1));
    }

    @Test
    void theFirstCommandOfANewLeaderHasThePresentTime() {
        group.elect(1);
        timeOfCommandAt(1);
        group.runsFor(500);
        setClocks(NOON + HOUR);
        group.winsElection(2);
        assertAbout(NOON + HOUR, timeOfCommandAt(2));
    }

    @Test
    void theTimeStandsWhileTheClocksAreBehindIt() {
        group.elect(1);
        timeOfCommandAt(1);
        setClocks(NOON - HOUR);
        group.elect(2);
        assertAbout(NOON, timeOfCommandAt(2));
    }

    @Test
    void aLeaderThatReplaysItsLogTellsNoEarlierTime() {
        group.elect(1);
        timeOfCommandAt(1);
        group.runsFor(500);
        restart(2);
        setClocks(NOON - HOUR);
        group.winsElection(2);
        assertAbout(NOON, timeOfCommandAt(2));
    }

    @Test
    void aClockThatWasWrongLongAgoCountsNoMore() {
        machines[3].setClock(NOON + HOUR);
        group.elect(1);
        assertAbout(NOON, timeOfCommandAt(1));
        group.network.cut(1, 3);
        machines[3].setClock(NOON);
        group.runsFor(1_000);
        machines[2].setClock(NOON + HOUR);
        group.runsFor(100);
        assertAbout(NOON, timeOfCommandAt(1));
    }

    @Test
    void commandsWaitForTheThirdClockWhereTwoDisagree() {
        group.elect(1);
        group.runsFor(500);
        machines[3].setClock(NOON - HOUR);
        group.winsElection(2);
        group.network.cut(1, 2);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(2), 1, 1);
        group.runsFor(20);
        group.network.heal();
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
        assertAbout(NOON, answers.lastReply);
    }

    @Test
    void aLeaderSaysThatTheTimeLagsWhileTwoClocksDisagreeAndTheThirdIsAway() {
        for (int slow = 1; slow <= 2; slow++) {
            setClocks(NOON);
            machines[slow].setClock(NOON - HOUR);
            group.elect(1);
            group.runsFor(100);
            assertFalse(machines[1].lags());
            assertTrue(machines[2].lags(), "a follower cannot tell");
            group.network.cut(1, 3);
            machines[3 - slow].setClock(NOON + HOUR);
            group.runsUntil(machines[1]::lags, "the leader sees the lag");
            group.network.heal();
        }
    }

    @Test
    void commandsGoOnWhereNoFollowerTellsItsClock() {
        for (int id = 2; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.SESSIONS).withoutFirstState());
        }
        group.elect(1);
        assertEquals(0, timeOfCommandAt(1));
    }

    @Test
    void readsWriteNoTime() {
        group.elect(1);
        group.runsFor(500);
        final long lastIndex = group.log(1).lastIndex();
        final CompletableFuture<LookOutcome<Long>> read = group.agent(1).look(machines[1]::now, Reading.LEADER);
        group.runsUntil(read::isDone, "the read is answered");
        assertInstanceOf(LookOutcome.Seen.class, read.join());
        assertEquals(lastIndex, group.log(1).lastIndex());
    }

    @Test
    void aTimerFiresThoughItsEntryWasLost() {
        group.elect(1);
        timeOfCommandAt(1);
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        for (int lost = 0; lost < 10; lost++) {
            AgentGroup.offer(group.agent(1), 1, 1);
            group.runsFor(2);
        }
        setClocks(NOON - HOUR);
        group.elect(2);
        group.runsFor(500);
        group.elect(1);
        assertEquals(0, machines[1].rung());
        setClocks(NOON + HOUR);
        group.runsUntil(() -> machines[1].rung() == 1, "the alarm rings");
    }
}
