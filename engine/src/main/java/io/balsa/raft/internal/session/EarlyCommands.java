package io.balsa.raft.internal.session;

import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.balsa.raft.internal.call.LevelWaits;
import io.balsa.raft.internal.call.VersionGate;
import io.balsa.raft.internal.thread.WholeQueue;

/**
 * Holds the submitted commands that are {@linkplain VersionGate early}, until their version is committed or a read has
 * shown that the group lacks it. One read at a time serves all commands that came before it. Only the loop calls it.
 */
final class EarlyCommands {
    private final VersionGate gate;
    private final LevelWaits levels;
    private final Consumer<Submission<?>> admit;
    private final Consumer<Submission<?>> reject;
    /** The commands, in the order of their arrival. */
    private final Queue<Waiting> waiting = new WholeQueue<>();
    /** The barrier that new commands join, or null. It has not been polled, so its read begins after their calls. */
    private LevelWaits.Barrier next;
    /** The lowest version of a waiting command, or less. */
    private int lowest = Integer.MAX_VALUE;

    private record Waiting(Submission<?> command, LevelWaits.Barrier barrier) {
    }

    /** Takes what to do with a command whose version has come, and with one whose version the group lacks. */
    EarlyCommands(VersionGate gate, LevelWaits levels, Consumer<Submission<?>> admit, Consumer<Submission<?>> reject) {
        this.gate = gate;
        this.levels = levels;
        this.admit = admit;
        this.reject = reject;
    }

    void add(Submission<?> command) {
        if (next == null) {
            next = levels.new Barrier();
        }
        waiting.add(new Waiting(command, next));
        lowest = Math.min(lowest, command.version);
    }

    /** Passes on the commands whose wait is over, and returns how many those were. */
    int doWork(long nowNs) {
        if (waiting.isEmpty()) {
            return 0;
        }
        final int before = waiting.size();
        if (gate.has(lowest)) {
            final List<Submission<?>> due = commands().filter(command -> gate.has(command.version)).toList();
            due.forEach(admit); // first, so that a shutdown finds those that a failure leaves
            waiting.removeIf(one -> gate.has(one.command.version));
            lowest = commands().mapToInt(command -> command.version).min().orElse(Integer.MAX_VALUE);
        }
        while (!waiting.isEmpty() && hasPassed(waiting.element().barrier, nowNs)) {
            reject.accept(waiting.element().command);
            waiting.remove();
        }
        return before - waiting.size();
    }

    @SuppressWarnings("ReferenceEquality") // the commands of one read share one object
    private boolean hasPassed(LevelWaits.Barrier barrier, long nowNs) {
        if (barrier == next) {
            next = null;
        }
        return barrier.poll(nowNs);
    }

    /** Removes the commands for which {@code ends} returns true. */
    void removeIf(Predicate<Submission<?>> ends) {
        waiting.removeIf(one -> ends.test(one.command));
    }

    Stream<Submission<?>> commands() {
        return waiting.stream().map(Waiting::command);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
