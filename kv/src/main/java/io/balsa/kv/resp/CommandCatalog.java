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
    /** Names and arities in turn. */
    private static final String OTHERS = """
        acl -2 auth -2 bgsave -1 client -2 command -1 config -2 dbsize 1 discard 1 echo 2 eval -3 evalsha -3 exec 1
        hello -1 info -1 keys 2 multi 1 ping -1 psubscribe -2 pubsub -2 punsubscribe -1 quit -1 readonly 1 readwrite 1
        reset 1 role 1 save 1 scan -2 script -2 select 2 sentinel -2 subscribe -2 unsubscribe -1 unwatch 1 wait 3
        waitaof 4 watch -2 latency -2 eval_ro -3 evalsha_ro -3""";
    private static final KvReply NONE = new KvReply.Many(KvReply.Shape.SET, List.of());
    private static final SortedMap<String, KvReply> DESCRIPTIONS = describeAll();

    private CommandCatalog() {
    }

    static KvReply answer(TextWords words) {
        if (words.size() == 0) {
            return described(DESCRIPTIONS.keySet());
        }
        final TextWords rest = words.subcommand();
        return switch (words.option(0)) {
            case "info" -> described(rest.size() == 0 ? DESCRIPTIONS.keySet() : rest.options());
            case "count" -> {
                rest.exactly(0);
                yield new KvReply.Int(DESCRIPTIONS.size());
            }
            case "list" -> {
                rest.exactly(0);
                yield new KvReply.Values(bytes(DESCRIPTIONS.keySet()));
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

    private static KvReply described(Collection<String> names) {
        return new KvReply.Many(KvReply.Shape.ARRAY,
            names.stream().map(name -> DESCRIPTIONS.getOrDefault(name, KvReply.Bulk.ABSENT)).toList());
    }

    private static List<byte[]> keys(TextWords command) {
        final String name = command.option(0);
        TextWords.require(DESCRIPTIONS.containsKey(name), "Invalid command specified");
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

    private static SortedMap<String, KvReply> describeAll() {
        final SortedMap<String, KvReply> all = new TreeMap<>();
        final String[] others = OTHERS.split("\\s");
        for (int i = 0; i < others.length; i += 2) {
            all.put(others[i], description(others[i], Integer.parseInt(others[i + 1]), List.of(), 0, 0, 0));
        }
        for (final CommandSpec spec : CommandTable.all()) {
            final String name = spec.name().toLowerCase(Locale.ROOT);
            all.put(name,
                description(name, spec.arity(), flags(spec), spec.firstKey(), spec.lastKey(), spec.keyStep()));
        }
        return all;
    }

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

    /** Has the ten fields of Redis 7; categories, tips, key specifications and subcommands are empty. */
    private static KvReply description(String name, int arity, List<KvReply> flags, int first, int last, int step) {
        return KvReply.Many.array(new KvReply.Bulk(name.getBytes(ISO_8859_1)), new KvReply.Int(arity),
            new KvReply.Many(KvReply.Shape.SET, flags), new KvReply.Int(first), new KvReply.Int(last),
            new KvReply.Int(step), NONE, NONE, NONE, NONE);
    }

    private static List<byte[]> bytes(Collection<String> words) {
        return words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
    }
}
