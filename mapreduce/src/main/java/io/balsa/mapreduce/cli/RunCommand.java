package io.balsa.mapreduce.cli;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.internal.Engine;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.worker.Capacity;
import io.balsa.mapreduce.worker.LocalRun;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one job here and now. */
@Command(name = "run", description = "Runs a job and waits for its end.")
final class RunCommand implements Callable<Integer> {
    /** The engine that is used where none is named. */
    static final String LOCAL = "local";

    @Mixin
    private JobOptions job;

    @Option(names = "--workers", paramLabel = "N",
        description = "how many tasks run at a time, or with --processes how many processes (default: one for each "
            + "processor, as far as they fit the memory)")
    private Integer workers;

    @Option(names = "--processes", description = "run tasks in processes of their own, one at a time in each")
    private boolean processes;

    @Option(names = "--engine", defaultValue = LOCAL, paramLabel = "NAME",
        description = "what runs the job: local, or spark, which needs SPARK_HOME (default: ${DEFAULT-VALUE})")
    private String engine;

    @Option(names = "--master", paramLabel = "URL", description = "Spark's master (default: local, with a thread "
        + "for each processor, as far as they fit the heap)")
    private String master;

    @Option(names = "--conf", paramLabel = "NAME=VALUE", description = "a setting of Spark's; may be repeated")
    private Map<String, String> conf = new LinkedHashMap<>();

    @Override
    public Integer call() {
        return engine.equals(LOCAL) ? runHere() : JobLog.keepingOwnLines(() -> runOn(EngineRun.find(engine)));
    }

    private int runOn(Engine other) {
        JobOptions.refuse("--workers", workers != null);
        JobOptions.refuse("--processes", processes);
        job.refuseForOtherEngines();
        final Map<String, String> settings = engineSettings();
        final UntilSignal untilSignal = new UntilSignal();
        try (FetchedJars fetched = new FetchedJars(other, settings); HeldJars jars = job.holdJars(fetched::local)) {
            return EngineRun.run(other, job.specForOtherEngines(jars), settings);
        } catch (InterruptedException e) {
            return cancelled();
        } finally {
            untilSignal.close();
        }
    }

    /** Returns what the options ask of Spark. It wins over Spark's files, even where it equals a default. */
    Map<String, String> engineSettings() {
        final Map<String, String> settings = new LinkedHashMap<>(conf);
        if (master != null) {
            settings.put("spark.master", master);
        }
        job.maxAttempts().ifPresent(attempts -> settings.putIfAbsent("spark.task.maxFailures", attempts.toString()));
        return settings;
    }

    private int runHere() {
        if (master != null || !conf.isEmpty()) {
            throw new IllegalArgumentException("--master and --conf are Spark's; add --engine spark");
        }
        final Capacity capacity = Capacity.ofThisProcess();
        try (HeldJars jars = job.holdJars()) {
            final JobSpec spec = spec(capacity, jars).requireLocal();
            final int slots = workers == null ? defaultSlots(capacity, spec) : workers;
            job.warnOfHeap(processes ? 1 : slots, spec, processes ? job.heapBytes() : job.heapBytes(capacity));
            final UntilSignal untilSignal = new UntilSignal();
            try {
                return run(spec, slots);
            } finally {
                untilSignal.close();
            }
        }
    }

    private JobSpec spec(Capacity capacity, HeldJars jars) {
        if (processes) {
            return job.spec(1, jars);
        }
        return workers == null ? job.spec(job.sharers(capacity), jars) : job.spec(workers, capacity, jars);
    }

    private int defaultSlots(Capacity capacity, JobSpec spec) {
        if (processes) {
            return capacity.slotsWithin(ProcessRun.fitting(job.heapBytes()));
        }
        final int fitting = capacity.slots(spec.taskMemory());
        return job.hasMemory() ? Math.min(fitting, job.sharers(capacity)) : fitting;
    }

    private int run(JobSpec spec, int slots) {
        final ProgressBar bar = ProgressBar.onTerminal();
        try {
            return Ending.tell(processes ? ProcessRun.run(spec, slots, job.heap(), bar)
                : LocalRun.run(spec, new Tasks(), TaskThreads.virtual(slots), bar).status());
        } catch (InterruptedException e) {
            return cancelled();
        }
    }

    private static int cancelled() {
        Main.say("told to stop: the job is cancelled, and what it wrote is removed");
        return ExitStatus.NEGATIVE;
    }
}
