package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.balsa.mapreduce.data.OutputFolder;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.Trees;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.util.TaskCompletionListener;

/** Where a task of ours runs inside a task of Spark's: its files, and how it hears that it is to stop. */
final class TaskPlace implements TaskControl {
    private final TaskContext context = TaskContext.get();
    private final SentJob job;
    private final OutputFolder out;
    private final JobSpec spec;

    /** Makes a directory for the task's files; it is removed when Spark's task has ended, whichever way. */
    @SuppressWarnings("deprecation") // cpus() is what all releases of Spark 4 have
    TaskPlace(SentJob job) throws IOException {
        this.job = job;
        final SparkEnv executor = SparkEnv.get();
        // Beside Spark's own spills: it knows spark.local.dir, SPARK_LOCAL_DIRS and the folders of cluster managers.
        final Path directory = JobFiles.makeWorkDir(
            executor.blockManager().diskBlockManager().createTempLocalBlock()._2().toPath().toAbsolutePath());
        context.addTaskCompletionListener((TaskCompletionListener) ended -> remove(directory));
        final JobSpec sent = JobSpec.decode(job.spec());
        out = job.storage().folder(sent.outDir());
        spec = job.bundle().open(sent).withWorkDir(directory.toString()).withOutDir(directory.resolve("out").toString())
            .withTaskMemory(sent.fitsMemory() ? ExecutorMemory.ofTask(executor.conf(), context.cpus())
                : sent.taskMemory());
    }

    /** The job, with all its files here but the input. */
    JobSpec spec() {
        return spec;
    }

    /** Unique among all attempts of all tasks of the application. */
    int attempt() {
        return (int) context.taskAttemptId();
    }

    int partition() {
        return context.partitionId();
    }

    /** Copies what the task has written here to the job's output folder, and returns what the driver must rename. */
    List<OutputFile> upload(List<OutputFile> outputs) throws TaskFailed {
        final List<OutputFile> uploaded = new ArrayList<>();
        for (final OutputFile output : outputs) {
            try {
                uploaded.add(new OutputFile(output.name(),
                    Staging.upload(Path.of(spec.outDir(), output.temporary()), out, job.id()), output.bytes()));
            } catch (final IOException e) {
                throw new TaskFailed("output " + out.locate(output.name()) + " cannot be written from executor "
                    + SparkEnv.get().executorId() + ": " + Reason.of(e)
                    + "; give a URI or a folder that all executors can write to", e);
            }
        }
        return uploaded;
    }

    /** Returns a failure that the driver can read: it lacks the classes of the job's jars, and would drop it whole. */
    TaskException forDriver(TaskException failure) {
        return failure instanceof TaskFailed failed && !spec.jars().isEmpty()
            ? new TaskFailed(failed.getMessage(), failed.details(), null) : failure;
    }

    @Override
    public void progress() {
        // Spark does not ask.
    }

    @Override
    public boolean cancelled() {
        return context.isInterrupted();
    }

    @Override
    public <T> T blocking(Callable<T> call) throws Exception {
        return call.call();
    }

    /** A failure here would fail a task that has done its work. */
    private static void remove(Path directory) {
        try {
            Trees.delete(directory);
        } catch (final IOException e) {
            GuardedLogger.of(TaskPlace.class).log(System.Logger.Level.WARNING,
                directory + " is left until the executor stops: " + Reason.of(e));
        }
    }
}
