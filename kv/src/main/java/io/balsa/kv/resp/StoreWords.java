package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Needs;
import io.balsa.kv.store.Transaction;
import io.balsa.kv.wire.OpCode;

/**
 * Parses the requests about keys. A request in a form that {@linkplain io.balsa.raft.spi.Levels level} 1 has becomes
 * the operation of level 1, so that it works in every group. Lists of words begin with the request's name.
 */
public final class StoreWords {
    /** Precedes a request that a node passes on, and asks for a {@link io.balsa.kv.store.PackedReply}. */
    private static final byte[] PACKED = "BALSA.PACKED".getBytes(US_ASCII);
    private static final KvReply.Failure NO_INTEGER = KvReply.Failure.error("value is not an integer or out of range");
    private static final KvReply.Failure OVERFLOW = KvReply.Failure.error("decrement would overflow");
    private static final int DEFAULT_SCAN_COUNT = 10;

    private StoreWords() {
    }

    /**
     * Returns {@code words} with the prefix that asks for a packed reply. That is a reply encoded as one bulk string,
     * so that it keeps its shape on the way from the leader.
     */
    public static List<byte[]> packed(List<byte[]> words) {
        return Stream.concat(Stream.of(PACKED), words.stream()).toList();
    }

    /** Tells whether the first word is {@code BALSA.PACKED}, in upper case, and a request follows it. */
    public static boolean isPacked(List<byte[]> words) {
        return words.size() > 1 && Arrays.equals(words.getFirst(), PACKED);
    }

    /**
     * Tells whether Redis finds this error only when it executes the command, so that a transaction goes on. That is
     * assumed for every ERR of a command of the {@code CommandTable} that has the right number of words.
     */
    public static boolean isOfExecution(KvReply.Failure failure, List<byte[]> words) {
        final CommandSpec spec = failure.code() == KvReply.Code.ERR && !words.isEmpty()
            ? CommandTable.find(words.getFirst()) : null;
        return spec != null && spec.takes(words.size());
    }

    /** Parses WATCH, and throws if a key is too long. */
    static Request watch(List<byte[]> words) {
        return new Request.OfTransaction.Watch(checkedArguments(words, 1));
    }

    /**
     * Parses the request that follows the {@code BALSA.PACKED} prefix. Returns null if {@code operation} does not know
     * that request. Throws unless {@code isPacked} accepts the words.
     */
    static Request unpacked(List<byte[]> words) {
        requireArity(isPacked(words), "BALSA.PACKED");
        return operation(words.subList(1, words.size()));
    }

    /** Parses as {@code operation(String, List)} does, with the first word in upper case as the name. */
    static Request operation(List<byte[]> words) {
        return operation(CommandTable.name(words.getFirst()), words);
    }

    /**
     * Parses BALSA.DO, BALSA.TRY, BALSA.REVISION or a request that {@code command} knows. Returns null for any other,
     * including BALSA.RANGE and WATCH. Throws a {@link CommandException} if the request is malformed or too large.
     * Outside a session, a read that can bypass the log becomes a {@code Call.Point}, and any other command a
     * {@code Call.Update}.
     */
    static Request operation(String name, List<byte[]> words) {
        if (name.equals("BALSA.DO")) {
            return inSession(words, false);
        }
        if (name.equals("BALSA.TRY")) {
            return inSession(words, true);
        }
        if (words.size() == 1 && name.equals("BALSA.REVISION")) {
            return new Request.Plain(new Call.Revision());
        }
        final Command command = commandWithinLimits(name, words);
        return command == null ? null
            : new Request.Plain(command.isLook() ? new Call.Point(command) : new Call.Update(command));
    }

    /**
     * Parses as {@link #command} does, and throws if the command is too large for the log. The node that the client
     * talks to checks this, so that the leader never refuses a forwarded command for its size.
     */
    private static Command commandWithinLimits(String name, List<byte[]> words) {
        final Command command = command(name, words);
        if (command != null && !command.fits()) {
            throw new CommandException(new KvReply.Failure(KvReply.Code.TOOLARGE, Command.tooLong()));
        }
        return command;
    }

    /**
     * Parses a command for the store, or returns null if {@code name}, in upper case, is unknown. It knows the
     * operations of level 1, {@code Transaction.NAME}, and what {@code Needs.isKnown} accepts, such as scripts and the
     * commands of the {@code CommandTable}. Throws if the command is malformed.
     */
    private static Command command(String name, List<byte[]> words) {
        return switch (name) {
            case "GET", "STRLEN" -> ofOneKey(name, words, 2);
            case "SET" -> words.size() > 3 ? Command.call(words) : ofOneKey(name, words, 3);
            case "APPEND", "CASABSENT" -> ofOneKey(name, words, 3);
            case "CAS" -> ofOneKey(name, words, 4);
            case "EXISTS", "MGET", "DEL" -> {
                requireArity(words.size() > 1, name);
                yield new Command(OpCode.valueOf(name), checkedArguments(words, 1));
            }
            case "MSET" -> {
                requireArity(words.size() > 1 && words.size() % 2 == 1, name);
                yield new Command(OpCode.MSET, checkedArguments(words, 2));
            }
            case "INCR", "DECR", "INCRBY", "DECRBY" -> increment(name, words);
            case Transaction.NAME -> Transaction.of(words.subList(1, words.size())).command();
            default -> Needs.isKnown(name) ? Command.call(words) : null;
        };
    }

