package io.balsa.raft;

import static io.balsa.raft.testkit.internal.Holds.Expiring.LIFETIME_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.balsa.raft.testkit.internal.Holds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the timers that a migration sets by the virtual time of a pair of members. */
class MigrationTimeTest {
    private static final long NOON = 1_700_000_000_000L;
    private static final long ABOUT_MS = 400;

    private final Holds[] machines = new Holds[2];
    private int foundingVersion;
    private final AgentGroup group = new AgentGroup(2, 4096, 256, 64 << 10, id -> new Holds(),
        config -> config.snapshotEveryBytes(0).stateHashEvery(4).foundingVersion(foundingVersion));

    private class NewlyTimed extends Holds.Expiring {
        NewlyTimed(boolean countsLifetimes) {
            super(countsLifetimes);
        }

        @Override
        public long ownClock() {
            return NOON + group.elapsedMs();
        }
    }

    private final class AlwaysTimed extends NewlyTimed {
        AlwaysTimed(boolean countsLifetimes) {
            super(countsLifetimes);
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
            super.onTime(index, millis);
        }
    }

    private void start(Supplier<Holds> release, UnaryOperator<MemoryStorage> directory) {
        group.cyclesTake(2);
        for (int id = 1; id <= machines.length; id++) {
            machines[id - 1] = release.get();
            group.restarts(id, machines[id - 1], directory);
        }
        group.elect(1);
        group.runsFor(200);
    }

    private void foundWithAnOldHold(Supplier<Holds> release) {
        start(release, MemoryStorage::foundedToday);
        AgentGroup.offer(group.agent(1), 1, 8);
        group.runsFor(2 * LIFETIME_MS);
    }

    private ChangeOutcome raise() {
        final CompletableFuture<ChangeOutcome> outcome = group.agent(1).raiseVersion(1);
        group.runsUntil(outcome::isDone, "the raise ends");
        return outcome.join();
    }

    private void assertHeldAfter(long millis, int holds) {
        group.runsFor(millis);
        for (final Holds machine : machines) {
            assertEquals(holds, machine.held());
        }
    }

    private void assertTheHoldLastsItsLifetime() {
        assertHeldAfter(LIFETIME_MS - ABOUT_MS, 1);
        assertHeldAfter(2 * ABOUT_MS, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTimerCountsFromTheRaiseAndFiresWithoutACommand(boolean countsLifetimes) {
        foundWithAnOldHold(() -> new AlwaysTimed(countsLifetimes));
        assertInstanceOf(ChangeOutcome.Done.class, raise());
        assertTheHoldLastsItsLifetime();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseThatAddsTheTimeStartsItsTimersAtTheRaise(boolean countsLifetimes) {
        foundWithAnOldHold(Holds::new);
        start(() -> new NewlyTimed(countsLifetimes), MemoryStorage::reopened);
        assertHeldAfter(2 * LIFETIME_MS, 1);
        assertInstanceOf(ChangeOutcome.Done.class, raise());
        assertTheHoldLastsItsLifetime();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewGroupStartsItsTimersAtTheFounding(boolean countsLifetimes) {
        foundingVersion = 1;
        start(() -> new NewlyTimed(countsLifetimes) {
            @Override
            public void onVersion(int from, int to) {
                if (from < to) {
                    ends.put(0L, NEVER);
                }
                super.onVersion(from, to);
            }
        }, MemoryStorage::foundedToday);
        assertTheHoldLastsItsLifetime();
    }

    @Test
    void aLeaderThatTakesNoCommandsWritesNoTimeAndRefusesTheRaise() {
        foundWithAnOldHold(() -> new AlwaysTimed(true));
        ((AlwaysTimed) machines[1]).onVersion(1, 1); // so its holds get other ends
        AgentGroup.offer(group.agent(1), 4, 8);
        group.runsFor(2_000);
        final long lastIndex = group.log(1).lastIndex();
        final String reason = assertInstanceOf(ChangeOutcome.Refused.class, raise()).reason();
        assertTrue(reason.startsWith("the group stays at version 0: the voters' states differ"), reason);
        assertEquals(lastIndex, group.log(1).lastIndex());
    }
}
