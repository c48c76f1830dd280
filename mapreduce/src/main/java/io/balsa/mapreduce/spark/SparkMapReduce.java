package io.balsa.mapreduce.spark;

import java.security.SecureRandom;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.internal.JobSpec;
import org.apache.spark.api.java.JavaSparkContext;

/**
 * Runs a job on Spark. Its map and reduce tasks are the local engine's; Spark's shuffle carries the pairs between them,
 * and Spark decides where tasks run and runs lost ones again. Outputs have the names and the bytes they have locally.
 *
 * <p>A URI is reached through Hadoop, with the context's configuration. A path of an input or of the output must be the
 * same on the driver and on all executors; jars and side files are sent to them.
 * How often a task is tried, and whether late ones are run twice, is set in Spark.
 */
public final class SparkMapReduce {
    private static final SecureRandom JOB_IDS = new SecureRandom();

    private SparkMapReduce() {
    }

    /**
     * Runs a job; returns when its outputs are published. Where they go to a URI, {@link JobResult#outputs} holds their
     * bare names.
     *
     * @throws InvalidJobException  if the job cannot run as it is described, or asks for what this does not do
     * @throws JobFailedException   if a task failed as often as Spark allows; nothing was published
     * @throws InterruptedException if the calling thread was interrupted; Spark was told to stop the job
     */
    public static JobResult run(Job job, JavaSparkContext context) throws JobFailedException, InterruptedException {
        return run(job.hasTaskMemory() ? job.spec() : job.spec().withFittedMemory(), context);
    }

    static JobResult run(JobSpec job, JavaSparkContext context) throws JobFailedException, InterruptedException {
        refuseWhatItDoesNotDo(job);
        return new SparkRun(job, JOB_IDS.nextLong(), context).run();
    }

    /** @throws InvalidJobException which names the option, if the job has one that is not kept on Spark */
    static void refuseWhatItDoesNotDo(JobSpec spec) {
        refuse(spec, spec.maxSkipped() > 0, "skipRecords", "leave it out");
        refuse(spec, spec.backups(), "backups", "set spark.speculation instead");
        // A command times out by itself. Nothing here could end a task in the job's classes.
        final boolean commands = spec.mapperCommand().isPresent() || spec.reducerCommand().isPresent();
        refuse(spec, !commands && spec.taskTimeoutMs() != JobSpec.DEFAULT_TASK_TIMEOUT_MS, "taskTimeout",
            "leave it out, or use commands");
    }

    private static void refuse(JobSpec spec, boolean asked, String option, String instead) {
        if (asked) {
            throw new InvalidJobException("job " + spec.name() + " asks for " + option
                + ", which is not kept on Spark; " + instead);
        }
    }
}
