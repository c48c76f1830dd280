package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Scores;

/**
 * Reads the arguments of a command, and refuses wrong ones with a {@code CommandException} that has Redis' error
 * message. A word is one argument.
 */
final class Words {
    static final String NO_INTEGER = "value is not an integer or out of range";
    static final String NO_FLOAT = "value is not a valid float";

    private final List<byte[]> arguments;
    private int next;

    /** Creates a cursor whose next word is the argument at index {@code first}. */
    Words(List<byte[]> arguments, int first) {
        this.arguments = arguments;
        this.next = first;
    }

    /** Returns the number of unread arguments. */
    int left() {
        return arguments.size() - next;
    }

    /** Consumes the next word, or throws a syntax error if none is left. */
    byte[] next() {
        require(left() > 0);
        return arguments.get(next++);
    }

    /** Consumes the next word as {@code next()} does, and returns at most its first 32 bytes, in upper case. */
    String option() {
        return CommandTable.name(next());
    }

    /**
     * Consumes the next word if it is {@code option} in any letter case, and tells whether it did. The caller must give
     * {@code option} in upper case.
     */
    boolean take(String option) {
        final boolean found = left() > 0 && CommandTable.name(arguments.get(next)).equals(option);
        next += found ? 1 : 0;
        return found;
    }

    /**
     * Consumes the next {@code count} words, and returns a view of them. Throws a syntax error if fewer are left. The
     * caller ensures that {@code count} is at least 0.
     */
    List<byte[]> several(long count) {
        require(count <= left());
        final int from = next;
        next += (int) count;
        return arguments.subList(from, next);
    }

    /** Reads a count and as many keys. Returns the keys. Throws if the count is below 1, or if keys are missing. */
    List<byte[]> countedKeys() {
        return several(atLeast(1, next(), "numkeys should be greater than 0"));
    }

    /**
     * Reads the optional {@code COUNT n} with which LMPOP and ZMPOP end. Returns n, or 1 if it is absent. Throws if n
     * is below 1, or if any other word is left.
     */
    long finalCount() {
        final long count = take("COUNT") ? atLeast(1, next(), "count should be greater than 0") : 1;
        end();
        return count;
    }

    /**
     * Consumes the next word, and returns false for {@code first} and true for {@code second}, in any letter case. Any
     * other word is a syntax error. The caller must give both options in upper case.
     */
    boolean isSecondOf(String first, String second) {
        final String option = option();
        require(option.equals(first) || option.equals(second));
        return option.equals(second);
    }

    /** Throws a syntax error if any argument is unread. */
    void end() {
        require(left() == 0);
    }

    static List<byte[]> afterFirst(List<byte[]> arguments) {
        return arguments.subList(1, arguments.size());
    }

    /** Throws a syntax error unless {@code wellFormed} is true. */
    static void require(boolean wellFormed) {
        if (!wellFormed) {
            throw syntaxError();
        }
    }

    static CommandException syntaxError() {
        return new CommandException("syntax error");
    }

    /** Throws the error "wrong number of arguments" for {@code command}, unless {@code fits} is true. */
    static void requireArity(boolean fits, String command) {
        if (!fits) {
            throw new CommandException("wrong number of arguments for '" + command + "' command");
        }
    }

    /** Parses an integer as the overload does, with the message {@code NO_INTEGER}. */
    static long integer(byte[] text) {
        return integer(text, NO_INTEGER);
    }

    /**
     * Parses a decimal {@code long} without a plus sign, spaces or leading zeros. Throws a {@code CommandException}
     * with the message {@code complaint} for any other text.
     */
    static long integer(byte[] text, String complaint) {
        if (!Decimal.isNumber(text)) {
            throw new CommandException(complaint);
        }
        return Decimal.parse(text);
    }

    /** Parses an integer. Throws with the message {@code complaint} if it is malformed or below {@code least}. */
    static long atLeast(long least, byte[] text, String complaint) {
        final long number = integer(text, complaint);
        if (number < least) {
            throw new CommandException(complaint);
        }
        return number;
    }

    /** Parses an integer, and throws unless it is from {@code least} to {@code most}, both included. */
    static long between(long least, long most, byte[] text) {
        final long number = integer(text);
        if (number < least || number > most) {
            throw new CommandException("value is out of range, value must between " + least + " and " + most);
        }
        return number;
    }

    /** Parses an integer that can be negated, which excludes {@link Long#MIN_VALUE}. */
    static long negatable(byte[] text) {
        return between(-Long.MAX_VALUE, Long.MAX_VALUE, text);
    }

    /** Parses an integer, and throws if it is malformed or negative. */
    static long count(byte[] text) {
        return atLeast(0, text, "value is out of range, must be positive");
    }

    /** Parses a score of a sorted set. Throws with the message {@code complaint} if it is malformed or NaN. */
    static double score(byte[] text, String complaint) {
        final double score = Scores.parse(text);
        if (Double.isNaN(score)) {
            throw new CommandException(complaint);
        }
        return score;
    }

    /**
     * Returns at most the first 128 bytes of {@code word} for an error message, with a space for each byte that is not
     * printable ASCII. It adds no quotation marks.
     */
    static String quoted(byte[] word) {
        return new String(word, 0, Math.min(word.length, 128), US_ASCII).replaceAll("[^ -~]", " ");
    }
}
