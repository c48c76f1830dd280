package io.balsa.client.internal.caller;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.testkit.internal.Schedule;

/** Runs the looks of a {@link ScriptedMember} one after another in virtual time, and passes over cancelled ones. */
final class SlowLooks {
    long takeNs;
    int begun;
    boolean isBusy;

    private final Schedule schedule;
    private final Queue<Look> waiting = new ArrayDeque<>();

    private record Look(CompletableFuture<?> outcome, Runnable function) {
    }

    SlowLooks(ScriptedMember member, Schedule schedule) {
        this.schedule = schedule;
        member.turns = (outcome, function) -> {
            waiting.add(new Look(outcome, function));
            if (!isBusy) {
                next();
            }
        };
    }

    /** Virtual time stands still within a function, so each runs at the end of its turn. */
    private void next() {
        waiting.removeIf(look -> look.outcome.isDone());
        isBusy = !waiting.isEmpty();
        if (isBusy) {
            final Look look = waiting.remove();
            begun++;
            schedule.after(takeNs, () -> {
                look.function.run();
                next();
            });
        }
    }
}
