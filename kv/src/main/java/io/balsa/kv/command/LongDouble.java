package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.regex.Pattern;

import io.balsa.kv.data.Scores;

/**
 * Computes INCRBYFLOAT with the 64 binary digits that Redis has on x86. With a double, 0.1 + 0.2 would be stored as
 * 0.30000000000000004.
 *
 * @param exact the number, or null for an infinite one
 */
record LongDouble(BigDecimal exact) {
    static final LongDouble ZERO = new LongDouble(BigDecimal.ZERO);

    private static final int BITS = 64;
    private static final int DECIMALS = 17;
    private static final BigDecimal LARGEST = new BigDecimal("1.18973149535723176503e4932");
    private static final BigDecimal SMALLEST = new BigDecimal("1.83e-4951");
    /** JDKs disagree on exponents near the end of an int, so these stay away from BigDecimal. */
    private static final Pattern HUGE_EXPONENT = Pattern.compile("[eE][+-]?0*+\\d{6}");

    /** Reads a number, or ends the command with the given message. */
    static LongDouble parse(byte[] text, String complaint) {
        if (Scores.isDecimal(text) && !HUGE_EXPONENT.matcher(new String(text, US_ASCII)).find()) {
            final BigDecimal number = new BigDecimal(new String(text, US_ASCII));
            final BigDecimal magnitude = number.abs();
            if (magnitude.compareTo(LARGEST) > 0 || (number.signum() != 0 && magnitude.compareTo(SMALLEST) < 0)) {
                throw new CommandException(complaint);
            }
            return new LongDouble(rounded(number));
        }
        final double number = Words.score(text, complaint);
        return new LongDouble(Double.isInfinite(number) ? null : new BigDecimal(number));
    }

    boolean isInfinite() {
        return exact == null;
    }

    /** Returns the text of the sum. */
    byte[] plus(LongDouble other) {
        final BigDecimal sum = isInfinite() || other.isInfinite() ? null : rounded(exact.add(other.exact));
        if (sum == null || sum.abs().compareTo(LARGEST) > 0) {
            throw new CommandException("increment would produce NaN or Infinity");
        }
        return sum.setScale(DECIMALS, RoundingMode.HALF_EVEN).stripTrailingZeros().toPlainString().getBytes(US_ASCII);
    }

    private static BigDecimal rounded(BigDecimal number) {
        if (number.signum() == 0) {
            return BigDecimal.ZERO;
        }
        // Four bits for each decimal lift even the smallest number above 1, where its bits can be counted.
        final int lift = 4 * Math.max(number.scale(), 0);
        final int shift = BITS + lift - timesPowerOfTwo(number.abs(), lift).toBigInteger().bitLength();
        return timesPowerOfTwo(timesPowerOfTwo(number, shift).setScale(0, RoundingMode.HALF_EVEN), -shift);
    }

    private static BigDecimal timesPowerOfTwo(BigDecimal number, int exponent) {
        return number.multiply(exponent >= 0 ? new BigDecimal(BigInteger.ONE.shiftLeft(exponent))
            : new BigDecimal(BigInteger.valueOf(5).pow(-exponent), -exponent));
    }
}
