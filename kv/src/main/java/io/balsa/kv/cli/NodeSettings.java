package io.balsa.kv.cli;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.balsa.aeron.ClusterKey;
import io.balsa.cli.PathReader;
import io.balsa.kv.cli.SettingsFile.Setting;
import io.balsa.node.shared.NearestName;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Completes the command line of a node from the environment, and then from a file. Each option is a setting. */
final class NodeSettings implements IParameterPreprocessor {
    static final String PREFIX = "BALSA_NODE_";
    static final String CONFIG = "--config";
    static final String PRINT = "--print-config";
    /** Settings last, and these lose data when they are still in force at a later start. */
    static final Set<String> FOR_ONE_START = Set.of("bootstrap", "unsafe-recover");
    private static final String CONFIG_VARIABLE = PREFIX + "CONFIG";

    private final Map<String, String> environment;
    private final Map<String, Setting> added = new TreeMap<>();

    NodeSettings() {
        this(System.getenv());
    }

    NodeSettings(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Returns the options of a command that are settings, by their names without dashes. */
    static Map<String, OptionSpec> of(CommandSpec command) {
        final Map<String, OptionSpec> options = new TreeMap<>();
        command.options().stream()
            .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp()
                && !Set.of(CONFIG, PRINT).contains(option.longestName()))
            .forEach(option -> options.put(option.longestName().substring(2), option));
        return options;
    }

    /** Returns the variable or the line that an option's value came from, unless it came from the command line. */
    static Optional<String> originOf(CommandSpec command, ArgSpec argument) {
        return command.preprocessor() instanceof NodeSettings settings && argument instanceof OptionSpec option
            ? Optional.ofNullable(settings.added.get(option.longestName().substring(2))).map(Setting::origin)
            : Optional.empty();
    }

    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
        final List<String> words = List.copyOf(args.reversed());
        if (words.contains("--help") || words.contains("-h")) {
            return false;
        }
        try {
            final Map<String, OptionSpec> options = of(command);
            collect(words, options.keySet());
            options.forEach((name, option) -> Optional.ofNullable(added.get(name))
                .flatMap(setting -> LiteralSettings.check(name, setting, option))
                .ifPresent(Messages::warning));
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
        added.forEach((name, setting) -> args.push("--" + name + "=" + setting.value()));
        return false;
    }

    private void collect(List<String> words, Set<String> names) {
        valueIn(words, CONFIG).or(() -> Optional.ofNullable(environment.get(CONFIG_VARIABLE)))
            .filter(file -> !file.isEmpty()).map(PathReader::read)
            .ifPresent(file -> added.putAll(SettingsFile.read(file, names)));
        if (environment.containsKey(ClusterKey.VARIABLE) || environment.containsKey(ClusterKey.FILE_VARIABLE)) {
            added.remove("cluster-key-file"); // these variables override the file as all others do
        }
        added.putAll(fromEnvironment(names));
        added.keySet().removeIf(name -> valueIn(words, "--" + name).isPresent());
        added.forEach((name, setting) -> {
            if (setting.value().contains("-----BEGIN")) { // the log and every other message would show it
                throw new IllegalArgumentException(setting.origin() + ": PEM text stands where the name of its file "
                    + "belongs; put the text into a file");
            }
            if (FOR_ONE_START.contains(name) && !setting.value().equals("false")) {
                throw new IllegalArgumentException(setting.origin() + ": '" + name + "' is for one start and can lose "
                    + "data at a later one; give --" + name + " on the command line"
                    + (name.equals("bootstrap") ? ", or run 'balsa init DIR'" : ""));
            }
        });
    }

    private Map<String, Setting> fromEnvironment(Set<String> names) {
        final Map<String, String> nameOf = names.stream()
            .collect(Collectors.toMap(name -> name.toUpperCase(Locale.ROOT).replace('-', '_'), name -> name));
        final Map<String, Setting> settings = new HashMap<>();
        environment.forEach((variable, value) -> {
            if (variable.startsWith(PREFIX + "CLUSTER_KEY") || variable.startsWith(PREFIX + "TLS")) {
                checkProtection(variable, value, nameOf.keySet());
            }
            if (variable.startsWith(PREFIX) && !value.isEmpty() && !variable.equals(CONFIG_VARIABLE)) {
                final String suffix = variable.substring(PREFIX.length());
                if (nameOf.containsKey(suffix)) {
                    settings.put(nameOf.get(suffix), new Setting(value, variable));
                } else { // only a warning: Kubernetes sets such variables for a service named balsa-node
                    Messages.info(variable + " is no setting and is ignored" + NearestName.of(suffix, nameOf.keySet())
                        .map(near -> "; did you mean " + PREFIX + near + "?").orElse(""));
                }
            }
        });
        return settings;
    }

    /** Refuses a variable that would otherwise be ignored, and so leave the node without its key or without TLS. */
    private static void checkProtection(String variable, String value, Set<String> suffixes) {
        if (!suffixes.contains(variable.substring(PREFIX.length()))) {
            throw new IllegalArgumentException(variable + ": there is no such setting; 'balsa node --help' names "
                + "those for the cluster key and TLS");
        }
        if (value.isEmpty()) {
            throw new IllegalArgumentException(variable + ": the value is empty; give one, or unset the variable");
        }
    }

    /** Returns what follows an option that is among the words. The parser never takes an option for a value. */
    private static Optional<String> valueIn(List<String> words, String option) {
        final int position = words.indexOf(option);
        return position >= 0 ? Optional.of(position + 1 < words.size() ? words.get(position + 1) : "")
            : words.stream().filter(word -> word.startsWith(option + "=")).findFirst()
                .map(word -> word.substring(option.length() + 1));
    }
}
