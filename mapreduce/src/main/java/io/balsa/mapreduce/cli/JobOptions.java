package io.balsa.mapreduce.cli;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.balsa.cli.AmountConverters;
import io.balsa.cli.PathReader;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.code.ContextLoader;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.hadoop.IdleSettings;
import io.balsa.mapreduce.hadoop.Setting;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.mapreduce.worker.Capacity;
import io.balsa.raft.shared.Causes;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What to run, on what, and where to. */
final class JobOptions {
    /** Of a process's heap, what the buffers of its tasks may hold; the rest is for everything else. */
    private static final double BUFFERS = 0.375;

    private static final int REDUCES = 10;
    private static final long HEAP = 2 * Capacity.SLOT_HEAP;

    @Parameters(index = "0", arity = "0..1", paramLabel = "JOB",
        description = "a sample (wc, wc-typed, wc-lab, indexer, grep, sort, top-k, "
            + "inverted-index), or the name of a class that defines a job, in --jar or on the class path; "
            + "none with --mapper or --reducer")
    private String job;

    @Mixin
    private CommandOptions commands;

    @Mixin
    private HadoopOptions hadoop;

    @Option(names = "--input", paramLabel = "GLOB", converter = PathReader.Text.class,
        description = "files to read, a folder, or - for standard input; required, and may be repeated")
    private List<String> inputs = List.of();

    @Parameters(index = "1..*", paramLabel = "FILE", preprocessor = PathReader.Texts.class,
        description = "more files to read, which a shell makes of --input *.txt without quotes")
    private List<String> moreInputs = List.of();

    @Option(names = "--encoding", paramLabel = "NAME", description = "the encoding of files without a byte order mark, "
        + "such as windows-1252 (default: UTF-8); none gives the job their bytes as they are")
    private String encoding;

    @Option(names = "--out", paramLabel = "DIR", converter = PathReader.Text.class,
        description = "where mr-out-0, mr-out-1, ... go; required")
    private String out;

    @Option(names = "--overwrite", description = "replace another job's result in --out, which is refused otherwise")
    private boolean overwrite;

    @Option(names = "--reduces", paramLabel = "R",
        description = "how many reduces, and so outputs; with 0, each map writes an output "
            + "(default: the job's own number; else 1 if the reducer is a command, or 10)")
    private Integer reduces;

    @Option(names = "--jar", paramLabel = "JAR", converter = PathReader.Text.class,
        description = "where to find the job's classes; may be repeated")
    private List<String> jars = List.of();

    @Option(names = "--file", paramLabel = "FILE[#NAME]", converter = PathReader.Text.class,
        description = "a script, another file or a folder that commands find in their working folder; "
            + "may be repeated")
    private List<String> files = List.of();

    @Option(names = "--memory", paramLabel = "SIZE", converter = AmountConverters.Size.class,
        description = "heap of each process; the buffers of its tasks share three eighths (default: a quarter of "
            + "the memory, and at least 256m; 256m with --processes)")
    private Long memory;

    @Option(names = "--split", paramLabel = "SIZE", converter = AmountConverters.Size.class,
        description = "how much of a large file, or of many small ones, one map reads")
    private Long split;

    @Option(names = "--work", paramLabel = "DIR", converter = PathReader.Text.class,
        description = "where intermediate files go (default: .mr in --out); needed if the service has another "
            + "account")
    private String work;

    @Option(names = "--lab", description = "by the rules of the course's lab 1: one map for each file, and a task that "
        + "is not done 10 s after its claim goes to another worker; implies --overwrite")
    private boolean lab;

    @Option(names = "--skip", paramLabel = "N",
        description = "how many records each file or split may skip when the mapper throws; each is reported")
    private Integer skip;

    @Option(names = "--max-attempts", paramLabel = "N", description = "a task that fails this often ends the job")
    private Integer maxAttempts;

    @Option(names = "--task-timeout", paramLabel = "TIME",
        description = "a task that neither reads nor writes a record for this long has failed (default: 10m)")
    private Duration taskTimeout;

    @Option(names = "--backups", description = "hand late tasks out a second time near the end of a phase")
    private boolean backups;

    @Option(names = "-D", paramLabel = "NAME=VALUE",
        description = "a setting of the job's own, which commands find in their environment; may be repeated")
    private Map<String, String> settings = new LinkedHashMap<>();

