package io.balsa.mapreduce.worker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.LostMapOutput;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.ReduceResult;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.mapreduce.task.Trace;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.CoordinatorUnavailable;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Claimant;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.shared.FileFailures;

/** Takes one task after the other, on a thread of its own. */
final class Slot {
    /** After a task of its own has failed: where another worker is idle, that one takes it. */
    static final long PAUSE_AFTER_FAILURE_MS = 300;

    private final Worker worker;
    private final Claimant claimant;
    /**
     * Of the claim. It is counted on only when it was given something: copies of a claim may be under way, and one that
     * was given a task may be overtaken by the word that another found none. Asked again, the same number is told.
     */
    private long number = 1;

    Slot(Worker worker, Claimant claimant) {
        this.worker = worker;
        this.claimant = claimant;
    }

    /**
     * Runs tasks until the service ends, or the worker does.
     *
     * @return false if this thread was abandoned, since a task did not end: another one has the slot
     */
    boolean run() throws InterruptedException {
        boolean own = true;
        while (own && worker.takesTasks()) {
            switch (ask(new Request.Claim(claimant, number))) {
                case Answer.RunMap map -> {
                    number++;
                    final JobSpec spec = map.spec().decode();
                    own = execute(running(map.attempt(), map.flags(), spec), control -> runMap(map, spec, control));
                }
                case Answer.RunReduce reduce -> {
                    number++;
                    final JobSpec spec = reduce.spec().decode();
                    own = execute(running(reduce.attempt(), reduce.flags(), spec),
                        control -> runReduce(reduce, spec, control));
                }
                case Answer.Nothing nothing -> {
                    if (nothing.ended()) {
                        worker.end();
                        return true;
                    }
                    Thread.sleep(nothing.pauseMs());
                }
                case Answer.Heard.STALE -> number++; // the task ended before it was heard of
                case Answer other -> throw new IllegalStateException("asked for a task and was answered " + other);
            }
        }
        return own;
    }

    private RunningTask running(AttemptId id, JobFlags flags, JobSpec spec) {
        return new RunningTask(id, nameOf(id) + " of job " + spec.name(), flags, spec, worker.permits(),
            worker.taskClock());
    }

    /** One attempt: what it comes to, as it is reported. */
    @FunctionalInterface
    private interface Work {
        Request.Command run(RunningTask control) throws TaskException;
    }

    /** The attempt counts as running until its report was heard: until then its lease must not run out. */
    private boolean execute(RunningTask control, Work work) throws InterruptedException {
        worker.begin(control);
        try {
            final Optional<Request.Command> report = attempt(control, work);
            if (!control.end()) {
                report.ifPresent(late -> removeFiles(late, control.spec()));
                return false;
            }
            if (report.isPresent()) {
                report(report.get(), control);
            }
            return true;
        } finally {
            worker.finished(control);
        }
    }

    /** A result that no log takes fails its task, which would otherwise run again for ever. */
    private void report(Request.Command report, RunningTask task) throws InterruptedException {
        if (report instanceof Request.Done done && worker.isRemote() && !RequestCodec.fitsLog(done)) {
            removeFiles(report, task.spec());
            report(failed(task, task.name()
                + ": its report is too long for the coordinator; give it fewer counters or named outputs"), task);
            return;
        }
        if (ask(report) == Answer.Heard.STALE) {
            removeFiles(report, task.spec());
        }
        if (report instanceof Request.TaskFailed) {
            Thread.sleep(PAUSE_AFTER_FAILURE_MS);
        }
    }

    /** Returns the report of an abandoned task if it made no progress; one that was cancelled has none. */
    Optional<Request.Command> failureOfAbandoned(RunningTask task) {
        return failure(task, new IllegalStateException("it did not end"));
    }

    private Optional<Request.Command> attempt(RunningTask control, Work work) throws InterruptedException {
        if (!control.awaitRoom(worker.buffers())) {
            return Optional.empty();
        }
        control.begin();
        try {
            final Request.Command done = work.run(control);
            if (!control.cancelled()) {
                return Optional.of(done);
            }
            // The job's code may have taken the interruption for the end of its work: what it wrote may not be whole.
            removeFiles(done, control.spec());
            return failure(control, new IllegalStateException("it was told to end"));
        } catch (TaskException | RuntimeException | Error e) {
            return failure(control, e);
        }
    }

