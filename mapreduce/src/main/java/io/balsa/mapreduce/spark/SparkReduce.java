package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.data.segment.RunWriter;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.ReduceResult;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.TaskException;
import org.apache.spark.api.java.function.FlatMapFunction;
import scala.Tuple2;

/** Runs a reduce task as the local engine does, over the pairs of one partition as one run. */
final class SparkReduce implements FlatMapFunction<Iterator<Tuple2<byte[], byte[]>>, byte[]> {
    private static final long serialVersionUID = 1;

    private final SentJob job;

    SparkReduce(SentJob job) {
        this.job = job;
    }

    /** Returns one {@link TaskReport}: this task's, and those of the map tasks that came with its pairs. */
    @Override
    public Iterator<byte[]> call(Iterator<Tuple2<byte[], byte[]>> pairs) throws IOException, TaskException {
        final TaskPlace place = new TaskPlace(job);
        final JobSpec spec = place.spec();
        final Path directory = JobFiles.makeWorkDir(spec, job.id());
        final int reduce = place.partition();
        final List<TaskReport> reports = new ArrayList<>();
        final Run run;
        try (RunWriter writer = new RunWriter(directory, 0, reduce, 0)) {
            while (pairs.hasNext()) {
                final byte[] pair = pairs.next()._1();
                if (ShuffledPair.kind(pair) == ShuffledPair.REPORT) {
                    reports.add(TaskReport.decode(pair, ShuffledPair.KEY));
                } else {
                    writer.append(pair, ShuffledPair.KEY, ShuffledPair.keyLength(pair), ShuffledPair.valueLength(pair));
                }
            }
            run = writer.finish();
        }
        final ReduceTask task =
            new ReduceTask(job.id(), reduce, place.attempt(), List.of(run), spec, false, job.maps());
        final ReduceResult result;
        try {
            result = new Tasks().runReduce(task, place);
        } catch (final TaskException e) {
            throw place.forDriver(e);
        }
        reports.add(new TaskReport(place.upload(result.outputs()), result.sums().counters(), 0, 0));
        return List.of(TaskReport.sum(reports).encode()).iterator();
    }
}
