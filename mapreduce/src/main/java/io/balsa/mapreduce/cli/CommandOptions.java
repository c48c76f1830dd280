package io.balsa.mapreduce.cli;

import java.io.File;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.internal.JobSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Describes a job of shell commands. */
final class CommandOptions {
    private static final String UNCHANGED = "cat";
    private static final String NO_REDUCER = "org.apache.hadoop.mapred.lib.IdentityReducer";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec jobCommand;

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
    @Option(names = "-mapper", paramLabel = "CMD", hidden = true)
    private String hadoopsMapper;

    @Option(names = "-combiner", paramLabel = "CMD", hidden = true)
    private String hadoopsCombiner;

    @Option(names = "-reducer", paramLabel = "CMD", hidden = true)
    private String hadoopsReducer;

    boolean areGiven() {
        return Stream.of(mapper, combiner, reducer, hadoopsMapper, hadoopsCombiner, hadoopsReducer)
            .anyMatch(Objects::nonNull);
    }

    Job job(HadoopOptions hadoop) {
        final Job job = Job.named("streaming")
            .mapperCommand(command("-mapper", mapper, hadoopsMapper, hadoop).orElse(UNCHANGED))
            .reducerCommand(command("-reducer", reducer, hadoopsReducer, hadoop).orElse(NO_REDUCER));
        command("-combiner", combiner, hadoopsCombiner, hadoop).ifPresent(job::combinerCommand);
        return job;
    }

    private static Optional<String> command(String name, String own, String hadoops, HadoopOptions hadoop) {
        return HadoopOptions.either("-" + name, own, name, hadoops)
            .map(command -> hadoops == null ? command : hadoop.withShippedProgram(command));
    }

    /** Refuses commands and settings in which the JVM has replaced bytes that it could not decode. */
    void refuseUndecodable() {
        for (final OptionSpec option : jobCommand.options()) {
            if (List.of("CMD", "NAME=VALUE").contains(option.paramLabel())
                && option.originalStringValues().stream().anyMatch(value -> value.contains("\uFFFD"))) {
                throw new IllegalArgumentException(option.longestName() + ": the value is not UTF-8 text; write such "
                    + "bytes as escapes, or put them into a script for --file");
            }
        }
    }

    /** Refuses a word behind a command, which would become an input while the command runs without it. */
    void checkQuotes() {
        final List<String> words = jobCommand.commandLine().getParseResult().expandedArgs();
        for (int at = 0; at < words.size(); at++) {
            final String option = words.get(at).split("=", 2)[0];
            final int next = at + (words.get(at).contains("=") ? 1 : 2);
            if (option.matches("--?(mapper|combiner|reducer)") && next < words.size()
                && !words.get(next).startsWith("-")) {
                throw new IllegalArgumentException(words.get(next) + " follows the command of " + option
                    + "; quote the whole command, or put --input before an input");
            }
        }
    }

    /** Warns of the commands that a job without reduces leaves out. */
    static void warnOfUnusedCommands(JobSpec spec) {
        if (spec.reduces() == 0) {
            Stream.of(spec.combinerCommand().map(command -> "combiner"),
                spec.reducerCommand().filter(command -> !command.equals(UNCHANGED)).map(command -> "reducer"))
                .flatMap(Optional::stream).forEach(role -> Main.say("warning: the " + role
                    + " does not run in a job with 0 reduces; give 1 or more, or leave it out"));
        }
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
