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

    @Option(names = {"--mapper", "-mapper"}, paramLabel = "CMD", description = "a shell command that reads lines and "
        + "writes KEY<tab>VALUE lines, as in Hadoop Streaming (default with --reducer: cat)")
    private String mapper;

    @Option(names = {"--combiner", "-combiner"}, paramLabel = "CMD",
        description = "a shell command that reads the sorted pairs of one file or split and writes fewer")
    private String combiner;

    @Option(names = {"--reducer", "-reducer"}, paramLabel = "CMD", description = "a shell command that reads the "
        + "sorted pairs of one reduce and writes its output (default with --mapper: cat)")
    private String reducer;

    boolean areGiven() {
        return mapper != null || combiner != null || reducer != null;
    }

    Job job() {
        final Job job = Job.named("streaming").mapperCommand(Objects.toString(mapper, UNCHANGED))
            .reducerCommand(Objects.toString(reducer, NO_REDUCER));
        return combiner == null ? job : job.combinerCommand(combiner);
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
