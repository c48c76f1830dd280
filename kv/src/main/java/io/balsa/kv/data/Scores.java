package io.balsa.kv.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads doubles as C's {@code strtod} does, and writes them as Redis does since 7.2: with the fewest digits. */
public final class Scores {
    /** The buffer that Redis has for a long double. */
    private static final int MAX_LENGTH = 5 * 1024 - 1;
    private static final Pattern DECIMAL = Pattern.compile("(?i)[+-]?(\\d++\\.?\\d*+|\\.\\d++)(e[+-]?\\d++)?");
    private static final Pattern HEXADECIMAL =
        Pattern.compile("(?i)[+-]?0x([\\da-f]++\\.?[\\da-f]*+|\\.[\\da-f]++)(p[+-]?\\d++)?");
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");
    private static final Pattern ZERO = Pattern.compile("(?i)[+-]?([0.]++(e.*)?|0x[0.]++(p.*)?)");
    private static final double LARGEST_WHOLE = 0x1p62;

    private Scores() {
    }

    /** Returns the number; NaN when the text is no number, or too large or too small for a double. */
    public static double parse(byte[] text) {
        final double number = nearest(text);
        if (number != 0 && !Double.isInfinite(number)) {
            return number;
        }
        return (number == 0 ? ZERO : INFINITY).matcher(new String(text, US_ASCII)).matches() ? number : Double.NaN;
    }

    /** Returns the nearest double, which may be zero or infinite; NaN when the text is no number. */
    public static double nearest(byte[] text) {
        if (text.length > MAX_LENGTH) {
            return Double.NaN;
        }
        final String word = new String(text, US_ASCII);
        if (DECIMAL.matcher(word).matches()) {
            return Double.parseDouble(word);
        }
        if (INFINITY.matcher(word).matches()) {
            return text[0] == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        final Matcher hexadecimal = HEXADECIMAL.matcher(word);
        return hexadecimal.matches() ? Double.parseDouble(hexadecimal.group(2) == null ? word + "p0" : word)
            : Double.NaN;
    }

    /** Tells whether the text is a decimal number of any magnitude. */
    public static boolean isDecimal(byte[] text) {
        return text.length <= MAX_LENGTH && DECIMAL.matcher(new String(text, US_ASCII)).matches();
    }

    /** Spells a number other than NaN. Java specifies the digits exactly since 19, so every JDK gives the same. */
    public static String format(double number) {
        if (Double.isInfinite(number)) {
            return number > 0 ? "inf" : "-inf";
        }
        if (number == Math.rint(number) && Math.abs(number) <= LARGEST_WHOLE) {
            return Long.toString((long) number);
        }
        final BigDecimal decimal = new BigDecimal(Double.toString(number)).stripTrailingZeros();
        final int exponent = decimal.precision() - decimal.scale() - 1;
        // Redis writes up to seven trailing zeros, six decimals, or three digits beside the units without an exponent.
        if ((decimal.scale() >= -7 && decimal.scale() <= 6) || Math.abs(exponent) <= 3) {
            return decimal.toPlainString();
        }
        return decimal.scaleByPowerOfTen(-exponent).toPlainString() + (exponent < 0 ? "e" : "e+") + exponent;
    }
}
