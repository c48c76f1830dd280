package io.balsa.kv.server.script;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.ScriptHost;
import io.balsa.kv.server.route.GrowthGate;
import io.balsa.kv.server.route.LevelGate;
import io.balsa.kv.server.route.LocalRoute;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.server.route.Route.Unsent;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Effects;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.ScriptRun;
import io.balsa.kv.store.SpeculativeState;

/**
 * Runs scripts one at a time, on the {@link SpeculativeState} that the uncommitted entries will produce, and
 * proposes their effects. Every reply comes from an entry, and every member checks there what the script has read. So
 * nothing here is needed for safety; these rules keep outdated entries rare:
 * <ul>
 * <li>Plain writes pass a running script. If they change what it has read, it runs again and holds them back.
 * <li>A script whose entry could not name what it read waits until the entries under way are applied. Scripts that came
 * meanwhile run between two such waits.
 * <li>After an entry that had no effect, the next script also waits, since the speculative state was wrong. The same
 * holds where the speculative state would take more memory than one request may.
 * <li>A script that was outdated several times holds back all writes until its entry is applied. If expiries outdate it
 * as often again, it is refused.
 * </ul>
 */
public final class ScriptRunner {
    /** What {@link #step} returns when it needs no further call. */
    public static final long ENDED = -1;

    private static final int OUTDATED_BEFORE_ALONE = 3;
    /** How much older than its entry the time may be that a script reads; the view of an idle group has an old time. */
    private static final long IDLE_SLACK_MS = 10;
    /** The same while the log is busy, and the time is as new as commits can bring it. */
    private static final long BUSY_SLACK_MS = 100;
    /** Where commits are slow, the time is up to two of them old; the third allows for their spread. */
    private static final long SLACK_COMMITS = 3;
    private static final long MAX_SLACK_MS = 1_000;
    static final long MAX_RUN_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(2);
    /** For so long after a script, plain writes are listed for the next one. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Attempt BROKEN = new Unsent(
        new Result.Refused(KvReply.Failure.error("internal error in the script; nothing was changed"), false));

    /** Gives the runner a thread and a clock. */
    public interface Driver {
        /** Calls {@code step} until it returns {@link #ENDED}, and pauses for the nanoseconds that it returns. */
        void start(LongSupplier step);

        /** Ends the present pause, or else the next one. */
        void wake();

        long nowNs();

        /** Returns a seed for the random choices of one run. */
        long seed();
    }

    private final GrowthGate gate;
    private final LevelGate levels;
    private final BiFunction<List<byte[]>, ScriptHost, KvReply> scripts;
    private final Driver driver;
    private final InFlight inFlight;
    private final WriteOrder order;
    /** The scripts of this pass, and those that wait for the next. */
    private final ArrayDeque<QueuedWrite> due = new ArrayDeque<>();
    private final ArrayDeque<QueuedWrite> waiting = new ArrayDeque<>();
    /** Whether writes are held back until the entries under way are applied. */
    private volatile boolean drains;
    private long drainedByNs;
    private long lastRunNs;
    /** The script that runs alone, and its entry; or null. */
    private QueuedWrite alone;
    private Attempt aloneAttempt;

    /** Makes the runner of a member; {@code local} is for its use alone, and {@code scripts} executes EVAL. */
    public ScriptRunner(KvStateMachine machine, LocalRoute local, GrowthGate gate, LevelGate levels,
                        BiFunction<List<byte[]>, ScriptHost, KvReply> scripts, Driver driver) {
        this.gate = gate;
        this.levels = levels;
        this.scripts = scripts;
        this.driver = driver;
        inFlight = new InFlight(machine, driver.nowNs());
        order = new WriteOrder(local, inFlight, driver::nowNs, this::onSettled);
    }

    /** Tells whether plain writes have to be submitted here as well. Any thread. */
    boolean isActive() {
        return order.isActive();
    }

    /** Takes a write that follows {@code before} in its round, unless that is null. Any thread; does not wait. */
    void submit(QueuedWrite write, QueuedWrite before) {
        if (order.add(write, before)) {
            driver.start(this::step);
        } else if (write.command.runsAtLeader()) {
            driver.wake();
        }
    }

    private void onSettled() {
        if (drains) {
            driver.wake();
        }
    }

    /** Runs one script at most, and returns how long to pause. */
    private long step() {
        final long nowNs = driver.nowNs();
        final boolean isDrained = drains;
        if (isDrained) {
            if (!inFlight.pruneAndCheckEmpty() && drainedByNs - nowNs > 0) {
                return drainedByNs - nowNs;
            }
            drains = false;
            inFlight.clear();
            endRunAlone();
        }
        if (due.isEmpty()) {
            final boolean someWait = !waiting.isEmpty();
            due.addAll(waiting);
            waiting.clear();
            order.moveScriptsTo(due);
            if (someWait && !isDrained) {
                return drain();
            }
        }
        if (due.isEmpty()) {
            order.release();
            order.moveScriptsTo(due); // scripts behind a held write: a drain may have used up their wake-up
            return due.isEmpty() ? linger(nowNs) : 0;
        }
        if (inFlight.isUnreliable() && !isDrained) {
            return drain();
        }
        run(due.removeFirst(), isDrained);
        lastRunNs = driver.nowNs();
        return 0;
    }

