package io.balsa.mapreduce.cli;

import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.JobResult;
import io.balsa.mapreduce.data.EarlierResults;
import io.balsa.mapreduce.data.OutputFolder;
import io.balsa.mapreduce.internal.Engine;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.spi.RaftException;

/** A job on another engine than this program's own. */
final class EngineRun {
    private EngineRun() {
    }

    /** @throws IllegalArgumentException if there is none of this name */
    static Engine find(String name) {
        return ServiceLoader.load(Engine.class).stream().map(ServiceLoader.Provider::get)
            .filter(engine -> engine.name().equals(name)).findFirst()
            .orElseThrow(() -> new IllegalArgumentException("--engine: there is no " + name + "; there are "
                + RunCommand.LOCAL + ServiceLoader.load(Engine.class).stream().map(ServiceLoader.Provider::get)
                    .map(engine -> ", " + engine.name()).collect(Collectors.joining())));
    }

    static int run(Engine engine, JobSpec spec, Map<String, String> settings) throws InterruptedException {
        engine.missing().ifPresent(what -> {
            throw new RaftException(what);
        });
        if (Locations.isLocal(spec.outDir())) {
            EarlierResults.refuse(OutputFolder.of(Path.of(spec.outDir())), spec);
        }
        final long start = System.nanoTime();
        try {
            final JobResult result = engine.run(spec, settings);
            Main.say("job " + spec.name() + " is done on " + engine.name() + " in "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) / 1000.0 + " s: "
                + Ending.read(result.inputFiles(), result.inputBytes()) + Ending.count(result.recordsOut(), "pair")
                + ", " + Ending.count(result.outputs().size(), "output"));
            Ending.tell(result.counters());
            return ExitStatus.OK;
        } catch (final JobFailedException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof TaskFailed failed) {
                    failed.details().lines().map(Printable::line).forEach(System.err::println);
                }
            }
            Main.say("job " + spec.name() + " has failed on " + engine.name() + ": "
                + Ending.withMemoryOption(String.valueOf(e.getMessage()),
                    spec.fitsMemory() ? "spark.executor.memory (--memory for a local master)" : "Job.taskMemory"));
            return ExitStatus.NEGATIVE;
        }
    }
}
