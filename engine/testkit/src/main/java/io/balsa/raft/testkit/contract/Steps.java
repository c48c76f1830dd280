package io.balsa.raft.testkit.contract;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Takes a machine through <i>steps</i>, which are commands and calls of {@link Timed#onTime}. They are the same for
 * each new machine.
 *
 * <p>A command's index is its number, as in the other tests, since later commands may name it by that. No two entries
 * share an index, so a time takes the place of a command.
 */
final class Steps {
    private static final long FIRST_MILLIS = 1_700_000_000_000L;
    /** A later timer never fires, so that the time stays a plausible date. */
    private static final long MAX_LEAP_MILLIS = Duration.ofDays(366).toMillis();

    final StateMachine<?> machine;
    private final List<byte[]> commands;
    private final RandomGenerator times = new SplittableRandom(3);
    private int count;

    sealed interface Step {}

    record Command(int number) implements Step {}

    record Time(int index, long millis) implements Step {}

    Steps(StateMachine<?> machine, List<byte[]> commands) {
        this.machine = machine;
        this.commands = commands;
    }

    /** Returns how many steps were taken. */
    int count() {
        return count;
    }

    boolean hasNext() {
        return count < commands.size();
    }

    /** Takes a step. Some commands come without a time, since {@code onTime} may hide what they forget. */
    Step next() {
        count++;
        final Step step = machine instanceof Timed timed && count > 1 && times.nextInt(4) == 0 ? drawTime(timed)
            : new Command(count);
        take(step, machine);
        return step;
    }

    /** Lets {@code taker} take a step. It must be of the machine's kind. */
    void take(Step step, StateMachine<?> taker) {
        switch (step) {
            case Command command -> {
                final byte[] bytes = commands.get(command.number - 1).clone();
                taker.apply(command.number, 1, new UnsafeBuffer(bytes), 0, bytes.length);
            }
            case Time time -> {
                final Timed timed = (Timed) taker;
                if (timed.countsLifetimes()) {
                    timed.onDate(time.millis);
                }
                timed.onTime(time.index, time.millis);
            }
        }
    }

    /** Timers may be of milliseconds or of days, so the time now and then leaps to the next one. */
    private Time drawTime(Timed timed) {
        final long soon = Math.max(FIRST_MILLIS, timed.now()) + 1 + times.nextInt(20);
        final long wakeAt = timed.wakeAt();
        final boolean leaps = times.nextInt(4) == 0 && wakeAt > soon && wakeAt - soon <= MAX_LEAP_MILLIS;
        return new Time(count, leaps ? wakeAt : soon);
    }
}
