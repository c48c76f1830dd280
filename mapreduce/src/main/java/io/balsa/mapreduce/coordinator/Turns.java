package io.balsa.mapreduce.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Remembers on which workers the last attempts of one task have failed. */
final class Turns {
    private static final int MAX_WORKERS = 16;

    private final Workers workers;
    /** The latest last. */
    private final List<Tally> tallies = new ArrayList<>();
    private int lastAttempt;
    private OptionalLong lossReporter = OptionalLong.empty();

    private record Tally(long worker, Optional<String> name, int failures) {
    }

    /** Begins with what the replicated state knows: the worker of the last failure. */
    Turns(Task task, Workers workers) {
        this.workers = workers;
        if (task.avoid() != 0) {
            count(task.avoid());
        }
    }

    int failuresOn(long worker) {
        return find(worker).map(Tally::failures).orElse(0);
    }

    /** A worker whose task hangs replaces itself, with a new id and the same name. */
    private Optional<Tally> find(long worker) {
        final Optional<String> name = workers.toldName(worker);
        return tallies.stream().filter(each -> each.worker == worker || (name.isPresent() && name.equals(each.name)))
            .findFirst();
    }

    /** Counts a failure, and returns true; returns false for a copy of the last report. */
    boolean add(int attempt, long worker) {
        if (attempt == lastAttempt) {
            return false;
        }
        lastAttempt = attempt;
        count(worker);
        return true;
    }

    private void count(long worker) {
        final Tally next = new Tally(worker, workers.toldName(worker), failuresOn(worker) + 1);
        find(worker).ifPresent(tallies::remove);
        tallies.add(next);
        if (tallies.size() > MAX_WORKERS) {
            tallies.removeFirst();
        }
    }

    /** Notes that a worker cannot read the task's input, and returns whether it is the second worker to say so. */
    boolean confirmsLoss(long worker) {
        final boolean confirms = lossReporter.isPresent() && lossReporter.getAsLong() != worker;
        lossReporter = confirms ? OptionalLong.empty() : OptionalLong.of(worker);
        return confirms;
    }
}
