package io.balsa.node.shared;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads sizes and times as people write them: a whole number and its unit, in capital or small letters. */
public final class Amounts {
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,18})([a-z]*)");
    private static final Map<String, Long> BYTES = Map.of("", 1L, "k", 1L << 10, "kib", 1L << 10, "m", 1L << 20,
        "mib", 1L << 20, "g", 1L << 30, "gib", 1L << 30);
    private static final Map<String, Long> MILLIS = Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L);
    private static final long PEBIBYTE = 1L << 50;
    /** Whole hours that a count of nanoseconds can hold: 292 years. */
    private static final Duration MAX_DURATION = Duration.ofHours(Duration.ofNanos(Long.MAX_VALUE).toHours());

    private Amounts() {
    }

    /**
     * Reads a size such as {@code 4096}, {@code 512KiB}, {@code 64m} or {@code 1g}, in bytes. Units are powers of
     * 1,024, and a number without a unit counts bytes.
     *
     * @throws IllegalArgumentException when it is no size, or more than a pebibyte; the message says what to write
     */
    public static long bytes(String text) {
        return parse(text, BYTES, PEBIBYTE, "is not a size; write it like 4096, 512KiB, 64m or 1g",
            "is more than a pebibyte; write a smaller size");
    }

    /**
     * Reads a time such as {@code 300ms}, {@code 5s}, {@code 2m} or {@code 1h}. The unit is required, even for 0.
     *
     * @throws IllegalArgumentException when it is no time, or more than 292 years; the message says what to write
     */
    public static Duration time(String text) {
        return time(text, MAX_DURATION);
    }

    /**
     * Reads a time as {@link #time(String)} does, with an upper limit.
     *
     * @throws IllegalArgumentException also when it is longer than {@code longest}
     */
    public static Duration time(String text, Duration longest) {
        return Duration.ofMillis(parse(text, MILLIS, longest.toMillis(),
            "is not a time; write it like 300ms, 5s, 2m or 1h",
            "is longer than " + format(longest) + "; write a shorter time"));
    }

    /**
     * {@code unreadable} and {@code tooMuch} end the messages for a malformed text and for a value above {@code max}.
     */
    private static long parse(String text, Map<String, Long> units, long max, String unreadable, String tooMuch) {
        final Matcher amount = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
        final Long unit = amount.matches() ? units.get(amount.group(2)) : null;
        if (unit == null) {
            throw new IllegalArgumentException("'" + text + "' " + unreadable);
        }
        final long number = Long.parseLong(amount.group(1));
        if (number > max / unit) {
            throw new IllegalArgumentException("'" + text + "' " + tooMuch);
        }
        return number * unit;
    }

    /** Formats {@code time} in the largest unit that divides it evenly. */
    private static String format(Duration time) {
        final Map.Entry<String, Long> unit = MILLIS.entrySet().stream()
            .filter(larger -> time.toMillis() % larger.getValue() == 0).max(Map.Entry.comparingByValue()).orElseThrow();
        return time.toMillis() / unit.getValue() + unit.getKey();
    }
}
