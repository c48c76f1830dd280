package io.balsa.mapreduce.cli;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What to run, on what, and where to. */
final class JobOptions {
    /** Of a process's heap, what the buffers of its tasks may hold; the rest is for everything else. */
    private static final double BUFFERS = 0.375;

    private static final int REDUCES = 10;

    @Parameters(index = "0", paramLabel = "JOB",
        description = "a sample (wc, wc-typed, wc-lab, indexer, grep, sort, top-k, "
            + "inverted-index), or the name of a class that defines a job, in --jar or on the class path")
    private String job;

    @Option(names = "--input", required = true, paramLabel = "GLOB",
        description = "files to read, a folder, or - for standard input; may be repeated")
    private List<String> inputs;

    @Parameters(index = "1..*", paramLabel = "FILE", description = "more files to read, which a shell makes of "
        + "--input *.txt without quotes")
    private List<String> moreInputs = List.of();

    @Option(names = "--encoding", paramLabel = "NAME", description = "the encoding of files without a byte order mark, "
        + "such as windows-1252 (default: UTF-8); none gives the job their bytes as they are")
    private String encoding;

    @Option(names = "--out", required = true, paramLabel = "DIR", description = "where mr-out-0, mr-out-1, ... go")
    private Path out;

    @Option(names = "--reduces", paramLabel = "R",
        description = "how many reduces, and so outputs (default: 10; top-k needs one)")
    private Integer reduces;

    @Option(names = "--jar", paramLabel = "JAR", description = "where to find the job's classes; may be repeated")
    private List<Path> jars = List.of();

    @Option(names = "--memory", defaultValue = "256m", paramLabel = "SIZE", converter = AmountConverters.Size.class,
        description = "heap of each process; the buffers of its tasks share three eighths (default: ${DEFAULT-VALUE})")
    private long memory;

    @Option(names = "--split", paramLabel = "SIZE", converter = AmountConverters.Size.class,
        description = "how much of a large file one map reads")
    private Long split;

    @Option(names = "--work", paramLabel = "DIR", description = "where intermediate files go (default: .mr in --out)")
    private Path work;

    @Option(names = "--lab", description = "by the rules of the course's lab 1: one map for each file, and a task that "
        + "is not done 10 s after its claim goes to another worker")
    private boolean lab;

    @Option(names = "--skip", defaultValue = "0", paramLabel = "N",
        description = "how many records each map may skip when the mapper throws; each is reported")
    private int skip;

    @Option(names = "--max-attempts", paramLabel = "N", description = "a task that fails this often ends the job")
    private Integer maxAttempts;

    @Option(names = "--task-timeout", paramLabel = "TIME",
        description = "a task that neither reads nor writes a record for this long has failed (default: 10m)")
    private Duration taskTimeout;

    @Option(names = "--backups", description = "hand late tasks out a second time near the end of a phase")
    private boolean backups;

    @Option(names = "-D", paramLabel = "NAME=VALUE", description = "a setting of the job's own; may be repeated")
    private Map<String, String> settings = new LinkedHashMap<>();

    /** @param slots how many tasks share a process's memory */
    JobSpec spec(int slots) {
        final Job described = JobNames.find(job, jars).define(settings).options(settings)
            .reduces(reduces == null ? REDUCES : reduces).output(out).skipRecords(skip).taskMemory(taskMemory(slots));
        inputs.forEach(described::input);
        moreInputs.forEach(described::input);
        jars.forEach(described::jar);
        if (work != null) {
            described.work(work);
        }
        if (split != null) {
            described.splitBytes(split);
        }
        if (encoding != null) {
            described.encoding(encoding);
        }
        if (lab) {
            described.lab();
        }
        if (maxAttempts != null) {
            described.maxAttempts(maxAttempts);
        }
        if (taskTimeout != null) {
            described.taskTimeout(taskTimeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        if (backups) {
            described.backups();
        }
        final JobSpec spec = described.spec();
        if (reduces != null && reduces > spec.reduces()) {
            Main.say("job " + spec.name() + " needs all its pairs in one reduce; --reduces " + reduces
                + " is not used");
        }
        return spec;
    }

    /** Warns where so many tasks in one process may not fit into its heap. A job with fewer tasks still runs. */
    void warnOfHeap(int slots) {
        final long needed = slots * JobSpec.MIN_TASK_MEMORY;
        if (needed > memory) {
            Main.say("warning: " + slots + " tasks at a time may run out of memory; give --memory " + (needed >> 20)
                + "m or more");
        }
    }

    /** Refuses what only this program's own engine does, by its name. */
    void refuseForOtherEngines() {
        refuse("--lab", lab);
        refuse("--work", work != null);
    }

    /** @throws IllegalArgumentException if {@code given} */
    static void refuse(String option, boolean given) {
        if (given) {
            throw new IllegalArgumentException(option + ": is for --engine " + RunCommand.LOCAL + "; leave it out");
        }
    }

    /** Of each process, in the form the JVM takes. */
    String heap() {
        return "-Xmx" + (memory >> 20) + "m";
    }

    private long taskMemory(int slots) {
        final long share = (long) (BUFFERS * memory / slots);
        return Math.max(JobSpec.MIN_TASK_MEMORY, Math.min(share, JobSpec.MAX_TASK_MEMORY));
    }
}
