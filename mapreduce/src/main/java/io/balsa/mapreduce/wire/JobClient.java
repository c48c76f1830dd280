package io.balsa.mapreduce.wire;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.data.EarlierResults;
import io.balsa.mapreduce.data.JobFolder;
import io.balsa.mapreduce.data.OutputFolder;
import io.balsa.mapreduce.data.SubmittedFolder;
import io.balsa.mapreduce.data.Warnings;
import io.balsa.mapreduce.data.input.InputFiles;
import io.balsa.mapreduce.data.input.InputPlan;
import io.balsa.mapreduce.internal.JobSpec;

/** What a client does with jobs. Each call waits for its answer; any thread. */
public final class JobClient {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Coordination coordination;

    public JobClient(Coordination coordination) {
        this.coordination = coordination;
    }

    /**
     * Submits a job. Its input is cut here and now.
     *
     * @param id drawn for this job: submitted under it again it is still one job
     * @throws InvalidJobException    when it cannot be run as it is, one line
     * @throws CoordinatorUnavailable when nobody answers
     */
    public void submit(long id, JobSpec spec) {
        final SubmittedFolder folder = new SubmittedFolder(spec, id);
        boolean refused = true;
        boolean sent = false;
        try {
            requireFolder(spec);
            final OutputFolder out = OutputFolder.of(Path.of(spec.outDir()));
            final InputPlan plan;
            try {
                EarlierResults.refuse(out, spec);
                plan = InputPlan.of(spec, folder.path(), InputFiles.LOCAL);
                EarlierResults.check(out, plan);
            } catch (InvalidJobException e) {
                if (EarlierResults.isTaken(out, spec) && isKnown(id)) { // the result may be its own
                    refused = false;
                    return;
                }
                throw e;
            }
            if (!coordination.timeout().isZero()) {
                ask(new Request.Look(id)); // any answer will do: nothing is written for a service that is not there
            }
            sent = true;
            new Submission(id, plan, folder, this::ask).send(!coordination.timeout().isZero());
            refused = false;
        } catch (CoordinatorUnavailable e) {
            if (!sent) {
                throw e;
            }
            refused = false; // the job may run by now
            final Path work = folder.path();
            throw new CoordinatorUnavailable(e.getMessage() + " (job " + JobId.format(id) + " may have started, or may"
                + " yet start, so give a new job another --out" + (Files.exists(work)
                    ? "; its files are in " + work + ": remove them if no coordinator knows it)" : ")"));
        } finally {
            if (refused) {
                JobFolder.removeAtLast(spec, id); // its plan, and its copies of jars and pipes
                folder.removeIfEmpty();
            }
        }
    }

    /**
     * Submits a job as {@link #submit} does, and may be told to stop while it reads the input.
     *
     * @throws InterruptedException when the calling thread was interrupted; there is no such job
     */
    public void submitInterruptibly(long id, JobSpec spec) throws InterruptedException {
        try {
            submit(id, spec);
        } catch (InvalidJobException e) {
            if (Thread.interrupted()) { // which closes the file that is read
                throw (InterruptedException) new InterruptedException(e.getMessage()).initCause(e);
            }
            throw e;
        }
    }

    /**
     * Asks how one job is.
     *
     * @throws InvalidJobException when there is no such job
     */
    public JobStatus look(long job) {
        return seen(ask(new Request.Look(job))).jobs().get(0);
    }

    /** All jobs that the service remembers, oldest first. */
    public List<JobStatus> lookAtAll() {
        return lookAtService().jobs();
    }

    /** Returns all jobs and the workers. */
    public Answer.Seen lookAtService() {
        return seen(ask(new Request.Look(0)));
    }

    /**
     * Gives a job up.
     *
     * @throws InvalidJobException when it cannot be cancelled, one line
     */
    public void cancel(long job) {
        if (ask(new Request.Cancel(job)) instanceof Answer.Refused(String why)) {
            throw new InvalidJobException(why);
        }
    }

    /**
     * Waits until a job has ended.
     *
     * @param watch told of how it is several times a second
     * @return how it ended
     * @throws InterruptedException when the calling thread was interrupted; the job goes on
     */
    public JobStatus await(long job, Consumer<JobStatus> watch) throws InterruptedException {
        final Set<String> told = new HashSet<>(); // the few kinds of waits, without the details behind a colon
        while (true) {
            final JobStatus status = look(job);
            if (status.ended() == Ended.RUNNING && !status.message().isEmpty()
                && told.add(status.message().split(":", 2)[0])) {
                Warnings.log(List.of("job " + status.name() + " " + status.message()));
            }
            watch.accept(status);
            if (status.ended() != Ended.RUNNING) {
                return status;
            }
            LockSupport.parkNanos(this, LOOK_NS);
            if (Thread.interrupted()) {
                throw new InterruptedException("told to wait no longer for job " + JobId.format(job));
            }
        }
    }

    private boolean isKnown(long job) {
        return ask(new Request.Look(job)) instanceof Answer.Seen;
    }

    /** Tasks make it where it is missing; where they cannot, each would fail for a reason that tells less. */
    private static void requireFolder(JobSpec spec) {
        final Path outDir = Path.of(spec.outDir()).toAbsolutePath();
        Path there = outDir;
        while (there.getParent() != null && !Files.exists(there)) {
            there = there.getParent();
        }
        require(Files.isDirectory(there), "output " + outDir + " cannot be made: " + there
            + " is no folder; choose another place");
    }

    private Answer ask(Request request) {
        try {
            return AnswerWait.join(coordination.ask(request), coordination.timeout());
        } catch (CompletionException e) {
            if (e.getCause() instanceof CoordinatorUnavailable unavailable) {
                throw new CoordinatorUnavailable(unavailable.getMessage());
            }
            throw e;
        }
    }

    private static Answer.Seen seen(Answer answer) {
        return switch (answer) {
            case Answer.Seen seen -> seen;
            case Answer.Refused refused -> throw new InvalidJobException(refused.message());
            default -> throw new IllegalStateException("asked how a job is and was answered " + answer);
        };
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new InvalidJobException(otherwise);
        }
    }
}