    /** Parses a command of exactly {@code count} words, its name included, whose only key is the first argument. */
    private static Command ofOneKey(String name, List<byte[]> words, int count) {
        requireArity(words.size() == count, name);
        return new Command(OpCode.valueOf(name), checkedArguments(words, count));
    }

    /** Returns all arguments, after checking the length of the keys: the first argument and every {@code step}th. */
    private static List<byte[]> checkedArguments(List<byte[]> words, int step) {
        for (int i = 1; i < words.size(); i += step) {
            Needs.checkKey(words.get(i));
        }
        return List.copyOf(words.subList(1, words.size()));
    }

    /** Parses INCR, DECR, INCRBY or DECRBY into an INCRBY. Throws if the amount to subtract cannot be negated. */
    private static Command increment(String name, List<byte[]> words) {
        final boolean hasAmount = name.endsWith("BY");
        requireArity(words.size() == (hasAmount ? 3 : 2), name);
        final long amount = hasAmount ? integer(words.get(2)) : 1;
        final boolean subtracts = name.startsWith("DECR");
        if (subtracts && amount == Long.MIN_VALUE) {
            throw new CommandException(OVERFLOW);
        }
        Needs.checkKey(words.get(1));
        return new Command(OpCode.INCRBY, List.of(words.get(1)), subtracts ? -amount : amount);
    }

    /**
     * Parses {@code BALSA.DO client sequence acknowledged command...}. Throws if the request is malformed or too large,
     * the sequence number is below 1, or {@code command} does not know the inner command.
     */
    private static Request inSession(List<byte[]> words, boolean ifCached) {
        if (words.size() < 5) {
            throw new CommandException("BALSA.DO takes a client id, a sequence number, the highest sequence number "
                + "whose reply the client has, and a command");
        }
        final String name = CommandTable.name(words.get(4));
        final Command command = commandWithinLimits(name, words.subList(4, words.size()));
        if (command == null) {
            throw new CommandException("BALSA.DO executes operations on the store only, not '" + name + "'");
        }
        final long sequence = number("sequence number", words.get(2));
        if (sequence < 1) {
            throw new CommandException("sequence numbers start at 1");
        }
        return new Request.InSession(number("client", words.get(1)), sequence, number("acknowledged", words.get(3)),
            command, ifCached);
    }

    /**
     * Parses {@code BALSA.RANGE prefix limit [after]}; {@code typed} asks for the keys' types too. A limit outside 1 to
     * {@code Limits.RANGE_KEYS} throws. The caller must have checked the number of words.
     */
    static Request range(List<byte[]> words, boolean typed) {
        final long limit = number("limit", words.get(2));
        if (limit < 1 || limit > Limits.RANGE_KEYS) {
            throw new CommandException("limit: 1 to " + Limits.RANGE_KEYS);
        }
        return new Request.Plain(new Call.Range(words.get(1), words.size() == 4 ? words.get(3) : null, (int) limit,
            typed));
    }

    /**
     * Parses {@code SCAN cursor} with the options MATCH, COUNT and TYPE; by default every key matches. A COUNT above
     * {@code Limits.RANGE_KEYS} is lowered to that, and one below 1 throws like any syntax error.
     */
    static Request scan(List<byte[]> words) {
        if (!Decimal.isNumber(words.get(1))) {
            throw new CommandException("invalid cursor");
        }
        byte[] pattern = {'*'};
        long count = DEFAULT_SCAN_COUNT;
        String type = null;
        for (int i = 2; i < words.size(); i += 2) {
            switch (i + 1 < words.size() ? CommandTable.name(words.get(i)) : "") {
                case "MATCH" -> pattern = words.get(i + 1);
                case "COUNT" -> count = integer(words.get(i + 1));
                case "TYPE" -> type = CommandTable.name(words.get(i + 1));
                default -> throw new CommandException("syntax error");
            }
        }
        if (count < 1) {
            throw new CommandException("syntax error");
        }
        return new Request.Scan(Decimal.parse(words.get(1)), pattern, (int) Math.min(count, Limits.RANGE_KEYS), type);
    }

    /** Parses a signed integer, or throws a {@code CommandException} with {@code NO_INTEGER}. */
    private static long integer(byte[] text) {
        if (!Decimal.isNumber(text)) {
            throw new CommandException(NO_INTEGER);
        }
        return Decimal.parse(text);
    }

    /** Parses an integer, which may be negative; {@code what} names it in the error. */
    static long number(String what, byte[] text) {
        if (!Decimal.isNumber(text)) {
            throw new CommandException(what + ": not an integer or out of range");
        }
        return Decimal.parse(text);
    }

    /** Throws the error for a wrong number of arguments to command {@code name}, unless {@code hasRightCount}. */
    private static void requireArity(boolean hasRightCount, String name) {
        if (!hasRightCount) {
            throw Needs.arity(name);
        }
    }
}
