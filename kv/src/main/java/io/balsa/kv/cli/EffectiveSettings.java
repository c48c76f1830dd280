package io.balsa.kv.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.balsa.cli.ConstantName;
import io.balsa.cli.UrlPasswords;
import io.balsa.kv.KvNode.Options;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Prints the settings that a node starts with. Options name the files of secrets and never take a secret itself; the
 * cluster key appears as its fingerprint, and a mistaken URL without its password.
 */
record EffectiveSettings(CommandSpec command, Options options) {
    /** Returns all settings with their origins, as the lines of a settings file. */
    List<String> asFile() {
        final List<String> lines = new ArrayList<>();
        NodeSettings.of(command).forEach((name, option) -> {
            final Optional<String> given = given(option);
            final String origin = given.isEmpty() ? "default" : NodeSettings.originOf(command, option).orElse("option");
            final String comment = NodeSettings.FOR_ONE_START.contains(name) ? "# " : "";
            lines.add(given.or(() -> defaultOf(name, option))
                .map(value -> comment + SettingsFile.line(name, value))
                .map(line -> String.format(Locale.ROOT, "%-40s # %s", line, origin))
                .orElse("# " + name + " is not set"));
        });
        options.clusterKey().ifPresent(key -> lines.add("# cluster key " + key.fingerprints()));
        return lines;
    }

    /** Returns the settings that the command line does not show, if there are any, as one line for the log. */
    Optional<String> beyondCommandLine() {
        return Optional.of(NodeSettings.of(command).entrySet().stream()
            .filter(setting -> NodeSettings.originOf(command, setting.getValue()).isPresent())
            .map(setting -> setting.getKey() + "=" + given(setting.getValue()).orElseThrow())
            .collect(Collectors.joining(" "))).filter(line -> !line.isEmpty());
    }

    private Optional<String> given(OptionSpec option) {
        if (!command.commandLine().getParseResult().hasMatchedOption(option)) {
            return Optional.empty();
        }
        return Optional.of(option.getValue() instanceof Boolean flag ? flag.toString()
            : UrlPasswords.hide(String.join(",", option.originalStringValues())));
    }

    private Optional<String> defaultOf(String name, OptionSpec option) {
        final Map<String, String> ofEngine = Map.of(
            "election-timeout", options.electionTimeout().toMillis() + "ms",
            "heartbeat", options.heartbeatInterval().toMillis() + "ms",
            "disk-stall-timeout", options.disk().stallTimeout().toMillis() + "ms",
            "force-pause", options.disk().forcePause().toMillis() + "ms",
            "batch-interval", options.disk().batchInterval().toMillis() + "ms",
            "snapshot-every", (options.disk().snapshotEvery() >> 20) + "MiB",
            "keep-log", (options.disk().keepLog() >> 20) + "MiB",
            "log-segment", (options.disk().logSegment() >> 20) + "MiB",
            "max-connections", Integer.toString(options.maxConnections()),
            "log-writer", ConstantName.of(options.disk().logWriter()));
        return Optional.ofNullable(
            option.type() == boolean.class ? "false" : ofEngine.getOrDefault(name, option.defaultValue()));
    }
}
