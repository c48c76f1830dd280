package io.balsa.mapreduce.cli;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.cli.PathReader;
import io.balsa.mapreduce.hadoop.Setting;
import io.balsa.mapreduce.streaming.SideFiles;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Takes the options of Hadoop Streaming. The help only names them, and the manual has their rules. */
final class HadoopOptions {
    /** Options that are only there to be refused, with the reason. */
    private static final Map<String, String> REFUSED = Map.ofEntries(
        Map.entry("-archives -cacheArchive", "archives stay packed; unpack it, and give -files FOLDER#NAME"),
        Map.entry("-libjars", "Hadoop's classes do not run here; leave it out, or give --jar for a job's own"),
        Map.entry("-inputreader", "a record is a line; let the mapper parse its input"),
        Map.entry("-mapdebug -reducedebug", "no script runs after a failure, whose report shows stderr; leave it out"),
        Map.entry("-conf -additionalconfspec", "files of settings are not read; give each setting with -D"),
        Map.entry("-jt -tokenCacheFile", "there is no Hadoop cluster to reach; leave it out"),
        Map.entry("-lazyOutput", "every task writes an output, also an empty one; leave it out"),
        Map.entry("-background", "mr run always waits; use mr submit, and leave it out"),
        Map.entry("-info", "the help has another name; give --help"));

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "-input", paramLabel = "GLOB", arity = "1..*", hidden = true,
        converter = PathReader.Text.class)
    private List<String> inputs = List.of();

    @Option(names = "-output", paramLabel = "DIR", hidden = true, converter = PathReader.Text.class)
    private String output;

    @Option(names = "-numReduceTasks", paramLabel = "R", hidden = true)
    private Integer reduces;

    @Option(names = "-file", paramLabel = "FILE", arity = "1..*", hidden = true,
        converter = PathReader.Text.class)
    private List<String> shipped = List.of();

    @Option(names = {"-files", "-cacheFile"}, paramLabel = "FILE", arity = "1..*", hidden = true,
        converter = PathReader.Text.class)
    private List<String> files = List.of();

    @Option(names = "-cmdenv", paramLabel = "NAME=VALUE", description = "a variable for the commands; may be repeated. "
        + "Hadoop Streaming's -input, -output, -mapper, -combiner, -reducer, -file, -files, -numReduceTasks, "
        + "-partitioner, -inputformat and -jobconf work too; for the rest see docs/mapreduce.md")
    private Map<String, String> variables = new LinkedHashMap<>();

    @Option(names = "-jobconf", paramLabel = "NAME=VALUE", hidden = true)
    private Map<String, String> jobconf = new LinkedHashMap<>();

    @Option(names = "-partitioner", paramLabel = "CLASS", hidden = true)
    private String partitioner;

    @Option(names = "-inputformat", paramLabel = "CLASS", hidden = true)
    private String inputFormat;

    @Option(names = "-outputformat", paramLabel = "CLASS", hidden = true)
    private String outputFormat;

    @Option(names = "-io", paramLabel = "FORMAT", hidden = true)
    private String io;

    @Option(names = {"-fs", "-dfs"}, paramLabel = "URI", hidden = true)
    private String fileSystem;

    /** These change only what Hadoop itself prints. */
    @Option(names = {"-verbose", "-debug"}, hidden = true)
    @SuppressWarnings("unused")
    private boolean[] verbose;

    /** Adds the options that {@link #refuseUnsupported} looks for. */
    static void addRefusedTo(CommandSpec jobCommand) {
        REFUSED.keySet().stream().flatMap(names -> Stream.of(names.split(" "))).forEach(name -> jobCommand
            .addOption(OptionSpec.builder(name).arity("0..*").type(String[].class).hidden(true).build()));
    }

    /** @throws IllegalArgumentException which names the option */
    void refuseUnsupported() {
        REFUSED.forEach((names, reason) -> Stream.of(names.split(" "))
            .filter(command.commandLine().getParseResult()::hasMatchedOption).forEach(name -> {
                throw new IllegalArgumentException(name + ": " + reason);
            }));
    }

    List<String> inputs() {
        return inputs.stream().flatMap(list -> atCommas(list).stream()).toList();
    }

    List<String> files() {
        return Stream.concat(shipped.stream(), files.stream()).flatMap(list -> atCommas(list).stream()).toList();
    }

    /** Returns a command that runs the task's copy if its first word is a path to a {@code -file}, as on Hadoop. */
    String withShippedProgram(String shellCommand) {
        final String program = SideFiles.firstWord(shellCommand);
        return shipped.stream().flatMap(list -> atCommas(list).stream())
            .filter(file -> program.contains("/") && isSameFile(file, program)).findFirst()
            .map(file -> "./" + new File(file).getName() + shellCommand.stripLeading().substring(program.length()))
            .orElse(shellCommand);
    }

    private static boolean isSameFile(String one, String other) {
        try {
            return new File(one).getCanonicalPath().equals(new File(other).getCanonicalPath());
        } catch (final IOException e) {
            return false; // a word of a command need not be a path
        }
    }

    /** Cuts a list at its commas, except those in the braces of a glob. */
    static List<String> atCommas(String list) {
        final List<String> parts = new ArrayList<>();
        int depth = 0;
        int from = 0;
        for (int at = 0; at < list.length(); at++) {
            depth += list.charAt(at) == '{' ? 1 : list.charAt(at) == '}' ? -1 : 0;
            if (list.charAt(at) == ',' && depth <= 0) {
                parts.add(list.substring(from, at));
                from = at + 1;
            }
        }
        parts.add(list.substring(from));
        if (parts.contains("")) {
            throw new IllegalArgumentException("the list '" + list + "' has an empty name; remove the spare comma");
        }
        return parts;
    }

    Optional<String> output(String own) {
        return either("--out", own, "-output", output);
    }

    Optional<Integer> reduces(Integer own) {
        return either("--reduces", own, "-numReduceTasks", reduces);
    }

    /** Returns the value of an option that has two spellings, each null if it was not given. */
    static <T> Optional<T> either(String name, T value, String otherName, T other) {
        if (value != null && other != null && !value.equals(other)) {
            throw contradiction(name + " " + value, otherName + " " + other);
        }
        return Optional.ofNullable(value == null ? other : value);
    }

    private static IllegalArgumentException contradiction(String one, String other) {
        return new IllegalArgumentException(one + " contradicts " + other + "; leave out one of the two");
    }

    Map<String, String> variables() {
        return variables;
    }

    /** Returns the settings of {@code -D} together with those for which Hadoop's options stand. */
    Map<String, String> settings(Map<String, String> defined) {
        final Map<String, String> all = new LinkedHashMap<>(defined);
        jobconf.forEach((name, value) -> add(all, name, "-jobconf " + name + "=", value));
        shortForms().forEach(form -> add(all, form.setting(), form.option() + " ", form.value()));
        return all;
    }

    /** An option that stands for a setting. */
    private record ShortForm(String option, String setting, String value) {
    }

    private List<ShortForm> shortForms() {
        return Stream.of(new ShortForm("-partitioner", Setting.PARTITIONER.presentName(), partitioner),
            new ShortForm("-inputformat", Setting.INPUT_FORMAT.presentName(), inputFormat),
            new ShortForm("-outputformat", "mapred.output.format.class", outputFormat),
            new ShortForm("-io", "stream.map.input", io), new ShortForm("-fs", "fs.defaultFS", fileSystem))
            .filter(form -> form.value() != null).toList();
    }

    private static void add(Map<String, String> settings, String name, String beforeValue, String value) {
        final String earlier = settings.putIfAbsent(name, value);
        if (earlier != null && !earlier.equals(value)) {
            throw contradiction("-D " + name + "=" + earlier, beforeValue + value);
        }
    }

    /** Names the option in a refusal of the setting that it stands for. */
    String translate(String message) {
        String said = message;
        for (final ShortForm form : shortForms()) {
            said = said.replace(form.setting() + "=", form.option() + " ");
        }
        return said;
    }
}
