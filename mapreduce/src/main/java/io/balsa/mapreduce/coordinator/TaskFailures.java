package io.balsa.mapreduce.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Remembers on which workers the last attempts of one task have failed. */
final class TaskFailures {
    private static final int MAX_WORKERS = 16;
    private static final int MAX_GAPS = 8;

    private final Workers workers;
    /** The worker of the latest failure comes last. */
    private final List<Tally> tallies = new ArrayList<>();
    private int lastAttempt;
    /** How often attempts have ended without a report between two failures. */
    private int gaps;
    private OptionalLong lossReporter = OptionalLong.empty();

    private record Tally(long worker, Optional<String> name, int failures) {
    }

    /** Begins with what the replicated state knows: the worker of the last failure. */
    TaskFailures(Task task, Workers workers) {
        this.workers = workers;
        if (task.avoid() != 0) {
            count(task.avoid());
        }
    }

    int failuresOn(long worker) {
        return find(worker).map(Tally::failures).orElse(0);
    }

    /** Returns whether the workers whose turn it is keep dying with the task, before they can report. */
    boolean isRotationFutile() {
        return gaps >= MAX_GAPS;
    }

    /** A worker whose task hangs replaces itself, with a new id and the same name. Containers may share a name too. */
    private Optional<Tally> find(long worker) {
        final Optional<String> name = workers.toldName(worker);
        return tallies.stream().filter(each -> each.worker == worker).findFirst().or(() -> tallies.stream()
            .filter(each -> name.isPresent() && name.equals(each.name) && !workers.overlap(worker, each.worker))
            .findFirst());
    }

    /** Counts a failure, and returns true; returns false for a copy of the last report. */
    boolean add(int attempt, long worker) {
        if (attempt == lastAttempt) {
            return false;
        }
        if (lastAttempt > 0 && attempt > lastAttempt + 1) {
            gaps++;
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
