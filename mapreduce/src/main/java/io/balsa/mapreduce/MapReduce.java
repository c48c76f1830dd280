package io.balsa.mapreduce;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.function.Consumer;

import io.balsa.mapreduce.code.ContextLoader;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.data.MemoryRun;
import io.balsa.mapreduce.data.SequentialRun;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.data.Warnings;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.worker.Capacity;
import io.balsa.mapreduce.worker.LocalRun;
import io.balsa.raft.shared.ThreadGuard;

/** Runs jobs in this process. Each call returns when the job has ended; any number may run at the same time. */
public final class MapReduce {
    private MapReduce() {
    }

    /**
     * Runs a job on one platform thread for each processor, and publishes its outputs. It takes fewer threads where
     * the heap has less than about 128 MiB, or twice the {@link Job#taskMemory}, for each.
     *
     * @throws InvalidJobException  if the job cannot run as it is described
     * @throws JobFailedException   if a task failed as often as the job allows; nothing was published
     * @throws InterruptedException if the calling thread was interrupted; the job's tasks have ended
     */
    public static JobResult run(Job job) throws JobFailedException, InterruptedException {
        return run(job, status -> {});
    }

    /**
     * Runs a job on the threads of {@link #run(Job)}, and reports its progress.
     *
     * @param watch told several times a second, on a thread of its own, and at last how the job ended
     * @throws InvalidJobException  if the job cannot run as it is described
     * @throws JobFailedException   if a task failed as often as the job allows; nothing was published
     * @throws InterruptedException if the calling thread was interrupted; the job's tasks have ended
     */
    public static JobResult run(Job job, Consumer<JobStatus> watch) throws JobFailedException, InterruptedException {
        try (HeldJars jars = job.holdJars()) {
            final JobSpec spec = job.spec(jars.paths()).requireLocal();
            return run(spec, TaskThreads.platform(Capacity.ofThisProcess().slots(spec.taskMemory())), watch);
        } catch (IllegalArgumentException e) {
            throw unlessFullHeap(e);
        }
    }

    /** Runs a job on the given threads, and publishes its outputs. */
    public static JobResult run(Job job, TaskThreads threads) throws JobFailedException, InterruptedException {
        return run(job, threads, status -> {});
    }

    /** Runs a job on the given threads, and reports its progress. */
    public static JobResult run(Job job, TaskThreads threads, Consumer<JobStatus> watch)
        throws JobFailedException, InterruptedException {
        try (HeldJars jars = job.holdJars()) {
            return run(job.spec(jars.paths()).requireLocal(), threads, watch);
        } catch (IllegalArgumentException e) {
            throw unlessFullHeap(e);
        }
    }

    private static JobResult run(JobSpec spec, TaskThreads threads, Consumer<JobStatus> watch)
        throws JobFailedException, InterruptedException {
        final LocalRun.End end = LocalRun.run(spec, new Tasks(), threads, watch);
        final JobStatus status = end.status();
        Warnings.log(status.warnings());
        if (status.ended() != Ended.DONE) {
            throw new JobFailedException(status.message(), end.cause().orElse(null));
        }
        return new JobResult(end.outputs().stream().map(output -> Path.of(spec.outDir(), output.name())).toList(),
            status.counters(), status.map().recordsIn(), status.map().recordsOut(), end.skipped(),
            status.warnings(), status.input().files(), status.input().bytes());
    }

    /**
     * Runs a job whose pairs are numbers that combine, without a file between map and reduce: for jobs whose different
     * keys fit into memory. The lines of all reduce tasks go to {@code output} in the order of tasks.
     *
     * @throws InvalidJobException  if the job has no {@link LongCombiner}, or cannot run as it is described
     * @throws JobFailedException   if the job's code threw, or its keys do not fit into the job's task memory
     * @throws InterruptedException if the calling thread was interrupted; the job's tasks have ended
     */
    @SuppressWarnings("try") // the context is only to be closed
    public static JobResult runInMemory(Job job, OutputStream output) throws JobFailedException, InterruptedException {
        try (HeldJars jars = job.holdJars(); ContextLoader context = new ContextLoader(jars.loader())) {
            final JobSpec spec = withReduces(job, jars);
            final Capacity capacity = Capacity.ofThisProcess();
            // Each thread has a table, so a single one could fill up with keys that fit into two.
            return new MemoryRun(spec, capacity.slotsWithin(capacity.slots(spec.taskMemory()))).run(output);
        } catch (IllegalArgumentException e) {
            throw unlessFullHeap(e);
        }
    }

    /**
     * Runs a job in the simplest way there is: one record after the other, every pair in memory, no combiner. What the
     * others must agree with, byte for byte.
     *
     * @throws InvalidJobException if the job cannot run as it is described
     * @throws JobFailedException  if the job's code threw
     */
    @SuppressWarnings("try") // the context is only to be closed
    public static JobResult runSequentially(Job job) throws JobFailedException {
        try (HeldJars jars = job.holdJars(); ContextLoader context = new ContextLoader(jars.loader())) {
            return new SequentialRun(withReduces(job, jars)).run();
        } catch (IllegalArgumentException e) {
            throw unlessFullHeap(e);
        }
    }

    /** Returns {@code thrown}, or throws the error that it hides, for which the caller must not blame the job. */
    static IllegalArgumentException unlessFullHeap(IllegalArgumentException thrown) {
        if (ThreadGuard.unmask(thrown) instanceof OutOfMemoryError error) {
            throw error;
        }
        return thrown;
    }

    /** The outputs of a map-only job are those of its map tasks, which only {@link #run(Job)} has. */
    private static JobSpec withReduces(Job job, HeldJars jars) {
        final JobSpec spec = job.spec(jars.paths()).requireLocal();
        if (spec.reduces() == 0) {
            throw new InvalidJobException("job " + spec.name() + " has no reduces; run it with MapReduce.run");
        }
        return spec;
    }
}
