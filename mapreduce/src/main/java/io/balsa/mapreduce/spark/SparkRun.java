package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.data.EarlierResults;
import io.balsa.mapreduce.data.OutputFolder;
import io.balsa.mapreduce.data.Replacement;
import io.balsa.mapreduce.data.input.InputPlan;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.internal.JobCode;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.mapreduce.task.CounterLimit;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Trees;
import org.apache.spark.SparkFiles;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import scala.Tuple2;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.ClassTag;

/** Drives one job: plans its input, sends its files, has Spark run its tasks, and publishes their outputs. */
final class SparkRun {
    private final JavaSparkContext context;
    private final long jobId;
    private final JobSpec spec;
    private final Storage storage;
    private final OutputFolder out;
    /** On the driver, for inputs that can be read only once. */
    private final Path kept;

    SparkRun(JobSpec job, long jobId, JavaSparkContext context) {
        this.context = context;
        this.jobId = jobId;
        spec = job.withWorkDir(Path.of(SparkFiles.get("balsa-kept")).toAbsolutePath().normalize().toString());
        storage = new Storage(RemoteFiles.source().of(context));
        out = storage.folder(spec.outDir());
        kept = JobFiles.workDir(spec, jobId);
    }

    JobResult run() throws JobFailedException, InterruptedException {
        try {
            final CounterLimit limit = CounterLimit.of(spec);
            EarlierResults.refuse(out, spec);
            final Bundle bundle = sendFiles();
            final InputPlan plan = InputPlan.of(spec, kept, storage);
            EarlierResults.check(out, plan);
            try (Staging staging = stage()) {
                final SentJob sent = new SentJob(jobId, plan.spec().encode(), plan.maps().size(), bundle, storage);
                final TaskReport all = runTasks(sent, maps(plan, staging));
                limit.require(all.counters());
                publish(staging, all);
                return result(plan, all);
            }
        } catch (final IOException e) {
            requireNoInterrupt(e);
            throw new JobFailedException("job " + spec.name() + " cannot be sent to Spark: " + Reason.of(e), e);
        } catch (final InvalidJobException e) {
            requireNoInterrupt(e);
            throw e;
        } finally {
            Trees.deleteQuietly(kept);
        }
    }

    /** An interrupt closes the file that is being read, which then looks like a fault of that file. */
    private void requireNoInterrupt(Exception failure) throws InterruptedException {
        if (Thread.interrupted()) {
            throw stopped(failure);
        }
    }

    private InterruptedException stopped(Exception cause) {
        return (InterruptedException) new InterruptedException("job " + spec.name() + " was told to stop")
            .initCause(cause);
    }

    private Bundle sendFiles() throws IOException {
        final Bundle bundle = Bundle.send(spec, storage, context);
        if (!spec.jars().stream().allMatch(Locations::isLocal)) {
            JobCode.load(bundle.open(spec)).close(); // Job.spec could not check these classes
        } else if (context.isLocal()) {
            HeldJars.share(spec.jars(), bundle.open(spec).jars());
        }
        return bundle;
    }

    private Staging stage() {
        try {
            return new Staging(out, jobId);
        } catch (final IOException e) {
            throw new InvalidJobException("output " + spec.outDir() + " cannot be used: " + Reason.of(e), e);
        }
    }

    /** Returns each map's number and input in a partition of its own, which prefers the hosts of that input. */
    private JavaRDD<Tuple2<Integer, byte[]>> maps(InputPlan plan, Staging staging) throws IOException {
        final List<Tuple2<Tuple2<Integer, byte[]>, Seq<String>>> maps = new ArrayList<>();
        for (final MapInput planned : plan.maps()) {
            final List<Split> splits = new ArrayList<>();
            for (final Split split : planned.splits()) {
                // Executors cannot see the driver's copy of a pipe. The copy that they read needs no stamp.
                splits.add(!split.file().startsWith(kept + "/") ? split
                    : new Split(staging.share(Path.of(split.file())), split.from(), split.to()));
            }
            maps.add(new Tuple2<>(new Tuple2<>(maps.size(), new MapInput(splits).encode()),
                CollectionConverters.asScala(storage.hosts(splits.getFirst())).toSeq()));
        }
        final ClassTag<Tuple2<Integer, byte[]>> type = ClassTag.apply(Tuple2.class);
        return context.sc().makeRDD(CollectionConverters.asScala(maps).toSeq(), type).toJavaRDD();
    }

    private TaskReport runTasks(SentJob job, JavaRDD<Tuple2<Integer, byte[]>> maps)
        throws JobFailedException, InterruptedException {
        final String group = "balsa-" + Long.toHexString(jobId);
        context.setJobGroup(group, "job " + spec.name(), true);
        try {
            final List<TaskReport> reports = new ArrayList<>();
            for (final byte[] report : tasks(job, maps).collect()) {
                reports.add(TaskReport.decode(report, 0));
            }
            return TaskReport.sum(reports);
        } catch (final Exception e) { // Scala throws checked exceptions that it does not declare
            if (e instanceof InterruptedException) {
                if (!context.sc().isStopped()) {
                    context.cancelJobGroup(group);
                }
                throw stopped(e);
            }
            throw new JobFailedException(reason(e), e);
        } finally {
            context.clearJobGroup();
        }
    }

    /** Returns the job's tasks, of which those that write outputs each yield a {@link TaskReport}. */
    private JavaRDD<byte[]> tasks(SentJob job, JavaRDD<Tuple2<Integer, byte[]>> maps) {
        final SparkMap map = new SparkMap(job);
        if (spec.reduces() == 0) {
            return maps.map(map::writeOutput);
        }
        return maps.flatMapToPair(map)
            .repartitionAndSortWithinPartitions(new ShuffledPair.ByPartition(spec.reduces()),
                new ShuffledPair.Order(spec.sortValues()))
            .mapPartitions(new SparkReduce(job));
    }

    /** What a task said, if one did; else the first line of what Spark says. */
    static String reason(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof TaskException) {
                return cause.getMessage();
            }
        }
        return Causes.of(thrown);
    }

    private void publish(Staging staging, TaskReport all) throws JobFailedException {
        try {
            staging.publish(all.outputs(), Replacement.of(spec));
        } catch (final IOException e) {
            throw new JobFailedException("the outputs of job " + spec.name() + " cannot be published: "
                + Causes.of(e), e);
        }
    }

    private JobResult result(InputPlan plan, TaskReport all) {
        final Path folder = Path.of(Locations.isLocal(spec.outDir()) ? spec.outDir() : "");
        return new JobResult(all.outputs().stream().map(output -> folder.resolve(output.name())).toList(),
            all.counters(), all.recordsIn(), all.recordsOut(), List.of(), List.of(), plan.files(), plan.bytes());
    }
}
