package io.balsa.manual;

import static io.balsa.manual.Reflection.call;
import static io.balsa.manual.Reflection.type;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.KvNode;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Finds out what each option of {@code balsa node} sets, by parsing a command line with it and one without. */
record NodeOptions(Path dir) {
    /** Returns the options that the help shows. */
    static List<OptionSpec> all() throws ReflectiveOperationException {
        return parser().getCommandSpec().options().stream()
            .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp()).toList();
    }

    Map<Setting, Object> defaults() throws ReflectiveOperationException {
        return settings(Map.of());
    }

    /** Returns the options that change each setting. */
    Map<Setting, Set<String>> bySetting() throws ReflectiveOperationException {
        ClusterKey.generate().write(dir.resolve("key"));
        // The other options of HTTP, TLS and durability are refused without these.
        final Map<String, String> base = Map.of("--http-port", "8400", "--tls-cert", "cert", "--tls-key", "key",
            "--tls-ca", "ca", "--durability", "memory-quorum");
        final Map<Setting, Object> before = settings(base);
        final Map<Setting, Set<String>> options = new HashMap<>();
        for (final OptionSpec option : all()) {
            final Map<String, String> given = new HashMap<>(base);
            given.put(option.longestName(), sample(option));
            settings(given).forEach((setting, value) -> {
                if (!value.equals(before.get(setting))) {
                    options.computeIfAbsent(setting, any -> new TreeSet<>()).add(option.longestName());
                }
            });
        }
        return options;
    }

    /** Returns a valid value that the node would not have otherwise. */
    private String sample(OptionSpec option) {
        return switch (option.longestName()) {
            case "--config" -> "";
            case "--members" -> "0=127.0.0.1:9000";
            case "--election-timeout" -> "7s";
            case "--durability" -> "forced";
            case "--log-writer" -> "calls";
            default -> switch (option.paramLabel()) {
                case "TIME" -> "17ms";
                case "SIZE" -> "32MiB";
                case "PORT", "BYTES" -> "1234";
                case "FILE" -> dir.resolve("key").toString();
                case "DIR" -> dir.resolve("other").toString();
                case "HOST" -> "localhost";
                case "HOST:PORT", "HOST[:PORT]" -> "127.0.0.1:1234";
                case "N=HOST:PORT" -> "1=127.0.0.1:1234";
                default -> option.typeInfo().isBoolean() ? "true" : "1";
            };
        };
    }

    private Map<Setting, Object> settings(Map<String, String> given) throws ReflectiveOperationException {
        final Map<String, String> options = new HashMap<>(Map.of("--id", "0", "--resp-port", "7400",
            "--members", "0=127.0.0.1:9000,1=127.0.0.1:9002", "--dir", dir.resolve("node").toString()));
        options.putAll(given);
        final CommandLine node = parser();
        node.getParent().parseArgs(Stream.concat(Stream.of("node"),
            options.entrySet().stream().map(option -> option.getKey() + "=" + option.getValue()))
            .toArray(String[]::new));
        return SettingValues.ofNode((KvNode.Options) call(node.getCommand(), "options"));
    }

    private static CommandLine parser() throws ReflectiveOperationException {
        final CommandLine balsa =
            (CommandLine) call(type("kv.cli.Main"), "commandLine", (Object) new String[] {"node"});
        return Objects.requireNonNull(balsa.getSubcommands().get("node"));
    }
}
