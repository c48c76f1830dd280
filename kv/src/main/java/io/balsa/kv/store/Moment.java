package io.balsa.kv.store;

import io.balsa.kv.command.Keyspace;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Timed;

/**
 * Holds the store's two clocks, and reads expiries by them. A positive expiry is a value of {@code now}, and is what a
 * lifetime gives. A negative one is a date with the sign bit set, and is what EXAT gives once there is a date.
 *
 * @param now  see {@link Timed#now}; 0 until the store is told a time, which is at level 2
 * @param date see {@link Timed#onDate}; 0 below {@link Levels#MONOTONIC_TIME}, where {@code now} serves as both
 */
public record Moment(long now, long date) {
    static final Moment NONE = new Moment(0, 0);
    private static final long DATED = Long.MIN_VALUE;

    boolean hasDate() {
        return date != 0;
    }

    /** Returns what TIME shows. */
    long shownDate() {
        return hasDate() ? date : now;
    }

    /** Returns by how much the date is ahead of {@code now}. */
    long dateAhead() {
        return shownDate() - now;
    }

    /** @throws ArithmeticException when the sum overflows */
    long expiryAfter(long millis) {
        final long expiry = Math.addExact(now, millis);
        return hasDate() ? Math.max(0, expiry) : expiry;
    }

    long expiryOn(long wantedDate) {
        return hasDate() ? DATED | Math.max(0, wantedDate) : wantedDate;
    }

    boolean isDated(long expiry) {
        return expiry < 0 && hasDate();
    }

    boolean isDue(long expiry) {
        return isDated(expiry) ? (expiry & ~DATED) <= date : expiry <= now;
    }

    /** Returns the value of {@code now} at which an expiry is due, if the date keeps its distance. */
    long dueAt(long expiry) {
        return isDated(expiry) ? shifted(expiry & ~DATED, -dateAhead()) : expiry;
    }

    /** Returns the date at which an expiry is due, likewise. */
    long dateOf(long expiry) {
        return isDated(expiry) ? expiry & ~DATED : shifted(expiry, dateAhead());
    }

    /** Adds to a time, which neither becomes {@link Keyspace#NEVER} nor ceases to be it. */
    static long shifted(long time, long millis) {
        if (time == Keyspace.NEVER) {
            return time;
        }
        return millis > 0 && time >= Keyspace.NEVER - millis ? Keyspace.NEVER - 1 : time + millis;
    }
}
