package io.balsa.mapreduce.coordinator;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Claimant;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * One map or reduce of a job. Never changes; each step makes another one.
 *
 * @param issued   how many attempts were handed out: the last one's number
 * @param voided   no attempt up to this number counts any more, whatever it reports
 * @param failures how many attempts ended with an error
 * @param avoid    the worker on which the last one did, 0 if none
 * @param running  attempts that are not known to have ended
 * @param result   what the attempt that won has said, while it stands, without its counters
 * @param counters those of the result
 */
record Task(int issued, int voided, int failures, long avoid, PVector<Attempt> running, Optional<Request.Done> result,
            PackedCounters counters) {
    static final Task NEW = new Task(0, 0, 0, 0, TreePVector.empty());

    /** Makes a task without a result. */
    Task(int issued, int voided, int failures, long avoid, PVector<Attempt> running) {
        this(issued, voided, failures, avoid, running, Optional.empty(), PackedCounters.NONE);
    }

    boolean isDone() {
        return result.isPresent();
    }

    boolean isRunning() {
        return !running.isEmpty();
    }

    Task handedOut(Claimant claimant, long claim) {
        final int number = issued + 1;
        return new Task(number, voided, failures, avoid, running.plus(new Attempt(number, claimant, claim)), result,
            counters);
    }

    /**
     * Whether this attempt's result would count now. That its lease ran out does not matter: what it wrote bears its
     * number and disturbs nobody, and a task that always takes longer than a lease would else never end.
     */
    boolean accepts(int attempt) {
        return !isDone() && attempt > voided && attempt <= issued;
    }

    /** @param names of the job's counters, which gains those of the report */
    Task done(Request.Done won, CounterNames names) {
        final Sums sums = won.sums();
        final Request.Done bare =
            won.with(new Sums(sums.recordsIn(), sums.recordsOut(), sums.skipped(), sums.examples(), Counters.NONE));
        return new Task(issued, voided, failures, avoid, TreePVector.empty(), Optional.of(bare),
            PackedCounters.of(sums.counters(), names));
    }

    boolean isWonBy(AttemptId id) {
        return result.filter(won -> won.attempt().equals(id)).isPresent();
    }

    Task without(int attempt) {
        return new Task(issued, voided, failures, avoid, others(attempt), result, counters);
    }

    Task failed(int attempt, long worker) {
        return new Task(issued, voided, failures + 1, worker, others(attempt), result, counters);
    }

    /** No attempt so far counts any more: a late report may be about the very files that are lost. */
    Task lost() {
        return new Task(issued, issued, failures, avoid, TreePVector.empty());
    }

    Optional<Attempt> running(int attempt) {
        return running.stream().filter(each -> each.number() == attempt).findFirst();
    }

    Optional<Attempt> running(Claimant claimant, long claim) {
        return running.stream()
            .filter(each -> each.claim() == claim && each.claimant().equals(claimant)).findFirst();
    }

    long digest() {
        long digest = Mix.of(Mix.of(issued, voided), Mix.of(failures, avoid));
        for (final Attempt attempt : running) {
            digest = Mix.of(digest, attempt.digest());
        }
        return Mix.of(digest, result.map(this::digest).orElse(0L));
    }

    private long digest(Request.Done done) {
        long digest = done.attempt().attempt();
        switch (done) {
            case Request.MapDone map -> {
                for (final Run run : map.runs()) {
                    digest = Mix.of(digest, Mix.of(run.bytes(), run.crc()));
                }
            }
            case Request.ReduceDone reduce -> {
                for (final OutputFile output : reduce.outputs()) {
                    digest = Mix.of(digest, Mix.of(output.bytes(), Mix.of(Mix.of(output.name()),
                        Mix.of(output.temporary()))));
                }
            }
        }
        return Mix.of(digest, digest(done.sums()));
    }

    private long digest(Sums sums) {
        long digest = Mix.of(sums.recordsIn(), Mix.of(sums.recordsOut(), sums.skipped()));
        for (final Map.Entry<String, Long> counter : counters.unpack().values().entrySet()) {
            digest = Mix.of(digest, Mix.of(Mix.of(counter.getKey()), counter.getValue()));
        }
        for (final String example : sums.examples()) {
            digest = Mix.of(digest, Mix.of(example));
        }
        return digest;
    }

    private PVector<Attempt> others(int attempt) {
        final List<Attempt> others = running.stream().filter(each -> each.number() != attempt).toList();
        return TreePVector.from(others);
    }
}
