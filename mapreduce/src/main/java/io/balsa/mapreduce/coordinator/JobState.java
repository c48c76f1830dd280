package io.balsa.mapreduce.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.task.InputSize;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.EndedCodec;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Claimant;
import io.balsa.mapreduce.wire.Request.Submit;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.spi.Levels;

/**
 * One job. Never changes; each step makes another one. Reduces begin when all maps are done, and wait again where a
 * map's output is lost.
 *
 * @param submit  what was asked for
 * @param losses  how often a map's output was lost
 * @param message why it failed, empty unless it did
 * @param names   of the counters that were ever reported; no part of the job's value
 */
record JobState(Submit submit, Tasks maps, Tasks reduces, int losses, Ended ended, String message,
                CounterNames names) {
    /** Stands in a map's assignment where the worker reads the job's plan. */
    private static final Split PLANNED = new Split("", 0, 0);

    static JobState of(Submit submit) {
        return new JobState(submit, Tasks.of(submit.maps()), Tasks.of(submit.reduces()), 0, Ended.RUNNING, "",
            new CounterNames());
    }

    long id() {
        return submit.job();
    }

    boolean isRunning() {
        return ended == Ended.RUNNING;
    }

    /** Whether all tasks are done, and their outputs wait for their names. */
    boolean isPublishing() {
        return isRunning() && (submit.isMapOnly() ? maps : reduces).isDone();
    }

    Tasks tasks(TaskKind kind) {
        return kind == TaskKind.MAP ? maps : reduces;
    }

    /** The kind of tasks that are handed out now. */
    TaskKind phase() {
        return maps.isDone() ? TaskKind.REDUCE : TaskKind.MAP;
    }

    /** Whether what such a task reads is there: a reduce reads the output of all maps, some of which may be lost. */
    boolean canRun(TaskKind kind) {
        return kind == TaskKind.MAP || maps.isDone();
    }

    boolean knows(AttemptId id) {
        return tasks(id.kind()).has(id.task());
    }

    Task task(AttemptId id) {
        return tasks(id.kind()).get(id.task());
    }

    /** Tells whether the worker that claims can run this job's tasks. */
    boolean suits(Request.Claim claim) {
        return claim.level() >= submit.spec().level();
    }

    /** Tells whether this failure ends the job, however many attempts its task has left. */
    boolean isEndedBy(Request.TaskFailed failed) {
        return submit.spec().level() >= Levels.STRICT_JOBS && TaskFailed.isOfBadInput(failed.message());
    }

    /** What the worker that claims could be given now. */
    Optional<Integer> next(Request.Claim claim) {
        return isRunning() && suits(claim) ? tasks(phase()).next(claim.claimant().worker()) : Optional.empty();
    }

    /** What this slot was given under this number, if that has not ended. */
    Optional<AttemptId> given(Claimant claimant, long claim) {
        for (final TaskKind kind : TaskKind.values()) {
            final Optional<Integer> number = tasks(kind).given(claimant, claim);
            if (number.isPresent()) {
                final Attempt attempt = tasks(kind).get(number.get()).running(claimant, claim).orElseThrow();
                return Optional.of(new AttemptId(id(), kind, number.get(), attempt.number()));
            }
        }
        return Optional.empty();
    }

    JobState with(TaskKind kind, int number, Task task) {
        return kind == TaskKind.MAP
            ? new JobState(submit, maps.with(number, task), reduces, losses, ended, message, names)
            : new JobState(submit, maps, reduces.with(number, task), losses, ended, message, names);
    }

    JobState withLoss() {
        return new JobState(submit, maps, reduces, losses + 1, ended, message, names);
    }

    JobState ended(Ended how, String why) {
        return new JobState(submit, maps, reduces, losses, how, why, names);
    }

    /** What a worker needs in order to run this attempt. */
    Answer assignment(AttemptId id) {
        return switch (id.kind()) {
            case MAP -> new Answer.RunMap(id, submit.flags(), submit.spec(),
                submit.spec().plan().isPresent() ? PLANNED : submit.splits().get(id.task()));
            case REDUCE -> new Answer.RunReduce(id, submit.flags(), submit.spec(), runs(id.task()));
        };
    }

    /** How much the job reads. */
    InputSize input() {
        return submit.spec().plan().map(StoredPlan::input).orElseGet(() -> new InputSize(
            (int) submit.splits().stream().filter(split -> split.from() == 0).count(),
            submit.splits().stream().mapToLong(Split::length).sum()));
    }

    /** What the reduces wrote, or the maps of a job without reduces. */
    List<OutputFile> outputs() {
        final List<OutputFile> outputs = new ArrayList<>();
        for (final Task task : (submit.isMapOnly() ? maps : reduces).tasks()) {
            task.result().ifPresent(done -> outputs.addAll(switch (done) {
                case Request.MapDone map -> List.of(map.asOutput());
                case Request.ReduceDone reduce -> reduce.outputs();
            }));
        }
        return outputs;
    }

    long digest() {
        return Mix.of(Mix.of(id(), Mix.of(submit.spec().bytes())), Mix.of(Mix.of(maps.digest(), reduces.digest()),
            Mix.of(Mix.of(losses, EndedCodec.code(ended)), Mix.of(message))));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JobState same && submit.equals(same.submit) && maps.equals(same.maps)
            && reduces.equals(same.reduces) && losses == same.losses && ended == same.ended
            && message.equals(same.message);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(digest());
    }

    /** One from each map: all are done when reduces are handed out. */
    private List<Run> runs(int reduce) {
        final List<Run> runs = new ArrayList<>(maps.count());
        for (final Task map : maps.tasks()) {
            if (!(map.result().orElse(null) instanceof Request.MapDone done)) {
                throw new IllegalStateException("reduce " + reduce + " is handed out and a map is not done");
            }
            runs.add(done.runs().get(submit.spec().isIndexed() ? 0 : reduce));
        }
        return runs;
    }
}
