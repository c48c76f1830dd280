package io.balsa.mapreduce.data.map;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.mapreduce.Partitioner;
import io.balsa.mapreduce.data.input.InputFiles;
import io.balsa.mapreduce.data.input.SplitReader;
import io.balsa.mapreduce.data.scope.Ending;
import io.balsa.mapreduce.data.scope.Partitions;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.data.scope.TaskScope;
import io.balsa.mapreduce.internal.JobCode;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.MapWarning;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.SkippedRecord;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;

/** One attempt of a map task. */
public final class MapRun {
    private final MapTask task;
    private final JobSpec spec;
    private final TaskScope scope;
    private final Mapping mapping;
    private final Path directory;

    public MapRun(MapTask task, InputFiles files, TaskControl control) {
        this.task = task;
        spec = task.spec();
        scope = new TaskScope("map " + task.map() + " of job " + spec.name(), spec, control);
        mapping = new Mapping(spec, files, control, scope);
        directory = JobFiles.workDir(spec, task.jobId());
    }

    /**
     * Runs the attempt.
     *
     * @param placing gets the task's partitions before the first record, if the job has reduces
     */
    public MapResult run(JobCode code, Consumer<Partitions> placing) throws TaskException {
        boolean done = false;
        try {
            scope.progress();
            JobFiles.makeWorkDir(spec, task.jobId());
            final MapResult result = spec.reduces() == 0 ? mapToOutput(code) : map(code, placing);
            done = true;
            return result;
        } catch (final Ending e) {
            throw e.end();
        } catch (final TaskException e) {
            throw e;
        } catch (final Exception | OutOfMemoryError | StackOverflowError | LinkageError | AssertionError e) {
            throw scope.crashed(e);
        } finally {
            if (!done) {
                removeRuns();
            }
        }
    }

    private MapResult map(JobCode code, Consumer<Partitions> placing) throws Exception {
        final Partitioner partitioner = code.partitioner();
        partitioner.open(scope);
        final Partitions partitions = new Partitions(partitioner, spec.reduces());
        placing.accept(partitions);
        try (MapStore store = new MapStore(task, code, partitions,
            spec.taskMemory() - SplitReader.memoryOf(spec), directory)) {
            final MapSink sink = new MapSink(scope, store, code.hasNumbers());
            mapping.run(task.input(), code, sink);
            return result(store.finish(), sink);
        }
    }

    private MapResult mapToOutput(JobCode code) throws Exception {
        try (DirectOutput output = new DirectOutput(task, code, scope)) {
            final MapSink sink = new MapSink(scope, output, code.hasNumbers());
            mapping.run(task.input(), code, sink);
            return result(scope.blocking(output::finish), sink);
        }
    }

    private MapResult result(List<Run> runs, MapSink sink) {
        final List<SkippedRecord> skipped = mapping.skipped();
        final Stream<String> examples = Stream.concat(warning().map(MapWarning::example).stream(),
            skipped.stream().limit(Sums.MAX_EXAMPLES).map(SkippedRecord::toString));
        return new MapResult(runs, new Sums(mapping.recordsIn(), sink.emitted(), skipped.size(), examples.toList(),
            scope.counters()), skipped);
    }

    /** Coordinators that take indexed runs know no splits, and older ones expect the text alone. */
    private Optional<MapWarning> warning() {
        return mapping.warnings().entrySet().stream().findFirst().map(first -> new MapWarning(first.getValue(),
            task.indexed() ? first.getKey() : "", mapping.warnings().size() - 1));
    }

    private void removeRuns() throws TaskException {
        try {
            for (int reduce = 0; reduce < (task.indexed() || spec.reduces() == 0 ? 1 : spec.reduces()); reduce++) {
                Files.deleteIfExists(task.run(reduce));
            }
        } catch (final IOException e) {
            throw scope.failed("what it wrote cannot be removed: " + Reason.of(e), e);
        }
    }
}
