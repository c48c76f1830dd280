package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;

/** Answers {@code COMMAND}: describes the commands on keys, and the other commands of Redis that a node has. */
final class CommandCatalog {
    private static final KvReply NONE = new KvReply.Many(KvReply.Shape.SET, List.of());

    /** The reply that describes each command, by the command's name in lower case. */
    private final SortedMap<String, KvReply> descriptions = new TreeMap<>();

    /** Describes all commands of the {@code CommandTable}, and those of {@code others} that are {@code LISTED}. */
    CommandCatalog(Collection<RequestSpec> others) {
        others.stream().filter(spec -> spec.traits().contains(RequestSpec.Trait.LISTED))
            .forEach(spec -> describe(spec.name(), spec.arity(), List.of(), 0, 0, 0));
        CommandTable.all().forEach(
            spec -> describe(spec.name(), spec.arity(), flags(spec), spec.firstKey(), spec.lastKey(), spec.keyStep()));
    }

    /**
     * Answers {@code COMMAND} alone, or with INFO, COUNT, LIST, DOCS or GETKEYS; DOCS gives an empty map. Throws
     * {@code IllegalArgumentException} for wrong arguments, and for GETKEYS of a command without keys.
     */
    KvReply answer(TextWords words) {
        if (words.size() == 0) {
            return described(descriptions.keySet());
        }
        final TextWords rest = words.subcommand();
        return switch (words.option(0)) {
            case "info" -> described(rest.size() == 0 ? descriptions.keySet() : rest.options());
            case "count" -> {
                rest.exactly(0);
                yield new KvReply.Int(descriptions.size());
            }
            case "list" -> {
                rest.exactly(0);
                yield new KvReply.Values(bytes(descriptions.keySet()));
            }
            case "docs" -> new KvReply.Many(KvReply.Shape.MAP, List.of());
            case "getkeys" -> {
                final List<byte[]> keys = keys(rest.atLeast(1));
                TextWords.require(!keys.isEmpty(), "The command has no key arguments");
                yield new KvReply.Values(keys);
            }
            default -> throw words.unknownSubcommand("INFO, COUNT, LIST, DOCS and GETKEYS");
        };
    }

    /** Returns an array with the description of each lower-case name, and RESP's null for an unknown name. */
    private KvReply described(Collection<String> names) {
        return new KvReply.Many(KvReply.Shape.ARRAY,
            names.stream().map(name -> descriptions.getOrDefault(name, KvReply.Bulk.ABSENT)).toList());
    }

    /**
     * Returns the arguments that are keys, of a {@code command} whose first word is its name. Throws if the command is
     * unknown, or if a script or a command of the {@code CommandTable} has the wrong number of arguments.
     */
    private List<byte[]> keys(TextWords command) {
        final String name = command.option(0);
        TextWords.require(descriptions.containsKey(name), "Invalid command specified");
        final List<byte[]> arguments = bytes(command.subcommand().words());
        if (name.startsWith("eval")) {
            final long count = command.number(2);
            TextWords.require(count >= 0 && count <= arguments.size() - 2, "Invalid arguments specified for command");
            return arguments.subList(2, 2 + (int) count);
        }
        final CommandSpec spec = CommandTable.find(name.toUpperCase(Locale.ROOT));
        if (spec == null) {
            return name.equals("watch") ? arguments : List.of();
        }
        TextWords.require(spec.takes(command.size()), "Invalid number of arguments specified for command");
        return spec.keys(arguments);
    }

    /** Returns Redis' flags for a command: "write" or "readonly", and "denyoom" and "blocking" where they apply. */
    private static List<KvReply> flags(CommandSpec spec) {
        final List<KvReply> flags = new ArrayList<>();
        flags.add(new KvReply.Text(spec.has(CommandSpec.Trait.WRITES) ? "write" : "readonly"));
        if (spec.has(CommandSpec.Trait.GROWS) || spec.has(CommandSpec.Trait.AMPLIFIES)) {
            flags.add(new KvReply.Text("denyoom"));
        }
        if (spec.has(CommandSpec.Trait.BLOCKS)) {
            flags.add(new KvReply.Text("blocking"));
        }
        return flags;
    }

    /**
     * Adds a command to {@code descriptions}, with the ten fields of Redis 7; categories, tips, key specifications and
     * subcommands are empty. {@code first}, {@code last} and {@code step} give the positions of its keys.
     */
    private void describe(String command, int arity, List<KvReply> flags, int first, int last, int step) {
        final String name = command.toLowerCase(Locale.ROOT);
        descriptions.put(name, KvReply.Many.array(new KvReply.Bulk(name.getBytes(ISO_8859_1)), new KvReply.Int(arity),
            new KvReply.Many(KvReply.Shape.SET, flags), new KvReply.Int(first), new KvReply.Int(last),
            new KvReply.Int(step), NONE, NONE, NONE, NONE));
    }

    private static List<byte[]> bytes(Collection<String> words) {
        return words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
    }
}
