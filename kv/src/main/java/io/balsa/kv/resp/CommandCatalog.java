package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.StreamRead;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;

/** Answers {@code COMMAND}: describes the commands on keys, and the other commands of Redis that a node has. */
final class CommandCatalog {
    private static final KvReply NONE = new KvReply.Many(KvReply.Shape.SET, List.of());
    private static final String INVALID_ARGUMENTS = "Invalid arguments specified for command";
    /**
     * The index of the argument that counts the keys behind it, by the command's name in lower case. These keys stay
     * out of {@code CommandSpec.keys}, since that decides which logged commands are valid.
     */
    private static final Map<String, Integer> KEY_COUNTS = Map.ofEntries(entry("sintercard", 0), entry("zunion", 0),
        entry("zinter", 0), entry("zdiff", 0), entry("zintercard", 0), entry("lmpop", 0), entry("zmpop", 0),
        entry("zunionstore", 1), entry("zinterstore", 1), entry("zdiffstore", 1), entry("blmpop", 1),
        entry("bzmpop", 1), entry("eval", 1), entry("eval_ro", 1), entry("evalsha", 1), entry("evalsha_ro", 1));

    /** The reply that describes each command, by the command's name in lower case. */
    private final SortedMap<String, KvReply> descriptions = new TreeMap<>();
    /** Null until a client asks, so that a node's start does not pay for it. */
    private volatile CommandDocs docs;

    /** Describes all commands of the {@code CommandTable}, and those of {@code others} that are {@code LISTED}. */
    CommandCatalog(Collection<RequestSpec> others) {
        others.stream().filter(spec -> spec.traits().contains(RequestSpec.Trait.LISTED))
            .forEach(spec -> describe(spec.name(), spec.arity(), List.of(), 0, 0, 0));
        CommandTable.all().forEach(
            spec -> describe(spec.name(), spec.arity(), flags(spec), spec.firstKey(), spec.lastKey(), spec.keyStep()));
    }

    /**
     * Answers {@code COMMAND} alone, or with INFO, COUNT, LIST, DOCS or GETKEYS. Throws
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
            case "docs" -> docs().answer(rest.options());
            case "getkeys" -> new KvReply.Values(keys(rest.atLeast(1)));
            default -> throw words.unknownSubcommand("INFO, COUNT, LIST, DOCS and GETKEYS");
        };
    }

    /** Threads that race here build equal replies. A holder class would stay broken after a full heap. */
    private CommandDocs docs() {
        if (docs == null) {
            docs = new CommandDocs();
        }
        return docs;
    }

    /** Returns an array with the description of each lower-case name, and RESP's null for an unknown name. */
    private KvReply described(Collection<String> names) {
        return new KvReply.Many(KvReply.Shape.ARRAY,
            names.stream().map(name -> descriptions.getOrDefault(name, KvReply.Bulk.ABSENT)).toList());
    }

    /**
     * Returns all arguments that are keys, of a {@code command} whose first word is its name. Only a script may have
     * none. Throws if the command is unknown or takes no keys, or if its arguments do not show where the keys are.
     */
    private List<byte[]> keys(TextWords command) {
        final String name = command.option(0);
        TextWords.require(descriptions.containsKey(name), "Invalid command specified");
        final List<byte[]> arguments = bytes(command.subcommand().words());
        final CommandSpec spec = CommandTable.find(name.toUpperCase(Locale.ROOT));
        final List<byte[]> keys = new ArrayList<>();
        if (spec != null) {
            TextWords.require(spec.takes(command.size()), "Invalid number of arguments specified for command");
            keys.addAll(spec.keys(arguments));
        }
        if (KEY_COUNTS.containsKey(name)) {
            keys.addAll(countedKeys(arguments, KEY_COUNTS.get(name), spec == null ? 0 : 1));
        } else if (name.equalsIgnoreCase(StreamRead.NAME)) {
            keys.addAll(streamKeys(arguments));
        } else if (name.equals("watch")) {
            keys.addAll(arguments);
        }
        TextWords.require(!keys.isEmpty() || hasMovableKeys(name), "The command has no key arguments");
        return keys;
    }

    /** Returns the keys that follow their count, which is the argument {@code at} and must be {@code least} or more. */
    private static List<byte[]> countedKeys(List<byte[]> arguments, int at, int least) {
        TextWords.require(at < arguments.size() && Decimal.isNumber(arguments.get(at)), INVALID_ARGUMENTS);
        final long count = Decimal.parse(arguments.get(at));
        TextWords.require(count >= least && count < arguments.size() - at, INVALID_ARGUMENTS);
        return arguments.subList(at + 1, at + 1 + (int) count);
    }

    private static List<byte[]> streamKeys(List<byte[]> arguments) {
        try {
            return StreamRead.of(arguments).keys();
        } catch (CommandException wrongOptions) {
            throw new IllegalArgumentException(INVALID_ARGUMENTS, wrongOptions);
        }
    }

    /** Tells whether the command of this lower-case name has keys whose positions depend on its arguments. */
    private static boolean hasMovableKeys(String name) {
        return KEY_COUNTS.containsKey(name) || name.equalsIgnoreCase(StreamRead.NAME);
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
     * subcommands are empty. {@code first}, {@code last} and {@code step} give the positions of its fixed keys;
     * the flag "movablekeys" tells a client to ask GETKEYS for the others.
     */
    private void describe(String command, int arity, List<KvReply> flags, int first, int last, int step) {
        final String name = command.toLowerCase(Locale.ROOT);
        final List<KvReply> all = new ArrayList<>(flags);
        if (hasMovableKeys(name)) {
            all.add(new KvReply.Text("movablekeys"));
        }
        descriptions.put(name, KvReply.Many.array(new KvReply.Bulk(name.getBytes(ISO_8859_1)), new KvReply.Int(arity),
            new KvReply.Many(KvReply.Shape.SET, all), new KvReply.Int(first), new KvReply.Int(last),
            new KvReply.Int(step), NONE, NONE, NONE, NONE));
    }

    private static List<byte[]> bytes(Collection<String> words) {
        return words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
    }
}
