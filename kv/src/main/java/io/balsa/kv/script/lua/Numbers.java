package io.balsa.kv.script.lua;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.NullMarked;

/** Reads and writes numbers as C's {@code strtod} and {@code printf} do. */
@NullMarked
public final class Numbers {
    /** A double holds every integer of so many digits. */
    private static final int EXACT_DIGITS = 15;
    private static final Pattern SYNTAX = Pattern.compile("\\s*+(?<sign>[-+]?)(?:"
        + "(?<hex>0x(?:\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++))(?<power>p[-+]?\\d++)?"
        + "|(?<decimal>(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[-+]?\\d++)?)|(?<nan>nan)|inf(?:inity)?)\\s*+",
        Pattern.CASE_INSENSITIVE);

    private Numbers() {
    }

    /** Returns the number that the text spells, or nil. */
    public static Object parse(String text, Budget budget) {
        budget.step(8L + text.length());
        if (isShortInteger(text)) {
            return (double) Long.parseLong(text);
        }
        final Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            return NIL;
        }
        final double magnitude;
        if (parts.group("decimal") != null) {
            magnitude = Double.parseDouble(parts.group("decimal"));
        } else if (parts.group("hex") != null) {
            magnitude = Double.parseDouble(parts.group("hex") + Objects.requireNonNullElse(parts.group("power"), "p0"));
        } else {
            magnitude = parts.group("nan") != null ? Double.NaN : Double.POSITIVE_INFINITY;
        }
        return "-".equals(parts.group("sign")) ? -magnitude : magnitude;
    }

    /** Most numbers in scripts are counts and times, for which the pattern is slow. */
    private static boolean isShortInteger(String text) {
        boolean digits = !text.isEmpty() && text.length() <= EXACT_DIGITS;
        for (int i = 0; digits && i < text.length(); i++) {
            digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return digits;
    }

    /** Drops the fraction. A number beyond 64 bits gives the least long, as in Redis on x86. */
    public static long truncate(double number) {
        return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }

    /** Drops the fraction and returns the bits of an unsigned long. */
    public static long truncateUnsigned(double number) {
        return number < 0x1p63 ? (long) number : truncate(number - 0x1p63) ^ Long.MIN_VALUE;
    }

    /** Tells whether {@code number} is whole and below 2^53 in magnitude, so that no other integer rounds to it. */
    public static boolean isExactInteger(double number) {
        return Math.abs(number) < 0x1p53 && number == Math.rint(number);
    }

    /**
     * Formats as Lua does, with 14 digits, except that an {@linkplain #isExactInteger exact integer} keeps all its
     * digits. Two fencing tokens would otherwise get the same text.
     */
    static String text(double number, Budget budget) {
        return general(number, isExactInteger(number) ? EXACT_DIGITS + 1 : 14, budget);
    }

    /** Formats as {@code %.Ng}, with at least one digit. */
    public static String general(double number, int digits, Budget budget) {
        budget.allocateString(digits);
        if (!Double.isFinite(number)) {
            return notFinite(number);
        }
        if (digits >= 14 && Math.abs(number) < 1e14 && number == Math.rint(number)) {
            return sign(number) + (long) Math.abs(number);
        }
        final BigDecimal rounded = rounded(number, digits, budget).stripTrailingZeros();
        final int exponent = exponent(rounded);
        return sign(number) + (exponent < -4 || exponent >= digits
            ? withExponent(rounded, rounded.precision() - 1) : rounded.toPlainString());
    }

    /** Formats as {@code %.Ne}. */
    public static String scientific(double number, int decimals, Budget budget) {
        return Double.isFinite(number) ? sign(number) + withExponent(rounded(number, decimals + 1, budget), decimals)
            : notFinite(number);
    }

    /** Formats as {@code %.Nf}. */
    public static String fixed(double number, int decimals, Budget budget) {
        return Double.isFinite(number)
            ? sign(number) + magnitude(number, budget).setScale(decimals, RoundingMode.HALF_EVEN).toPlainString()
            : notFinite(number);
    }

    private static BigDecimal magnitude(double number, Budget budget) {
        final BigDecimal exact = new BigDecimal(Math.abs(number));
        budget.step(32L + exact.precision());
        return exact;
    }

    private static BigDecimal rounded(double number, int digits, Budget budget) {
        return magnitude(number, budget).round(new MathContext(digits, RoundingMode.HALF_EVEN));
    }

    private static int exponent(BigDecimal number) {
        return number.precision() - number.scale() - 1;
    }

    private static String withExponent(BigDecimal number, int decimals) {
        final int exponent = exponent(number);
        return number.scaleByPowerOfTen(-exponent).setScale(decimals, RoundingMode.UNNECESSARY).toPlainString()
            + (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }

    private static String sign(double number) {
        return Double.doubleToRawLongBits(number) < 0 ? "-" : "";
    }

    private static String notFinite(double number) {
        return Double.isNaN(number) ? "nan" : sign(number) + "inf";
    }
}
