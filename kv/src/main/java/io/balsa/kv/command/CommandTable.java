package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the commands on keys by their names. */
public final class CommandTable {
    private static final int MAX_NAME_LENGTH = 32;
    /** The commands by name. The map is mutable so that tests can add a command of a future level. */
    static final Map<String, CommandSpec> BY_NAME = Stream.of(StringCommands.ALL, CounterCommands.ALL,
        KeyCommands.ALL, ExpiryCommands.ALL, DatabaseCommands.ALL, TableCommands.ALL, HashCommands.ALL, SetCommands.ALL,
        SortedSetCommands.ALL, RangeCommands.ALL, AlgebraCommands.ALL, ListCommands.ALL, QueueCommands.ALL,
        StreamCommands.ALL, DumpCommands.ALL)
        .flatMap(List::stream).collect(Collectors.toConcurrentMap(CommandSpec::name, spec -> spec));

    private CommandTable() {
    }

    /** Returns the command called {@code name}, which must be in upper case, or null. */
    public static CommandSpec find(String name) {
        return BY_NAME.get(name);
    }

    /** Returns the command that {@code word} names in any letter case, or null. */
    public static CommandSpec find(byte[] word) {
        return find(name(word));
    }

    /**
     * Returns at most the first 32 bytes of {@code word} as ASCII text in upper case. No command has so long a name.
     */
    public static String name(byte[] word) {
        return new String(word, 0, Math.min(word.length, MAX_NAME_LENGTH), US_ASCII).toUpperCase(Locale.ROOT);
    }

    /** Returns all commands, ordered by name. */
    public static List<CommandSpec> all() {
        return BY_NAME.values().stream().sorted(Comparator.comparing(CommandSpec::name)).toList();
    }
}
