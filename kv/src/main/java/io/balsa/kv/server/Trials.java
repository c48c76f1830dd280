package io.balsa.kv.server;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.Scripts;
import io.balsa.kv.server.Route.Result;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Effects;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Trial;
import io.balsa.raft.Outcome;

/**
 * Runs the scripts of a leader until their effects are committed. Effects that another write has outdated change
 * nothing, and the script is run on the newer state.
 *
 * <p>Two rules keep that rare. Scripts with the same first key take turns. A script that was outdated several times
 * holds back all other writes for as many runs again; if expiries outdate those too, it is refused. Neither rule is
 * needed for safety. For any thread.
 */
final class Trials {
    private static final int TURNS = 1_024;
    private static final int OUTDATED_BEFORE_ALONE = 3;
    /** How much older than its entry the time may be that a script reads; the view of an idle group has an old time. */
    private static final long TIME_SLACK_MS = 10;
    private static final long LONGEST_RUN_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int EVAL_FIRST_KEY = 3;
    private static final Result BUSY = Result.Refused.because(Outcome.Reason.OVERLOADED);

    /** Proposes effects by which the state grows so much, and waits for the result. */
    @FunctionalInterface
    interface Log {
        Result commit(Command effects, long growth);
    }

    private final KvStateMachine machine;
    private final GrowthGate gate;
    private final Scripts scripts = new Scripts();
    private final List<Semaphore> turns = Stream.generate(() -> new Semaphore(1, true)).limit(TURNS).toList();
    /** Bounds the memory of scripts, and leaves carriers to the other virtual threads. */
    private final Semaphore processors =
        new Semaphore(Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4), true);
    private final Semaphore alone = new Semaphore(1, true);

    Trials(KvStateMachine machine, GrowthGate gate) {
        this.machine = machine;
        this.gate = gate;
    }

    /** Tells whether other writes have to wait. */
    boolean runsOneAlone() {
        return alone.availablePermits() == 0;
    }

    Result run(Command command, Log log, long deadlineNs) {
        return holding(turnOf(command), deadlineNs, BUSY, () -> {
            final Result result = repeat(command, log, 0, deadlineNs);
            final Semaphore others = command.isRead() ? new Semaphore(1) : alone; // a reader holds back no writer
            return !isOutdated(result) ? result : holding(others, deadlineNs, BUSY, () -> {
                final Result last = repeat(command, log, OUTDATED_BEFORE_ALONE, deadlineNs);
                return isOutdated(last) ? new Result.Refused(Effects.OUTDATED, false) : last;
            });
        });
    }

    private Semaphore turnOf(Command command) {
        final List<byte[]> words = command.arguments();
        final boolean hasKey = command.name().startsWith("EVAL") && words.size() > EVAL_FIRST_KEY;
        return hasKey ? turns.get(Math.floorMod(Arrays.hashCode(words.get(EVAL_FIRST_KEY)), TURNS)) : new Semaphore(1);
    }

    private Result repeat(Command command, Log log, int before, long deadlineNs) {
        for (int runs = 1;; runs++) {
            final Result result = once(command, log, before + runs == 1, deadlineNs);
            if (runs == OUTDATED_BEFORE_ALONE || !isOutdated(result)) {
                return result;
            }
        }
    }

    private record Tried(Command effects, long growth) {
    }

    private Result once(Command command, Log log, boolean isFirst, long deadlineNs) {
        try {
            final Tried tried = holding(processors, deadlineNs, null, () -> tryOut(command, isFirst));
            return tried == null || System.nanoTime() - deadlineNs >= 0 ? BUSY
                : log.commit(tried.effects, tried.growth);
        } catch (Trial.NoRoomException e) {
            return new Result.Refused(gate.refusal(), false);
        }
    }

    /** After the first run the view shows this command's own outdated entry, so its time lies within the request. */
    private Tried tryOut(Command command, boolean isFirst) {
        final KvView view = machine.view();
        if (!view.knowsTime()) {
            return null;
        }
        final long endNs = System.nanoTime() + LONGEST_RUN_NS;
        final Trial trial = new Trial(view, scripts::execute,
            new Trial.Bounds(gate.room(), () -> System.nanoTime() - endNs > 0), ThreadLocalRandom.current().nextLong());
        return new Tried(trial.effectsOf(command, isFirst ? view.now() + TIME_SLACK_MS : Long.MAX_VALUE),
            trial.growth());
    }

    private static boolean isOutdated(Result result) {
        return result instanceof Result.Answered(KvReply reply) && reply.equals(Effects.OUTDATED);
    }

    private static <T> T holding(Semaphore permits, long deadlineNs, T tooLate, Supplier<T> work) {
        try {
            if (!permits.tryAcquire(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return tooLate;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return tooLate;
        }
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }
}
