package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.balsa.kv.data.Decimal;

/**
 * Reads the words after a command's name. A wrong one is an {@link IllegalArgumentException} with the text of Redis.
 *
 * @param command in lower case; a subcommand follows its command after a bar
 * @param words   with one character for each byte
 */
record TextWords(String command, List<String> words) {
    private static final int MAX_QUOTE_LENGTH = 128;

    static TextWords of(String name, List<byte[]> request) {
        return new TextWords(name.toLowerCase(Locale.ROOT),
            request.stream().skip(1).map(word -> new String(word, ISO_8859_1)).toList());
    }

    /** Takes the first word as the name of a subcommand. */
    TextWords subcommand() {
        return new TextWords(command + "|" + atLeast(1).option(0), words.subList(1, words.size()));
    }

    TextWords exactly(int count) {
        return between(count, count);
    }

    TextWords atLeast(int count) {
        return between(count, Integer.MAX_VALUE);
    }

    TextWords between(int least, int most) {
        require(size() >= least && size() <= most, "wrong number of arguments for '" + command + "' command");
        return this;
    }

    /** Returns the request of a command that takes no arguments. */
    Request none(Request request) {
        exactly(0);
        return request;
    }

    int size() {
        return words.size();
    }

    String get(int position) {
        require(position < size(), "syntax error");
        return words.get(position);
    }

    /** Returns a word in lower case. */
    String option(int position) {
        return cut(get(position)).toLowerCase(Locale.ROOT);
    }

    /** Returns all words in lower case. */
    List<String> options() {
        return IntStream.range(0, size()).mapToObj(this::option).toList();
    }

    /** Returns a word in lower case that has to be among the choices. */
    String oneOf(int position, String... choices) {
        require(List.of(choices).contains(option(position)), "syntax error");
        return option(position);
    }

    long number(int position) {
        final byte[] digits = get(position).getBytes(ISO_8859_1);
        require(Decimal.isNumber(digits), "value is not an integer or out of range");
        return Decimal.parse(digits);
    }

    static String unknownCommand(List<byte[]> request) {
        final StringBuilder shown = new StringBuilder();
        for (int i = 1; i < request.size() && shown.length() < MAX_QUOTE_LENGTH; i++) {
            shown.append(quoted(request.get(i), MAX_QUOTE_LENGTH - shown.length())).append(' ');
        }
        return "unknown command " + quoted(request.getFirst(), MAX_QUOTE_LENGTH)
            + ", with args beginning with: " + shown;
    }

    private static String quoted(byte[] word, int atMostBytes) {
        return "'" + new String(word, 0, Math.min(word.length, atMostBytes), UTF_8) + "'";
    }

    IllegalArgumentException unknownSubcommand(String known) {
        return new IllegalArgumentException("unknown subcommand '" + cut(get(0)) + "'. Known are " + known);
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private static String cut(String word) {
        return word.substring(0, Math.min(word.length(), MAX_QUOTE_LENGTH));
    }
}
