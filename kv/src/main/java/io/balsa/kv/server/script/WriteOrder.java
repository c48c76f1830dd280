package io.balsa.kv.server.script;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.function.LongSupplier;

import io.balsa.kv.server.route.LocalRoute;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.store.Command;

/**
 * Proposes all writes of a member in one order while it runs scripts, and lists them in {@link InFlight}. A plain write
 * is proposed at once, unless it follows a script of its connection or a script holds writes back. The class is
 * thread-safe. A round is the writes that one connection submits together. The speculative state is the state with the
 * changes of the listed entries, which are proposed and not yet applied.
 */
final class WriteOrder {
    private final LocalRoute local;
    private final InFlight inFlight;
    private final LongSupplier clockNs;
    private final Runnable onSettled;
    /** The scripts that are ready to run, until {@code moveScriptsTo} takes them. */
    private final ArrayDeque<QueuedWrite> scripts = new ArrayDeque<>();
    /** The plain writes that wait for {@code release}, since {@code holds} was set when their turn came. */
    private final ArrayDeque<QueuedWrite> held = new ArrayDeque<>();
    private boolean holds;
    private volatile boolean isActive;

    /**
     * Creates an inactive order; {@code onSettled} runs after the outcome of each listed entry that was not refused at
     * once.
     */
    WriteOrder(LocalRoute local, InFlight inFlight, LongSupplier clockNs, Runnable onSettled) {
        this.local = local;
        this.inFlight = inFlight;
        this.clockNs = clockNs;
        this.onSettled = onSettled;
    }

    /** Tells whether plain writes have to come through here. */
    boolean isActive() {
        return isActive;
    }

    /**
     * Chains {@code write} behind {@code before} if that has not passed yet, or else proposes, queues or refuses it as
     * {@code advance} does. A script activates an inactive order, and only then is the result true.
     *
     * @param before the preceding write of the same round, or null
     */
    synchronized boolean add(QueuedWrite write, QueuedWrite before) {
        final boolean activates = !isActive && write.command.runsAtLeader();
        isActive = isActive || activates;
        if (before == null) {
            advance(write);
        } else {
            before.next = write;
            if (before.hasPassed) {
                advance(markPassed(before));
            }
        }
        return activates;
    }

    /**
     * Lets plain writes bypass this order again, unless a script is queued. Returns true if it is now inactive.
     * Deactivating also clears {@code inFlight}.
     */
    synchronized boolean deactivate() {
        if (scripts.isEmpty()) {
            inFlight.clear();
            isActive = false;
        }
        return !isActive;
    }

    /** Moves the scripts that are ready to run into {@code taken}. The caller must end each with {@link #pass}. */
    synchronized void moveScriptsTo(Collection<QueuedWrite> taken) {
        taken.addAll(scripts);
        scripts.clear();
    }

    /** Holds plain writes back until {@link #release}, so that they cannot overtake a running script. */
    synchronized void hold() {
        holds = true;
    }

    /** Ends a {@link #hold}, and proposes the writes that were held back. */
    synchronized void release() {
        holds = false;
        while (!held.isEmpty()) {
            advance(held.removeFirst());
        }
    }

    /**
     * Offers a script's effects, and returns the attempt. If {@code inFlight} has entries that the last speculative
     * state lacks, calls {@code hold} instead and returns null. A script whose caller has given up gets an attempt
     * refused as OVERLOADED. Otherwise the script is claimed, and its effects are listed in {@code inFlight} and
     * charged to the round's byte budget. The script itself is completed only through {@code pass}.
     *
     * @param growth the bytes that the effects add to the state
     */
    synchronized Attempt offerUnlessOvertaken(QueuedWrite script, Command effects, long growth) {
        if (inFlight.hasNewEntries()) {
            hold();
            return null;
        }
        if (!script.claim()) {
            return Route.Unsent.OVERLOADED;
        }
        for (final byte[] piece : effects.arguments()) {
            script.roundBytes -= piece.length;
        }
        final InFlight.Entry entry = inFlight.add(effects, clockNs.getAsLong());
        local.actFor(script.caller);
        return trackOutcome(entry, local.submit(script.client, script.sequence, script.acknowledged, effects, growth));
    }

    /**
     * Makes the result of {@code attempt} the result of {@code script}, and lets the later writes of its round proceed.
     * It neither waits for that result nor ends a {@code hold}.
     */
    synchronized void pass(QueuedWrite script, Attempt attempt) {
        completeWhenDone(script, attempt);
        advance(markPassed(script));
    }

    /**
     * Proposes the writes of a round from {@code first} on, until one has to be queued as a script or held back. A
     * write is refused as OVERLOADED if the round's byte budget is spent, and a plain one also if its caller has given
     * up.
     */
    private void advance(QueuedWrite first) {
        for (QueuedWrite write = first; write != null; write = markPassed(write)) {
            if (write.roundBytes <= 0) {
                completeWhenDone(write, Route.Unsent.OVERLOADED);
            } else if (write.command.runsAtLeader()) {
                scripts.add(write);
                return;
            } else if (holds) {
                held.add(write);
                return;
            } else {
                completeWhenDone(write, write.claim() ? offer(write) : Route.Unsent.OVERLOADED);
            }
        }
    }

    /**
     * Records that {@code passed} is dealt with, and returns its successor or null. The successor inherits the round's
     * remaining byte budget.
     */
    private static QueuedWrite markPassed(QueuedWrite passed) {
        final QueuedWrite next = passed.next;
        passed.hasPassed = true;
        passed.next = null;
        if (next != null) {
            next.roundBytes = passed.roundBytes;
        }
        return next;
    }

    /** Proposes a plain write for its caller, and lists it in {@code inFlight} if this order is active. */
    private Attempt offer(QueuedWrite write) {
        final InFlight.Entry entry =
            isActive ? inFlight.add(local.withAllowance(write.command), clockNs.getAsLong()) : null;
        local.actFor(write.caller);
        final Attempt attempt = local.submit(write.client, write.sequence, write.acknowledged, write.command);
        return entry == null ? attempt : trackOutcome(entry, attempt);
    }

    /**
     * Arranges for {@code inFlight} to learn the outcome of {@code entry}, and returns {@code attempt}.
     * {@code onSettled} runs after that outcome, unless the attempt is refused already.
     */
    private Attempt trackOutcome(InFlight.Entry entry, Attempt attempt) {
        if (attempt.isRefused()) {
            inFlight.refused(entry);
        } else {
            whenDone(attempt, () -> {
                inFlight.settled(entry, resultOf(attempt), clockNs.getAsLong());
                onSettled.run();
            });
        }
        return attempt;
    }

    /**
     * Completes {@code write} when {@code attempt} is done. An immediate refusal also refuses the rest of the round.
     */
    private static void completeWhenDone(QueuedWrite write, Attempt attempt) {
        if (attempt.isRefused()) {
            write.roundBytes = 0;
        }
        whenDone(attempt, () -> write.take(resultOf(attempt)));
    }

    /**
     * Runs {@code action} when {@code attempt} is done, at once if it is done already. The action may run more than
     * once.
     */
    private static void whenDone(Attempt attempt, Runnable action) {
        if (!attempt.wakeWhenDone(action)) {
            action.run();
        }
    }

    /** Returns the result without waiting; it is {@link Result.Lost} while there is none. */
    static Result resultOf(Attempt attempt) {
        return attempt.await(System.nanoTime());
    }
}