    /** Of what was cancelled nobody wants to hear, except where it was for lack of progress. */
    private Optional<Request.Command> failure(RunningTask control, Throwable e) {
        if (control.cancelled() && control.timedOut().isEmpty()) {
            return Optional.empty();
        }
        // A command tells of its own timeout, with its last lines.
        final boolean byCommand = e instanceof TaskFailed && e.getCause() instanceof TimeoutException;
        final Optional<String> timeout = byCommand ? Optional.empty() : control.timedOut();
        final String report = timeout.map(why -> control.name() + ": " + why).orElseGet(() -> switch (e) {
            case TaskFailed failed -> oneLine(failed.getMessage())
                + DeniedAccess.advice(failed, control.spec(), control.id().job()) + "\n" + failed.details();
            case TaskException ended -> oneLine(ended.getMessage());
            default -> oneLine(control.name() + ": " + e) + "\n" + Trace.of(e);
        });
        return Optional.of(failed(control, report.strip()));
    }

    private Request.TaskFailed failed(RunningTask task, String message) {
        final Request.TaskFailed failed = new Request.TaskFailed(task.id(), claimant.worker(), message).shortened();
        worker.logFailure(task.id(), failed.message());
        return failed;
    }

    private static String oneLine(String message) {
        return String.valueOf(message).lines().findFirst().orElse("no reason was given");
    }

    private static String nameOf(AttemptId id) {
        return (id.kind() == TaskKind.MAP ? "map " : "reduce ") + id.task();
    }

    private Request.Command runMap(Answer.RunMap map, JobSpec spec, RunningTask control) throws TaskException {
        final AttemptId id = map.attempt();
        final MapInput input = input(map, spec, control);
        control.reads(input.describe());
        final int maps = map.spec().plan().map(StoredPlan::maps).orElse(0);
        final MapResult result = worker.tasks().runMap(
            new MapTask(id.job(), id.task(), id.attempt(), input, spec, map.spec().isIndexed(), maps), control);
        return new Request.MapDone(id, result.runs(), result.sums());
    }

    private static MapInput input(Answer.RunMap map, JobSpec spec, RunningTask control) throws TaskFailed {
        final Optional<StoredPlan> plan = map.spec().plan();
        try {
            return plan.isEmpty() ? MapInput.of(map.split())
                : plan.get().read(JobFiles.submittedDir(spec, map.attempt().job()), map.attempt().task());
        } catch (IOException e) {
            if (FileFailures.isOfProcess(e)) {
                throw new TaskFailed(control.name() + ": " + Reason.of(e), e);
            }
            final Optional<String> denied = DeniedAccess.file(e);
            if (denied.isPresent()) {
                throw new TaskFailed(control.name() + ": the list of its inputs is private to another account: "
                    + denied.get() + DeniedAccess.adviceOnWork(), e);
            }
            throw new TaskFailed(control.name() + ": the list of its inputs is lost: " + Reason.of(e)
                + "; submit the job again, with a --work that all workers share", e);
        }
    }

    private Request.Command runReduce(Answer.RunReduce reduce, JobSpec spec, RunningTask control)
        throws TaskException {
        final AttemptId id = reduce.attempt();
        try {
            final ReduceResult result = worker.tasks().runReduce(new ReduceTask(id.job(), id.task(), id.attempt(),
                reduce.runs(), spec, reduce.spec().isIndexed(), reduce.runs().size()), control);
            return new Request.ReduceDone(id, result.outputs(), result.sums());
        } catch (LostMapOutput e) {
            if (!control.cancelled()) { // the files of a job that has ended are gone
                worker.logFailure(id, control.name() + ": " + e.getMessage());
            }
            return new Request.RunLost(id, e.map(), reduce.runs().get(e.map()).attempt(), oneLine(e.getMessage()));
        }
    }

    /** The attempt came too late. Its files bear its own number, so nobody else's go with them. */
    private static void removeFiles(Request.Command report, JobSpec spec) {
        switch (report) {
            case Request.MapDone done when spec.reduces() == 0 ->
                remove(Path.of(spec.outDir(), done.asOutput().temporary()));
            case Request.MapDone done -> {
                final Path folder = JobFiles.workDir(spec, done.attempt().job());
                remove(folder.resolve(JobFiles.indexedRuns(done.attempt().task(), done.attempt().attempt())));
                for (int reduce = 0; reduce < done.runs().size(); reduce++) {
                    remove(folder.resolve(
                        JobFiles.run(done.attempt().task(), reduce, done.attempt().attempt())));
                }
            }
            case Request.ReduceDone done -> {
                for (final OutputFile output : done.outputs()) {
                    remove(Path.of(spec.outDir(), output.temporary()));
                }
            }
            default -> {
                // what failed has removed its files itself
            }
        }
    }

    private static void remove(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            // the coordinator tries again when the job has ended
        }
    }

    private Answer ask(Request request) {
        try {
            return worker.ask(request);
        } catch (CompletionException e) {
            if (e.getCause() instanceof CoordinatorUnavailable unavailable) {
                throw new CoordinatorUnavailable(unavailable.getMessage());
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