    private long linger(long nowNs) {
        final long idleNs = nowNs - lastRunNs;
        if (idleNs < LINGER_NS || (idleNs < MAX_WAIT_NS && inFlight.hasScripts())) {
            return LINGER_NS;
        }
        return order.deactivate() ? ENDED : 0;
    }

    private long drain() {
        order.hold();
        drainedByNs = driver.nowNs() + MAX_WAIT_NS;
        drains = true;
        return 0;
    }

    private void endRunAlone() {
        if (alone == null) {
            return;
        }
        if (!QueuedWrite.isOutdated(WriteOrder.resultOf(aloneAttempt))) {
            order.pass(alone, aloneAttempt);
        } else if (++alone.outdated < 2 * OUTDATED_BEFORE_ALONE) {
            alone.unclaim();
            due.addFirst(alone);
        } else {
            order.pass(alone, new Unsent(new Result.Refused(Effects.OUTDATED, false)));
        }
        alone = null;
        aloneAttempt = null;
    }

    private void run(QueuedWrite script, boolean isDrained) {
        final boolean runsAlone = script.outdated >= OUTDATED_BEFORE_ALONE;
        Attempt attempt = BROKEN;
        try {
            attempt = script.isGivenUp() ? Unsent.OVERLOADED : runsAlone && !isDrained ? null : propose(script);
        } finally {
            if (attempt == null) {
                waiting.add(script);
                order.release();
            } else if (runsAlone && !attempt.isRefused()) {
                alone = script;
                aloneAttempt = attempt;
                drain();
            } else {
                order.pass(script, attempt);
                order.release();
            }
        }
    }

    /** Returns the attempt of the script's entry, or its refusal; null when it has to wait for those under way. */
    private Attempt propose(QueuedWrite script) {
        final int level = levels.level();
        SpeculativeState state = inFlight.speculate(gate.allowance());
        if (state == null) {
            return awaitAll(script);
        }
        if (script.hasWaited
            && (script.awaitedKey == null ? state.hasChanges() : state.hasChanged(script.awaitedKey))) {
            return null; // a run would only find the same again
        }
        try {
            while (state.view().knowsTime()) {
                final long endNs = driver.nowNs() + MAX_RUN_NS;
                final ScriptRun run = new ScriptRun(state, scripts,
                    new ScriptRun.Bounds(gate.room(), level, () -> driver.nowNs() - endNs > 0), driver.seed());
                final Command effects = run.effectsOf(script.command, latest(script, state));
                boolean isOvertaken = false;
                do {
                    final Attempt attempt = order.offerUnlessOvertaken(script, effects, run.growth());
                    if (attempt != null && lacksRoom(attempt) && state.hasChanges()) {
                        script.unclaim();
                        return awaitAll(script);
                    }
                    if (attempt != null) {
                        if (!isOvertaken && !attempt.isRefused()) {
                            inFlight.extend(run.stateAfter(effects), gate.allowance());
                        }
                        return attempt;
                    }
                    isOvertaken = true;
                    state = inFlight.speculate(gate.allowance());
                    if (state == null) {
                        return awaitAll(script);
                    }
                } while (state.admits(effects));
            }
            return Unsent.OVERLOADED;
        } catch (ScriptRun.TooEarlyException e) {
            script.hasWaited = true;
            script.awaitedKey = e.key;
            return null;
        } catch (ScriptRun.NoRoomException e) {
            return state.hasChanges() ? awaitAll(script) : new Unsent(new Result.Refused(gate.refusal(), false));
        } catch (ScriptRun.LevelException e) {
            return state.hasChanges() ? awaitAll(script) : new AwaitedLevel(levels, e);
        }
    }

    private static boolean lacksRoom(Attempt attempt) {
        return attempt.isRefused() && WriteOrder.resultOf(attempt) instanceof Result.Refused refused
            && refused.failure().code() == KvReply.Code.OOM;
    }

    /** A refusal has no entry that could check its reason, so it must not follow from uncommitted effects. */
    private static Attempt awaitAll(QueuedWrite script) {
        script.hasWaited = true;
        script.awaitedKey = null;
        return null;
    }

    /** After an outdated run the view shows this request's own entry, so its time lies within the request. */
    private long latest(QueuedWrite script, SpeculativeState state) {
        return script.outdated > 0 ? Long.MAX_VALUE
            : state.view().now() + (inFlight.isBusy(driver.nowNs()) ? busySlackMs() : IDLE_SLACK_MS);
    }

    private long busySlackMs() {
        return Math.clamp(SLACK_COMMITS * TimeUnit.NANOSECONDS.toMillis(inFlight.commitNs()), BUSY_SLACK_MS,
            MAX_SLACK_MS);
    }
}