    /** Copies the jars for an engine that has only local files. */
    HeldJars holdJars() {
        return holdJars(jar -> {
            Locations.requireLocal("jar", jar);
            return jar;
        });
    }

    /** @param localJar gives a local path for the location of a jar */
    HeldJars holdJars(UnaryOperator<String> localJar) {
        hadoop.refuseUnsupported();
        commands.refuseUndecodable();
        if (inputs.isEmpty() && hadoop.inputs().isEmpty()) {
            throw new IllegalArgumentException("--input is missing; give the files to read");
        }
        if (hadoop.output(out).isEmpty()) {
            throw new IllegalArgumentException("--out is missing; give a folder for the outputs");
        }
        if (!jars.isEmpty()) {
            JobLog.install();
        }
        try {
            return HeldJars.of(jars.stream().map(Locations::of).map(localJar).toList());
        } catch (final IOException e) {
            throw new InvalidJobException(Causes.of(e), e);
        }
    }

    @SuppressWarnings("try") // the context is only to be closed
    private Job define(ClassLoader loader) {
        if (commands.areGiven()) {
            final Job defined = job == null ? commands.job(hadoop) : commands.job(hadoop).input(requireFile(job));
            commands.checkQuotes();
            return defined;
        }
        if (job == null) {
            throw new IllegalArgumentException("no job is given; name a sample or a class, or give --mapper");
        }
        try (ContextLoader context = new ContextLoader(loader)) {
            final Job defined = JobNames.find(job, loader).define(hadoop.settings(settings));
            return isOwnJob() ? defined : defined.hadoopSettings();
        }
    }

    /** Returns whether the job is a class of the user's, to which all settings belong. */
    private boolean isOwnJob() {
        return !commands.areGiven() && Samples.named(job).isEmpty();
    }

    /** A job of commands has no name, so its first parameter is an input that a shell made of a glob. */
    private static String requireFile(String parameter) {
        if (Locations.isLocal(parameter) && !Files.exists(PathReader.read(parameter))) {
            throw new IllegalArgumentException(parameter + " is no input file, and a job of commands takes no job's "
                + "name; remove it, or quote the whole command");
        }
        return parameter;
    }

    /**
     * Returns the job. An option replaces the job's own setting only if it was given.
     *
     * @param slots how many tasks share a process's memory
     */
    JobSpec spec(int slots, HeldJars held) {
        return withTaskMemory(share(heapBytes(), slots), held);
    }

    /** Returns the job for so many tasks in this process. A larger default heap brings each up to the usual memory. */
    JobSpec spec(int slots, Capacity capacity, HeldJars held) {
        final long ofLargerHeap = Math.min(share(heapBytes(capacity), slots), share(HEAP, 2));
        return withTaskMemory(Math.max(share(heapBytes(), slots), ofLargerHeap), held);
    }

    private JobSpec withTaskMemory(long bytes, HeldJars held) {
        final Job defined = define(held.loader()).defaults(REDUCES, bytes);
        return withOptions(hasMemory() ? defined.taskMemory(bytes) : defined, held);
    }

    /** Returns how many tasks share {@link #heapBytes()} where no number is given. */
    int sharers(Capacity capacity) {
        return capacity.slotsWithin(heapBytes() / Capacity.SLOT_HEAP);
    }

    boolean hasMemory() {
        return memory != null;
    }

    /** Returns the job for an engine whose tasks run elsewhere, so that {@code --memory} says nothing about them. */
    JobSpec specForOtherEngines(HeldJars held) {
        final Job defined = define(held.loader());
        final boolean ownMemory = defined.hasTaskMemory();
        final JobSpec spec =
            withOptions(defined.defaults(REDUCES, share(heapBytes(), sharers(Capacity.ofThisProcess()))), held);
        return ownMemory ? spec : spec.withFittedMemory();
    }

