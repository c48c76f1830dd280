package io.balsa.kv.store;

import io.balsa.kv.command.Keyspace;
import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Timed;

/**
 * Holds the store's two clocks, and reads expiries by them. A positive expiry is a value of {@code now}, and is what a
 * lifetime gives. A negative one is a date with the sign bit set, and is what EXAT gives once there is a date. Both
 * count milliseconds: TTLs run against {@code now}, and {@code date} is the wall clock.
 *
 * @param now see {@link Timed#now}; 0 until the store is told a time, which is at {@linkplain Levels level} 2
 * @param date see {@link Timed#onDate}; 0 below {@link Levels#MONOTONIC_TIME}, where {@code now} serves as both
 * @param latestDate see {@link CountsGaps#latestDate}; {@code UNBOUNDED} below {@link Levels#GAPS}
 */
public record Moment(long now, long date, long latestDate) {
    static final Moment NONE = new Moment(0, 0);
    private static final long DATED = Long.MIN_VALUE;

    /** Creates a moment without a bound of its date. */
    public Moment(long now, long date) {
        this(now, date, CountsGaps.UNBOUNDED);
    }

    boolean hasLatestDate() {
        return latestDate != CountsGaps.UNBOUNDED;
    }

    /** Returns the moment after a gap that lasted until {@code wallMs}. It needs {@link #hasLatestDate}. */
    Moment afterGapUntil(long wallMs) {
        return new Moment(now + Math.max(0, wallMs - latestDate), Math.max(date, wallMs));
    }

    boolean hasDate() {
        return date != 0;
    }

    /** Returns the date that TIME shows, in milliseconds since 1970. Without a date, that is {@code now}. */
    long shownDate() {
        return hasDate() ? date : now;
    }

    /** Returns {@code date - now}, which may be negative, or 0 while there is no date. */
    long dateAhead() {
        return shownDate() - now;
    }

    /**
     * Returns the expiry of a TTL of {@code millis}. Throws an {@link ArithmeticException} on overflow. Once there is a
     * date, the result is at least 0, since a negative one would be read as a date.
     */
    long expiryAfter(long millis) {
        final long expiry = Math.addExact(now, millis);
        return hasDate() ? Math.max(0, expiry) : expiry;
    }

    /**
     * Returns the expiry that is due at {@code wantedDate}, in milliseconds since 1970. A date before 1970 counts as 0.
     * While this moment has no date, the result is {@code wantedDate} unchanged.
     */
    long expiryOn(long wantedDate) {
        return hasDate() ? DATED | Math.max(0, wantedDate) : wantedDate;
    }

    /** Tells whether {@code expiry} is measured against {@code date}, rather than against {@code now}. */
    boolean isDated(long expiry) {
        return expiry < 0 && hasDate();
    }

    /** Tells whether the clock against which {@code expiry} is measured has reached it. */
    boolean isDue(long expiry) {
        return isDated(expiry) ? (expiry & ~DATED) <= date : expiry <= now;
    }

    /** Returns the value of {@code now} at which {@code expiry} is due, if both clocks advance equally. */
    long dueAt(long expiry) {
        return isDated(expiry) ? shifted(expiry & ~DATED, -dateAhead()) : expiry;
    }

    /** Returns the date at which {@code expiry} is due, if both clocks advance equally. */
    long dateOf(long expiry) {
        return isDated(expiry) ? expiry & ~DATED : shifted(expiry, dateAhead());
    }

    /**
     * Returns {@code time + millis}, capped below {@link Keyspace#NEVER}. If {@code time} is {@code NEVER}, so is the
     * result.
     */
    static long shifted(long time, long millis) {
        if (time == Keyspace.NEVER) {
            return time;
        }
        return millis > 0 && time >= Keyspace.NEVER - millis ? Keyspace.NEVER - 1 : time + millis;
    }
}
