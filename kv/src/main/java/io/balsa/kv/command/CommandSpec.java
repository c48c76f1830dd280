package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static io.balsa.kv.command.CommandSpec.Trait.BLOCKS;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.SHOWS_TIME;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.balsa.kv.data.KvReply;
import io.balsa.raft.spi.Levels;

/**
 * Holds all facts of one command on keys. Arity and key positions count the name too, as COMMAND reports them.
 * {@code firstKey} is 0 if no key has a fixed position, and {@code keyStep} is the distance between keys.
 * {@code effort} says how the command's work grows; the factories set {@code Effort.LOOKS_UP}.
 *
 * @param name    the command's name in upper case
 * @param level   the lowest of the {@link Levels} at which every member knows the command
 * @param arity   the exact number of words, or the negated minimum
 * @param lastKey the position of the last key; a negative one counts from the end
 */
public record CommandSpec(String name, int level, int arity, int firstKey, int lastKey, int keyStep, Set<Trait> traits,
                          Effort effort, Body body) {
    /** Says how the store has to run a command. */
    public enum Trait {
        /** The command may change keys or publish, and needs the right to write. Others need the right to read. */
        WRITES,
        /** The command may add each argument's bytes and one element for it, so a full store refuses it. */
        GROWS,
        /** The command may add far more than its arguments hold, so the leader runs it first to learn how much. */
        AMPLIFIES,
        /** The command grows the state only by a key's first expiry, so a full store still renews expiries. */
        SETS_EXPIRY,
        /** The command only reads, but its reply depends on the current time, so it goes through the log. */
        SHOWS_TIME,
        /** Outside transactions and scripts, a null reply from the body makes the node wait for a key. */
        BLOCKS
    }

    /** Executes a command. Every member runs it, so the result follows from the keys and the arguments alone. */
    @FunctionalInterface
    public interface Body {
        /**
         * Executes the command on {@code keys}, and returns its reply.
         *
         * @param arguments the words after the name, as many as the arity allows
         * @throws CommandException for every wrong argument or value
         */
        KvReply run(Keyspace keys, List<byte[]> arguments);
    }

    /** Describes a command whose only key is its first argument. */
    static CommandSpec ofKey(String name, int level, int arity, Body body, Trait... traits) {
        return new CommandSpec(name, level, arity, 1, 1, 1, Set.of(traits), Effort.LOOKS_UP, body);
    }

    /** Describes a command whose keys are at the positions 1 to {@code lastKey}, where -1 means the last argument. */
    static CommandSpec ofKeys(String name, int level, int arity, int lastKey, Body body, Trait... traits) {
        return new CommandSpec(name, level, arity, 1, lastKey, 1, Set.of(traits), Effort.LOOKS_UP, body);
    }

    /** Describes a command whose arguments are keys and values in turn. */
    static CommandSpec ofPairs(String name, int level, int arity, Body body, Trait... traits) {
        return new CommandSpec(name, level, arity, 1, -1, 2, Set.of(traits), Effort.LOOKS_UP, body);
    }

    /** Describes a command without keys at fixed places. */
    static CommandSpec keyless(String name, int level, int arity, Body body, Trait... traits) {
        return new CommandSpec(name, level, arity, 0, 0, 0, Set.of(traits), Effort.LOOKS_UP, body);
    }

    /** Returns a copy whose effort is {@code more}, for a command whose work grows with the state. */
    CommandSpec costs(Effort more) {
        return new CommandSpec(name, level, arity, firstKey, lastKey, keyStep, traits, more, body);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Tells whether the command takes this many words, its name included. */
    public boolean takes(int words) {
        return arity < 0 ? words >= -arity : words == arity;
    }

    /**
     * Returns the keys that stand at fixed places among the arguments. The arguments exclude the command's name, and
     * must satisfy the arity.
     */
    public List<byte[]> keys(List<byte[]> arguments) {
        final List<byte[]> keys = new ArrayList<>();
        final int last = lastKey < 0 ? arguments.size() + 1 + lastKey : lastKey;
        for (int i = firstKey; i > 0 && i <= last; i += keyStep) {
            keys.add(arguments.get(i - 1));
        }
        return keys;
    }
}
