package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.data.segment.RunPairs;
import io.balsa.mapreduce.task.MapInput;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.TaskException;
import org.apache.spark.api.java.function.PairFlatMapFunction;
import scala.Tuple2;

/** Runs a map task as the local engine does, combined and in bounded memory, and gives its runs to Spark's shuffle. */
final class SparkMap implements PairFlatMapFunction<Tuple2<Integer, byte[]>, byte[], byte[]> {
    private static final long serialVersionUID = 1;
    private static final byte[] NOTHING = {};

    private final SentJob job;

    SparkMap(SentJob job) {
        this.job = job;
    }

    @Override
    public Iterator<Tuple2<byte[], byte[]>> call(Tuple2<Integer, byte[]> element) throws IOException, TaskException {
        final TaskPlace place = new TaskPlace(job);
        final MapTask task = task(element, place);
        return new Pairs(task, run(task, place));
    }

    /** Runs a map of a job without reduces, uploads its output, and returns its {@link TaskReport}. */
    byte[] writeOutput(Tuple2<Integer, byte[]> element) throws IOException, TaskException {
        final TaskPlace place = new TaskPlace(job);
        final MapTask task = task(element, place);
        final MapResult result = run(task, place);
        return report(place.upload(List.of(result.runs().getFirst().asOutput(job.id(), task.map()))), result);
    }

    private MapTask task(Tuple2<Integer, byte[]> element, TaskPlace place) throws IOException {
        return new MapTask(job.id(), element._1(), place.attempt(), MapInput.decode(element._2()), place.spec(),
            false, job.maps());
    }

    private MapResult run(MapTask task, TaskPlace place) throws TaskException {
        try {
            return new Tasks(job.storage()).runMap(task, place);
        } catch (final TaskException e) {
            throw place.forDriver(e);
        }
    }

    private static byte[] report(List<OutputFile> outputs, MapResult result) throws IOException {
        return new TaskReport(outputs, result.sums().counters(), result.sums().recordsIn(), result.sums().recordsOut())
            .encode();
    }

    /** The pairs of all runs, one after the other, with the task's report before them. */
    private static final class Pairs implements Iterator<Tuple2<byte[], byte[]>> {
        private final MapTask task;
        private final List<Run> runs;
        private int reduce = -1;
        private RunPairs run;
        private long number;
        private byte[] ahead;

        Pairs(MapTask task, MapResult result) throws IOException {
            this.task = task;
            runs = result.runs();
            ahead = ShuffledPair.of(0, ShuffledPair.REPORT, task.map(), 0, NOTHING, report(List.of(), result));
        }

        @Override
        public boolean hasNext() {
            return ahead != null;
        }

        @Override
        public Tuple2<byte[], byte[]> next() {
            if (ahead == null) {
                throw new NoSuchElementException("all pairs were read");
            }
            final byte[] pair = ahead;
            try {
                ahead = read();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            return new Tuple2<>(pair, NOTHING);
        }

        private byte[] read() throws IOException {
            while (true) {
                if (run != null) {
                    if (run.next()) {
                        return ShuffledPair.of(reduce, ShuffledPair.PAIR, task.map(), number++, run.key(), run.value());
                    }
                    run.close();
                    run = null;
                }
                if (++reduce >= runs.size()) {
                    return null;
                }
                final Run next = runs.get(reduce);
                if (next.bytes() > 0) {
                    run = new RunPairs(task.run(reduce), next);
                }
            }
        }
    }
}
