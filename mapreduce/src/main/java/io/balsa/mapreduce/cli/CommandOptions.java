package io.balsa.mapreduce.cli;

import java.io.File;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobSpec;
import picocli.CommandLine.Option;

/** Describes a job of shell commands. */
final class CommandOptions {
    private static final String UNCHANGED = "cat";
    private static final String NO_REDUCER = "org.apache.hadoop.mapred.lib.IdentityReducer";

    @Option(names = "--mapper", paramLabel = "CMD", description = "a shell command that reads lines and "
        + "writes KEY<tab>VALUE lines, as in Hadoop Streaming (default with --reducer: cat)")
    private String mapper;

    @Option(names = "--combiner", paramLabel = "CMD",
        description = "a shell command that reads the sorted pairs of one file or split and writes fewer")
    private String combiner;

    @Option(names = "--reducer", paramLabel = "CMD", description = "a shell command that reads the "
        + "sorted pairs of one reduce and writes its output (default with --mapper: cat)")
    private String reducer;

    // As second names, Hadoop's spellings would replace the usual ones in the help's synopsis.
    @Option(names = "-mapper", hidden = true)
    private String hadoopsMapper;

    @Option(names = "-combiner", hidden = true)
    private String hadoopsCombiner;

    @Option(names = "-reducer", hidden = true)
    private String hadoopsReducer;

    boolean areGiven() {
        return Stream.of(mapper, combiner, reducer, hadoopsMapper, hadoopsCombiner, hadoopsReducer)
            .anyMatch(Objects::nonNull);
    }

    Job job() {
        final Job job = Job.named("streaming")
            .mapperCommand(HadoopOptions.either("--mapper", mapper, "-mapper", hadoopsMapper).orElse(UNCHANGED))
            .reducerCommand(HadoopOptions.either("--reducer", reducer, "-reducer", hadoopsReducer).orElse(NO_REDUCER));
        HadoopOptions.either("--combiner", combiner, "-combiner", hadoopsCombiner).ifPresent(job::combinerCommand);
        return job;
    }

    /** Warns of a script that was not given as a side file: a command does not run in the user's folder. */
    static void warnOfFilesLeftHere(JobSpec spec) {
        Stream.of(spec.mapperCommand(), spec.combinerCommand(), spec.reducerCommand()).flatMap(Optional::stream)
            .flatMap(command -> Stream.of(command.split("[\\s'\"<|;&()]+"))).map(word -> word.replaceFirst("^\\./", ""))
            .filter(word -> !word.startsWith("/") && new File(word).isFile()).distinct()
            .filter(word -> !spec.files().containsKey(word.split("/", -1)[0]))
            .forEach(word -> Main.say("warning: commands run in a folder of their own, which lacks " + word
                + "; add it with --file, and call it by its name alone"));
    }
}
