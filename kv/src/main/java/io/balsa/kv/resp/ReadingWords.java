package io.balsa.kv.resp;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

import io.balsa.kv.data.Decimal;
import io.balsa.raft.Reading;

/** Translates between a {@link Reading} and {@code BALSA.READS}, the command that switches a connection to it. */
public final class ReadingWords {
    /** What {@code BALSA.AGE} answers when the node cannot bound the age of a read. */
    public static final long UNKNOWN_AGE = -1;

    private ReadingWords() {
    }

    /** Returns the command. An age is rounded down to milliseconds. */
    public static List<byte[]> command(Reading reading) {
        return List.of(ascii("BALSA.READS"), argument(reading));
    }

    /** Returns the command's argument. */
    public static byte[] argument(Reading reading) {
        return reading.maxAge().map(age -> Decimal.format(age.toMillis())).orElseGet(() -> ascii(reading.toString()));
    }

    /** Parses the command's argument, or throws an {@link IllegalArgumentException} that lists the choices. */
    static Reading parse(byte[] argument) {
        if (Decimal.isNumber(argument) && Decimal.parse(argument) >= 0) {
            final long millis = Decimal.parse(argument);
            return millis == 0 ? Reading.ANYWHERE : Reading.atMost(Duration.ofMillis(millis));
        }
        return switch (new String(argument, StandardCharsets.US_ASCII).toUpperCase(Locale.ROOT)) {
            case "LEADER" -> Reading.LEADER;
            case "ANYWHERE" -> Reading.ANYWHERE;
            case "STALE" -> Reading.STALE;
            default -> throw new IllegalArgumentException(
                "BALSA.READS takes LEADER, ANYWHERE, STALE, or the greatest age in milliseconds");
        };
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
