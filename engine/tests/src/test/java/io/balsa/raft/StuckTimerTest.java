package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A command sets a timer, whose next deadline a rule computes from the last one and the time. */
class StuckTimerTest {
    private static final long NOON = 1_700_000_000_000L;

    private final AgentGroup group =
        new AgentGroup(1, 1 << 16, 256, 64 << 10, id -> new Ledger(0), AgentGroup.MANUAL_SNAPSHOTS);
    private long leapMs;
    private Alarm alarm;

    private final class Alarm implements StateMachine<Long>, Timed {
        private final LongBinaryOperator rule;
        private long now;
        private long due = NEVER;
        private int rung;

        Alarm(LongBinaryOperator rule) {
            this.rule = rule;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            due = now + 1;
            return due;
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
            if (due <= now) {
                rung++;
                due = rule.applyAsLong(due, now);
            }
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public long wakeAt() {
            return due;
        }

        @Override
        public long ownClock() {
            return NOON + group.elapsedMs() + leapMs;
        }
    }

    private void start(LongBinaryOperator rule) {
        alarm = new Alarm(rule);
        group.restarts(1, alarm, storage -> storage.reopenedAtLevel(Levels.newest()));
        group.elect(1);
        group.runsFor(200);
        AgentGroup.offer(group.agent(1), 1, 8);
        group.cyclesTake(10);
    }

    private List<String> warningsWithin(long millis) {
        return LoggedLines.of(StateMachine.class, () -> group.runsFor(millis));
    }

    static Stream<LongBinaryOperator> slips() {
        return Stream.of((due, now) -> due, (due, now) -> now, (due, now) -> 0, (due, now) -> Long.MIN_VALUE);
    }

    @ParameterizedTest
    @MethodSource("slips")
    void aDeadlineThatStaysInThePastIsNamedOnceAndStillWakes(LongBinaryOperator slip) {
        start(slip);
        assertEquals(List.of(), warningsWithin(9_000));
        assertLinesMatch(List.of(".*-1: wakeAt has stayed in the past for 10 s .*; let onTime clear the timers that"
            + " it fires"), warningsWithin(2_000));
        final int before = alarm.rung;
        assertEquals(List.of(), warningsWithin(11_000));
        assertTrue(alarm.rung - before >= before * 0.9, "it rings as often as before");
    }

    @Test
    void portionsThatAskForTheNextMillisecondAreSound() {
        start((due, now) -> now + 1);
        assertEquals(List.of(), warningsWithin(15_000));
        assertTrue(alarm.rung > 100);
    }

    @Test
    void portionsThatCatchUpAfterALeapOfTheClockAreSound() {
        start((due, now) -> due + 100);
        group.runsFor(1_000);
        leapMs = 3_600_000;
        assertEquals(List.of(), warningsWithin(15_000));
        assertTrue(alarm.due < alarm.now, "it is still behind");
    }

    @Test
    void aLeapOfTheClockIsNoTimeInWhichTimersCouldFire() {
        start((due, now) -> due);
        group.runsFor(1_000);
        leapMs = 3_600_000;
        assertEquals(List.of(), warningsWithin(1_000));
        assertTrue(alarm.now > NOON + leapMs);
    }
}
