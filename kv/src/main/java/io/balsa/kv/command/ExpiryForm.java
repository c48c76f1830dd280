package io.balsa.kv.command;

/**
 * Names the four ways to write an expiry, by the options of SET. EX and PX are TTLs, and EXAT and PXAT are dates since
 * 1970. EX and EXAT count seconds, and the other two milliseconds.
 */
enum ExpiryForm {
    EX(1000, true), PX(1, true), EXAT(1000, false), PXAT(1, false);

    private final long unitMillis;
    private final boolean relative;

    ExpiryForm(long unitMillis, boolean relative) {
        this.unitMillis = unitMillis;
        this.relative = relative;
    }

    /**
     * Parses {@code text} as an amount in this form, and converts it as {@code expiry} does. Throws a
     * {@code CommandException} if it is no positive integer or overflows; {@code command} is the name for that error.
     */
    long positive(Keyspace keys, byte[] text, String command) {
        final long amount = Words.integer(text);
        if (amount <= 0) {
            throw invalid(command);
        }
        return expiry(keys, amount, command);
    }

    /**
     * Converts {@code amount} in this form to an expiry for {@link Keyspace#put}, which is capped below
     * {@code Keyspace.NEVER}. Throws on overflow. For a date it calls {@code Keyspace.now}, which makes a script depend
     * on the current time.
     */
    long expiry(Keyspace keys, long amount, String command) {
        try {
            final long millis = Math.multiplyExact(amount, unitMillis);
            if (relative) {
                return Math.min(keys.after(millis), Keyspace.NEVER - 1);
            }
            keys.now(); // whether the expiry is due depends on it
            return keys.on(Math.min(millis, Keyspace.NEVER - 1));
        } catch (ArithmeticException overflow) {
            throw invalid(command);
        }
    }

    /**
     * Converts the date {@code expiresAt} to this form, a TTL or a date, rounded to the nearest unit. Both arguments
     * are in milliseconds since 1970. The caller ensures that the date has not passed, since the division is unsigned.
     */
    long amount(long expiresAt, long now) {
        return Long.divideUnsigned((relative ? expiresAt - now : expiresAt) + unitMillis / 2, unitMillis);
    }

    private static CommandException invalid(String command) {
        return new CommandException("invalid expire time in '" + command + "' command");
    }
}
