package io.balsa.kv.server.pipeline;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.CallClock;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.server.route.Slot;

/**
 * Determines the outcome of the writes that were in flight behind a write without an answer. A slot tracks one request
 * of a pipeline, and an attempt is one try to execute it.
 */
final class Settlement {
    /** How long to wait for the results of all abandoned attempts of a round together. */
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private Settlement() {
    }

    /** Returns the moment {@code TIMEOUT_NS} from now on {@code clock}, converted to {@code System.nanoTime}. */
    static long deadlineNs(CallClock clock) {
        return clock.toSystemNs(clock.nowNs() + TIMEOUT_NS);
    }

    /**
     * Copies the refusal at {@code position} to the later unanswered writes that this member has numbered, since a
     * session executes its numbers in order.
     */
    static void refuseAfter(List<Slot> slots, int position) {
        for (final Slot later : slots.subList(position + 1, slots.size())) {
            if (later.isNumberedHere()) {
                later.reply = slots.get(position).reply;
            }
        }
    }

    /**
     * Briefly awaits the attempts from slot {@code start} on, and sets {@code unknown} on each write that may have been
     * executed. Call it before their sequence numbers are forgotten. It clears the attempts and discards their replies,
     * so even a write that surely was executed is marked, and needs a retry.
     */
    static void settleFrom(List<Slot> slots, int start, CallClock clock) {
        final long untilNs = deadlineNs(clock);
        for (final Slot slot : slots.subList(start, slots.size())) {
            if (slot.call != null && slot.reply == null && settle(slot, untilNs) != null) {
                slot.unknown = !slot.isHarmless(); // executed: it will get its stored reply when it is submitted again
            }
        }
    }

    /**
     * Awaits and clears the attempt of a write, and returns its reply without storing it in the slot. Returns null if
     * there is no attempt, or it is refused, lost or answered with a session error. A lost attempt sets
     * {@code slot.unknown}. If a repeat of the request does no harm ({@code slot.isHarmless()}), the attempt is cleared
     * without a wait, and the result is null.
     */
    static KvReply settle(Slot slot, long untilNs) {
        final Attempt attempt = slot.attempt;
        slot.attempt = null;
        if (attempt == null || slot.isHarmless()) {
            return null;
        }
        return switch (attempt.await(untilNs)) {
            case Result.Refused refused -> null;
            case Result.Lost lost -> {
                slot.unknown = true;
                yield null;
            }
            case Result.Answered answered -> answered.isSessionError() ? null : answered.reply();
        };
    }
}
