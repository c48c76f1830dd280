package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.wire.OpCode;

/**
 * Holds what stood between MULTI and EXEC, as one command. Its arguments follow, with numbers in decimal. Here
 * {@code watched} is the number of watched keys, and {@code words} is the number of words of one command.
 * <pre>
 *   watched  (key  revision) ...  (words  word ...) ...
 * </pre>
 *
 * @param watched  each with the revision of the store at its WATCH; a later change of one cancels the transaction
 * @param commands each with its name first
 */
public record Transaction(List<KeyRevision> watched, List<List<byte[]>> commands) {
    /** The request by which a node passes a transaction on. */
    public static final String NAME = "BALSA.EXEC";

    /**
     * Returns the command for the log, with the {@link Needs} of all its commands, and the right to read if a key is
     * watched. Throws a {@link CommandException} if a command is unknown, has a wrong number of words, or too long a
     * key.
     */
    public Command command() {
        final List<byte[]> arguments = new ArrayList<>();
        arguments.add(Decimal.format(watched.size()));
        for (final KeyRevision watch : watched) {
            arguments.add(watch.key());
            arguments.add(Decimal.format(watch.revision()));
        }
        long needs = watched.isEmpty() ? 0 : Needs.READ_RIGHT;
        for (final List<byte[]> words : commands) {
            needs |= Needs.of(words);
            arguments.add(Decimal.format(words.size()));
            arguments.addAll(words);
        }
        return new Command(OpCode.TRANSACTION, arguments, needs);
    }

    /** Reads the arguments of a {@link #command}; throws a {@link CommandException} when they are malformed. */
    public static Transaction of(List<byte[]> arguments) {
        final List<KeyRevision> watched = new ArrayList<>();
        final long count = number(arguments, 0, 0, (arguments.size() - 1) / 2);
        int at = 1;
        while (watched.size() < count) {
            watched.add(new KeyRevision(arguments.get(at), number(arguments, at + 1, 0, Long.MAX_VALUE)));
            at += 2;
        }
        final List<List<byte[]>> commands = new ArrayList<>();
        while (at < arguments.size()) {
            final int end = at + 1 + (int) number(arguments, at, 1, arguments.size() - at - 1L);
            commands.add(arguments.subList(at + 1, end));
            at = end;
        }
        return new Transaction(watched, commands);
    }

    /**
     * Parses the argument at {@code at} as a number from {@code least} to {@code most}, inclusive. Throws a
     * {@link CommandException} if it is missing or anything else.
     */
    private static long number(List<byte[]> arguments, int at, long least, long most) {
        final boolean isNumber = at < arguments.size() && Decimal.isNumber(arguments.get(at));
        final long number = isNumber ? Decimal.parse(arguments.get(at)) : -1;
        if (number < least || number > most) {
            throw new CommandException("argument " + (at + 1) + " of " + NAME + " is malformed; use MULTI and EXEC");
        }
        return number;
    }
}
