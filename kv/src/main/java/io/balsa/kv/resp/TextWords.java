package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.ErrorWords;

/**
 * Reads the words after a command's name. A wrong or missing word throws an {@link IllegalArgumentException}, whose
 * message is the error for the client. Position 0 is the first word after the name.
 *
 * @param command the name for error messages, in lower case; with a subcommand as in {@code client|list}
 * @param words the arguments, with one character for each byte
 */
record TextWords(String command, List<String> words) {
    private static final int MAX_QUOTE_LENGTH = 128;

    /** Returns the arguments of {@code request}, which are all its words but the first. */
    static TextWords of(String name, List<byte[]> request) {
        return new TextWords(name.toLowerCase(Locale.ROOT),
            request.stream().skip(1).map(word -> new String(word, ISO_8859_1)).toList());
    }

    /** Returns the words after the first, which is appended to {@code command}. Throws if there is no word. */
    TextWords subcommand() {
        return new TextWords(command + "|" + atLeast(1).option(0), words.subList(1, words.size()));
    }

    /** Returns this object, or throws Redis' arity error unless there are exactly {@code count} words. */
    TextWords exactly(int count) {
        return between(count, count);
    }

    /** Returns this object, or throws Redis' arity error if there are fewer than {@code count} words. */
    TextWords atLeast(int count) {
        return between(count, Integer.MAX_VALUE);
    }

    /** Returns this object, or throws Redis' arity error unless there are {@code least} to {@code most} words. */
    TextWords between(int least, int most) {
        require(size() >= least && size() <= most, "wrong number of arguments for '" + command + "' command");
        return this;
    }

    /** Returns {@code request}, or throws Redis' arity error if there is any word. */
    Request none(Request request) {
        exactly(0);
        return request;
    }

    int size() {
        return words.size();
    }

    /** Returns a word as it was sent, or throws a syntax error if it is missing. */
    String get(int position) {
        require(position < size(), "syntax error");
        return words.get(position);
    }

    /** Returns a word in lower case, cut to {@code MAX_QUOTE_LENGTH} characters. */
    String option(int position) {
        return cut(get(position)).toLowerCase(Locale.ROOT);
    }

    /** Returns all words as {@link #option} does. */
    List<String> options() {
        return IntStream.range(0, size()).mapToObj(this::option).toList();
    }

    /** Returns a word in lower case, or throws a syntax error unless it is among the lower-case {@code choices}. */
    String oneOf(int position, String... choices) {
        require(List.of(choices).contains(option(position)), "syntax error");
        return option(position);
    }

    /** Returns a word as a signed decimal integer, or throws if it is missing or is not one. */
    long number(int position) {
        final byte[] digits = get(position).getBytes(ISO_8859_1);
        require(Decimal.isNumber(digits), "value is not an integer or out of range");
        return Decimal.parse(digits);
    }

    /**
     * Returns Redis' error message for an unknown command. It quotes the name and the start of the arguments, each
     * limited to about {@code MAX_QUOTE_LENGTH} bytes.
     */
    static String unknownCommand(List<byte[]> request) {
        final StringBuilder shown = new StringBuilder();
        for (int i = 1; i < request.size() && shown.length() < MAX_QUOTE_LENGTH; i++) {
            shown.append(quoted(request.get(i), MAX_QUOTE_LENGTH - shown.length())).append(' ');
        }
        return ErrorWords.UNKNOWN_COMMAND + " " + quoted(request.getFirst(), MAX_QUOTE_LENGTH)
            + ", with args beginning with: " + shown;
    }

    /** Returns the first {@code atMostBytes} of {@code word}, decoded as UTF-8, in single quotes. */
    private static String quoted(byte[] word, int atMostBytes) {
        return "'" + new String(word, 0, Math.min(word.length, atMostBytes), UTF_8) + "'";
    }

    /**
     * Returns the exception that reports the first word as an unknown subcommand. {@code known} lists the supported
     * subcommands for the message, as in "CHANNELS, NUMSUB and NUMPAT".
     */
    IllegalArgumentException unknownSubcommand(String known) {
        return new IllegalArgumentException("unknown subcommand '" + cut(get(0)) + "'. Known are " + known);
    }

    /** Throws {@code IllegalArgumentException} with the message {@code otherwise} unless {@code holds}. */
    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Returns at most the first {@code MAX_QUOTE_LENGTH} characters of {@code word}. */
    private static String cut(String word) {
        return word.substring(0, Math.min(word.length(), MAX_QUOTE_LENGTH));
    }
}
