package io.balsa.kv.store;

import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandSpec.Trait;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.Effort;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.raft.spi.Levels;

/**
 * Computes the flags that say what a command above {@linkplain Levels level} 1 needs to run. They are stored in its log
 * entry.
 */
public final class Needs {
    public static final long READ_RIGHT = 1;
    public static final long WRITE_RIGHT = 2;
    /** The command may grow the state, and so needs free heap. */
    public static final long MEMORY = 4;
    /** The command needs the current cluster time, and so goes through the log. */
    public static final long TIME = 8;
    /** The command needs a {@link ScriptRun} at the leader. */
    public static final long LEADER_RUN = 16;
    /** The command's work or reply may grow with the state. */
    public static final long EFFORT = 32;
    /** A DUMP in the command refuses what Redis would misread. Set from {@link Levels#CHECKED_DUMPS} on. */
    public static final long CHECKED_DUMPS = 64;

    /** The prefix of {@code BALSA.IF key revision command...}, which runs the command only at that revision. */
    static final String IF = "BALSA.IF";
    static final int IF_WORDS = 3;
    /** A pop of more elements than this gets {@link #EFFORT}. */
    private static final int MAX_CHEAP_POP = 64;
    private static final Set<String> SCRIPT_COMMANDS = Set.of("EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO", "SCRIPT");

    private Needs() {
    }

    /** Tells whether an upper-case name is in the {@code CommandTable}, is a script command, or is {@code IF}. */
    public static boolean isKnown(String name) {
        return CommandTable.find(name) != null || isOfScripts(name) || name.equals(IF);
    }

    /** Tells whether an upper-case name is that of a command that runs or manages scripts. */
    static boolean isOfScripts(String name) {
        return SCRIPT_COMMANDS.contains(name);
    }

    /**
     * Validates a command, and returns its flags. An {@code IF} prefix adds {@code READ_RIGHT}.
     *
     * @throws CommandException when it is unknown, has too few or too many words, or a key that is too long
     */
    static long of(List<byte[]> words) {
        final int first = afterConditions(words);
        return (first == 0 ? 0 : READ_RIGHT) | ofOne(words.subList(first, words.size()));
    }

    /**
     * Returns the lowest level at which the log may hold this command, which is at least {@code Levels.STORE_TYPES}.
     * The words must have passed {@code of}.
     */
    static int level(List<byte[]> words) {
        final CommandSpec spec = CommandTable.find(words.get(afterConditions(words)));
        return spec == null ? Levels.STORE_TYPES : Math.max(Levels.STORE_TYPES, spec.level());
    }

    /** Returns the position of the command's name after all {@link #IF} prefixes. Throws if no name follows them. */
    public static int afterConditions(List<byte[]> words) {
        int first = 0;
        while (CommandTable.name(words.get(first)).equals(IF)) {
            first += IF_WORDS;
            if (first >= words.size()) {
                throw arity(IF);
            }
        }
        return first;
    }

    /**
     * Validates a command without {@link #IF} prefixes, and returns its flags. The {@code SCRIPT_COMMANDS} get
     * {@code LEADER_RUN} and rights only, and their keys are not checked. Of them, EVAL, EVALSHA and SCRIPT FLUSH count
     * as writes.
     */
    private static long ofOne(List<byte[]> words) {
        final String name = CommandTable.name(words.getFirst());
        if (isOfScripts(name)) {
            final boolean isOfCache = name.equals("SCRIPT");
            if (words.size() < (isOfCache ? 2 : 3)) {
                throw arity(name);
            }
            final boolean writes = isOfCache ? CommandTable.name(words.get(1)).equals("FLUSH") : !name.endsWith("_RO");
            return LEADER_RUN | READ_RIGHT | (writes ? WRITE_RIGHT : 0);
        }
        final CommandSpec spec = CommandTable.find(name);
        if (spec == null) {
            throw new CommandException("'" + name + "' is no command on keys");
        }
        if (!spec.takes(words.size())) {
            throw arity(name);
        }
        spec.keys(words.subList(1, words.size())).forEach(Needs::checkKey);
        return (spec.has(Trait.WRITES) ? WRITE_RIGHT : READ_RIGHT) | (spec.has(Trait.GROWS) ? MEMORY : 0)
            | (spec.has(Trait.SHOWS_TIME) ? TIME : 0) | (spec.has(Trait.AMPLIFIES) ? LEADER_RUN : 0)
            | (spec.effort() != Effort.LOOKS_UP || popsMany(spec, words) ? EFFORT : 0);
    }

    /**
     * Tells whether the command is a pop whose last word, taken as its count, is a number above {@link #MAX_CHEAP_POP}.
     */
    private static boolean popsMany(CommandSpec spec, List<byte[]> words) {
        return spec.name().contains("POP") && words.size() > 2 && Decimal.isNumber(words.getLast())
            && Decimal.parse(words.getLast()) > MAX_CHEAP_POP;
    }

    /** Throws a {@link CommandException} with TOOLARGE if {@code key} is too long. */
    public static void checkKey(byte[] key) {
        if (key.length > Limits.KEY_BYTES) {
            throw new CommandException(new KvReply.Failure(KvReply.Code.TOOLARGE, "a key of " + key.length
                + " bytes, the limit is " + Limits.KEY_BYTES));
        }
    }

    /** Returns the exception for a wrong number of arguments to the command {@code name}. */
    public static CommandException arity(String name) {
        return new CommandException("wrong number of arguments for '" + name.toLowerCase(Locale.ROOT) + "' command");
    }
}
