package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.KvReply.Shape;

/**
 * Answers {@code COMMAND DOCS} from {@link CommandHelp}. The prompt of redis-cli asks when it connects, and takes its
 * help, hints and completion from the reply. All connections share the replies, which never change.
 */
final class CommandDocs {
    /** The description of each command and subcommand, by its name in lower case. */
    private final Map<String, KvReply> descriptions = new HashMap<>();
    private final KvReply all;

    CommandDocs() {
        final List<CommandHelp> entries = CommandHelp.all();
        // A command's description holds those of its subcommands, which follow it.
        entries.reversed().forEach(entry -> descriptions.put(entry.name(), describe(entry, entries)));
        all = described(entries.stream().map(CommandHelp::name).filter(name -> !name.contains("|")).toList());
    }

    /** Returns a map that describes each known one of the lower-case {@code names}, or all commands for no name. */
    KvReply answer(List<String> names) {
        return names.isEmpty() ? all : described(names);
    }

    private KvReply described(List<String> names) {
        final List<KvReply> map = new ArrayList<>();
        names.stream().filter(descriptions::containsKey).distinct()
            .forEach(name -> put(map, name, descriptions.get(name)));
        return new KvReply.Many(Shape.MAP, map);
    }

    private KvReply describe(CommandHelp entry, List<CommandHelp> entries) {
        final List<KvReply> map = new ArrayList<>();
        put(map, "summary", bulk(entry.summary()));
        put(map, "group", bulk(entry.group()));
        putArguments(map, entry.arguments());
        final String prefix = entry.name() + "|";
        final List<String> subcommands =
            entries.stream().map(CommandHelp::name).filter(name -> name.startsWith(prefix)).toList();
        if (!subcommands.isEmpty()) {
            put(map, "subcommands", described(subcommands));
        }
        return new KvReply.Many(Shape.MAP, map);
    }

    /** Describes an argument. A key counts as a string, since the type "key" refers to a key specification. */
    private static KvReply describe(Syntax argument) {
        final List<KvReply> map = new ArrayList<>();
        put(map, "name", bulk(argument.word().toLowerCase(Locale.ROOT)));
        put(map, "type", bulk(switch (argument.kind()) {
            case VALUE -> "string";
            case KEYWORD -> "pure-token";
            case CHOICE -> "oneof";
            case SEQUENCE -> "block";
        }));
        if (argument.kind() == Syntax.Kind.KEYWORD) {
            put(map, "token", bulk(argument.word()));
        }
        final List<KvReply> flags = new ArrayList<>(); // redis-cli aborts unless these are simple strings
        if (argument.isOptional()) {
            flags.add(new KvReply.Text("optional"));
        }
        if (argument.repeats()) {
            flags.add(new KvReply.Text("multiple"));
        }
        if (!flags.isEmpty()) {
            put(map, "flags", new KvReply.Many(Shape.SET, flags));
        }
        putArguments(map, argument.parts());
        return new KvReply.Many(Shape.MAP, map);
    }

    private static void putArguments(List<KvReply> map, List<Syntax> arguments) {
        if (!arguments.isEmpty()) {
            put(map, "arguments",
                new KvReply.Many(Shape.ARRAY, arguments.stream().map(CommandDocs::describe).toList()));
        }
    }

    private static void put(List<KvReply> map, String field, KvReply value) {
        map.add(bulk(field));
        map.add(value);
    }

    private static KvReply bulk(String text) {
        return new KvReply.Bulk(text.getBytes(US_ASCII));
    }
}