    private JobSpec withOptions(Job described, HeldJars held) {
        described.options(hadoop.settings(settings)).output(hadoop.output(out).orElseThrow());
        inputs.forEach(described::input);
        hadoop.inputs().forEach(described::input);
        moreInputs.forEach(described::input);
        held.paths().forEach(described::jar);
        Stream.concat(files.stream().flatMap(JobOptions::sideFiles), hadoop.files().stream())
            .map(JobOptions::requirePath).forEach(described::file);
        hadoop.variables().forEach(described::variable);
        final Optional<Integer> asked = hadoop.reduces(reduces);
        asked.ifPresent(described::reduces);
        if (skip != null) {
            described.skipRecords(skip);
        }
        if (work != null) {
            described.work(work);
        }
        if (split != null) {
            described.splitBytes(split);
        }
        if (encoding != null) {
            described.encoding(encoding);
        }
        if (overwrite) {
            described.overwrite(true);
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
        final JobSpec spec;
        try {
            spec = described.spec();
        } catch (final InvalidJobException e) {
            throw new InvalidJobException(hadoop.translate(e.getMessage()), e);
        }
        CommandOptions.warnOfFilesLeftHere(spec);
        CommandOptions.warnOfUnusedCommands(spec);
        if (!isOwnJob()) {
            IdleSettings.in(spec.options())
                .forEach(warning -> Main.say("warning: " + warning));
        }
        if (asked.isPresent() && asked.get() != spec.reduces()) {
            Main.say("job " + spec.name() + " needs all its pairs in one reduce; --reduces " + asked.get()
                + " is not used");
        }
        if (spec.mapperCommand().isEmpty() && spec.reducerCommand().isEmpty()) {
            checkJobOfClasses(spec);
        }
        return spec;
    }

    /** A name with commas is a list, unless a file has that name. */
    private static Stream<String> sideFiles(String option) {
        final boolean list = option.contains(",") && Locations.isLocal(Locations.of(option))
            && !Files.exists(Path.of(Locations.of(withoutName(option))));
        return list ? HadoopOptions.atCommas(option).stream() : Stream.of(option);
    }

    private static String requirePath(String sideFile) {
        try {
            PathReader.requireUsable(withoutName(sideFile));
            return sideFile;
        } catch (final IllegalArgumentException e) {
            throw new InvalidJobException("side file " + sideFile + ": " + e.getMessage(), e);
        }
    }

    private static String withoutName(String sideFile) {
        return sideFile.replaceFirst("#[^/#]*$", "");
    }

    private void checkJobOfClasses(JobSpec spec) {
        if (!hadoop.variables().isEmpty()) {
            throw new IllegalArgumentException("-cmdenv: job " + spec.name() + " has no commands; give -D instead");
        }
        final List<String> hadoops = hadoop.settings(settings).keySet().stream().filter(Setting::isKnown).toList();
        if (isOwnJob() && !hadoops.isEmpty()) {
            Main.say("warning: job " + spec.name() + " gets " + String.join(", ", hadoops) + " as its own options, "
                + "which count only if it reads them or calls Job.hadoopSettings(); mr has options such as --reduces");
        }
    }

    /** Warns where so many tasks in one process may not fit into its heap. A job with fewer tasks still runs. */
    void warnOfHeap(int slots, JobSpec spec, long heap) {
        final long needed = slots * spec.taskMemory();
        if (needed > heap) {
            Main.say("warning: " + slots + " tasks at a time may run out of memory; give --memory " + (needed >> 20)
                + "m or more");
        }
    }

    /** Returns {@code --max-attempts}, if it was given. */
    Optional<Integer> maxAttempts() {
        return Optional.ofNullable(maxAttempts);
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

    /** Returns the option for a worker's heap, which must hold an initial size that the environment sets. */
    String heap() {
        final boolean hasInitial = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(option -> option.matches("(-Xms|-XX:(Initial|Min)HeapSize=).*"));
        final long initial = hasInitial ? ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getInit() : 0;
        return "-Xmx" + (Math.max(heapBytes(), initial) >> 20) + "m";
    }

    /** Returns {@code --memory}, or the least default heap. */
    long heapBytes() {
        return memory == null ? HEAP : memory;
    }

    /** Returns {@code --memory}, or the default heap that this process has. */
    long heapBytes(Capacity capacity) {
        return memory == null ? Math.max(HEAP, capacity.heap()) : memory;
    }

    private static long share(long heap, int slots) {
        final long share = (long) (BUFFERS * heap / slots);
        return Math.max(JobSpec.MIN_TASK_MEMORY, Math.min(share, JobSpec.MAX_TASK_MEMORY));
    }
}
